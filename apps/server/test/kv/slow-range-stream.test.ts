import { EventEmitter, once } from 'node:events';
import type { Mvcc } from '@understudy/mvcc';
import { PutRequest, RangeRequest, type RangeStreamResponse, SortTarget } from '@understudy/protocol';
import type { TypedStreamHandler } from '@understudy/rpc-server';
import { LadderTable } from '@understudy/state-machine';
import { expect, it, vi } from 'vitest';
import { addRangeStream } from '../../src/kv/range-stream.js';
import { openMemoryMvcc, roomOf } from '../memory-mvcc.js';

const KEYS = 300;
const bytes = (text: string): Uint8Array => Buffer.from(text);

function openStream(mvcc: Mvcc, sink: object): TypedStreamHandler<RangeRequest> {
  const member = {
    state: { mvcc, confState: { voters: [1] }, ladder: new LadderTable() },
    findings: { identity: { secondLeader: null }, problem: () => null, isWithheld: () => false },
    memory: roomOf(mvcc),
    header: () => undefined,
    config: { maxRequestBytes: 20_000, initialRootPassword: null },
    metrics: { counts: { ranges: 0 } },
  };
  type Opener = (sink: object, call: object) => TypedStreamHandler<RangeRequest>;
  const openers: Opener[] = [];
  const table = { addStream: (_method: object, opener: Opener) => openers.push(opener) };
  addRangeStream(table as never, member as never, { demand: () => undefined, checkOngoing: () => undefined } as never);
  return (openers[0] as Opener)(sink, {});
}

it('a client that takes a stream slowly, but is never idle, does not delay compaction for long', async () => {
  const { mvcc } = await openMemoryMvcc();
  for (let at = 0; at < KEYS; at++) mvcc.put(PutRequest.create({ key: bytes(`k${at}`) }));
  let clockMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => clockMs);
  const calls = new EventEmitter();
  const handler = openStream(mvcc, {
    send: () => {
      calls.emit('sent');
      return false;
    },
    end: (error: unknown) => calls.emit('end', error),
  });
  try {
    const first = once(calls, 'sent');
    handler.onMessage(RangeRequest.create({ key: bytes('k'), rangeEnd: bytes('l'), serializable: true }));
    await first;
    expect(mvcc.stats().readers).toBe(1);
    clockMs = 31_000;
    const second = once(calls, 'sent');
    handler.onDrain();
    await second;
    expect(mvcc.stats().readers).toBe(0);
    mvcc.put(PutRequest.create({ key: bytes('k0') }));
    mvcc.compact(mvcc.revision);
    const end = once(calls, 'end');
    handler.onDrain();
    expect(String(await end)).toContain('required revision has been compacted');
  } finally {
    handler.onClose();
    clock.mockRestore();
  }
});

it.each([
  [{ limit: -1 }, KEYS],
  [{ limit: 100 }, 100],
  [{ sortTarget: SortTarget.MOD }, KEYS],
])('a stream of %j goes on with the next key after its client was idle', async (init, count) => {
  const { mvcc } = await openMemoryMvcc();
  for (let at = 0; at < KEYS; at++) mvcc.put(PutRequest.create({ key: bytes(`k${at}`) }));
  const request = RangeRequest.create({ key: bytes('k'), rangeEnd: bytes('l'), serializable: true, ...init });
  const keys: string[] = [];
  let ended: unknown = null;
  const handler = openStream(mvcc, {
    send: ({ rangeResponse }: RangeStreamResponse) => {
      for (const { key } of rangeResponse?.kvs ?? []) keys.push(String(key));
      return false;
    },
    end: (error: unknown) => {
      ended = error;
    },
  });
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  try {
    handler.onMessage(request);
    while (ended === null) {
      await vi.advanceTimersByTimeAsync(31_000);
      handler.onDrain();
    }
  } finally {
    vi.useRealTimers();
  }
  const whole = mvcc.range(request);
  expect([ended, keys.length]).toEqual([undefined, count]);
  expect(keys).toEqual(whole.ok && whole.kvs.map(({ key }) => String(key)));
});
