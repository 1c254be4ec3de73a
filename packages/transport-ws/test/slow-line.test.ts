import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { closeMembers, member } from './cluster.js';

const PIECE_BYTES = 16 * 1024;
const PIECE_MS = 10;
/** The line takes so much at once, so that nothing waits at the sender. */
const BUFFER_BYTES = 4 * 1024 * 1024;
const SENT_BYTES = 2 * 1024 * 1024;

const ends: (() => void)[] = [];

afterEach(async () => {
  for (const end of ends.splice(0)) end();
  await closeMembers();
});

/** A line to `port` that is slow on the way there; gives the port to dial. */
async function slowLine(port: number): Promise<number> {
  const server = createServer({ highWaterMark: BUFFER_BYTES }, (near) => {
    const far = connect(port, '127.0.0.1');
    far.pipe(near);
    const timer = setInterval(() => {
      const piece: Buffer | null = near.read(Math.min(PIECE_BYTES, near.readableLength));
      if (piece !== null) far.write(piece);
    }, PIECE_MS);
    const end = (): void => {
      clearInterval(timer);
      near.destroy();
      far.destroy();
    };
    for (const socket of [near, far] as Socket[]) socket.on('error', end).on('close', end);
    ends.push(end);
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  ends.push(() => server.close());
  return (server.address() as AddressInfo).port;
}

test.each([
  ['a long message', 1],
  ['many messages', 128],
])('%s on a slow link: the stream stays open although a ping takes far longer than its timeout', async (_, count) => {
  const options = { pingIntervalMs: 50, pingTimeoutMs: 200, maxBatchBytes: 1 };
  const one = await member(1, { options });
  const two = await member(2, { options });
  two.transport.setPeers([{ id: 1, urls: [] }]);
  one.transport.setPeers([{ id: 2, urls: [`http://127.0.0.1:${await slowLine(two.port)}`] }]);
  await Promise.all([one.recorder.bothLanes(2), two.recorder.bothLanes(1)]);
  const frame = new Uint8Array(SENT_BYTES / count);
  const sentAt = performance.now();
  for (let i = 0; i < count; i++) one.transport.send(2, 'bulk', frame);
  await two.recorder.until(() => two.recorder.frames.length === count);
  expect(performance.now() - sentAt).toBeGreaterThan(4 * options.pingTimeoutMs);
  expect(two.recorder.frames.at(-1)?.frame.length).toBe(frame.length);
  for (const { recorder } of [one, two]) expect(recorder.count({ what: 'disconnected' })).toBe(0);
});
