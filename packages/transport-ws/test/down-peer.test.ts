/** A peer whose port keeps refusing connections. It never dials here, as if it did not know this member. */
import { connect } from 'node:net';
import { Duplex } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, expect, test, vi } from 'vitest';
import { closeMembers, member } from './cluster.js';

afterEach(async () => {
  vi.useRealTimers();
  await closeMembers();
});

async function elapse(ms: number): Promise<void> {
  for (let passedMs = 0; passedMs < ms; passedMs += 50) {
    vi.advanceTimersByTime(50);
    await nextTurn();
  }
}

function refusedSocket(): Duplex {
  const socket = new Duplex({ read() {}, write() {} });
  setImmediate(() => socket.destroy(Object.assign(new Error('refused'), { code: 'ECONNREFUSED' })));
  return socket;
}

test('a peer that stays down is dialled once per refusedRetryMs, and both lanes connect on its return', async () => {
  let isDown = true;
  let dials = 0;
  const two = await member(2);
  two.transport.setPeers([{ id: 1, urls: [] }]);
  const dial = (): Duplex => {
    dials += 1;
    return isDown ? refusedSocket() : connect(two.port, '127.0.0.1');
  };
  const one = await member(1, { deps: { connect: dial, random: () => 0 }, options: { refusedRetryMs: 1000 } });
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  one.transport.setPeers([two.address]);
  await elapse(2000);
  expect(dials).toBeGreaterThan(40);
  dials = 0;
  await elapse(10_000);
  expect(dials).toBe(10);

  isDown = false;
  await elapse(1000);
  vi.useRealTimers();
  await one.recorder.bothLanes(2);
});
