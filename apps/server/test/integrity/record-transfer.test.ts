import { randomBytes } from 'node:crypto';
import type { RecordSource } from '@understudy/state-machine';
import type { StoreRecord } from '@understudy/store';
import { expect, it } from 'vitest';
import { LeaderCalls } from '../../src/dispatch/leader-calls.js';
import { remoteRecords, serveRecords } from '../../src/integrity/record-transfer.js';
import type { Member } from '../../src/member/member.js';

/** Connects to a member without a leader that has one record, and fails the call if a message is large. */
function peerWith(record: StoreRecord): RecordSource {
  const small = (message: Uint8Array): Uint8Array => {
    expect(message.length).toBeLessThan(256 * 1024);
    return message;
  };
  const callPeer = async (_to: number, body: Uint8Array) => small(await calls.answer(small(body)));
  const calls: LeaderCalls = new LeaderCalls({ node: { callPeer } } as unknown as Member);
  serveRecords(calls, async () => ({
    get: async (keys) => (keys.some((key) => Buffer.compare(key, record.key) === 0) ? [record] : []),
    scan: async (gte) => (Buffer.compare(gte, record.key) <= 0 ? [record] : []),
  }));
  return remoteRecords(calls, 2, '');
}

it('a record above the limit of a peer call arrives in small parts, also for concurrent readers', async () => {
  const record = { key: Uint8Array.of(1), value: randomBytes(3_000_000) };
  const peer = peerWith(record);
  const answers = await Promise.all([peer.get([record.key]), peer.scan(new Uint8Array(0))]);
  expect(answers.flat().map(({ value }) => record.value.equals(value))).toEqual([true, true]);
  expect(await peer.scan(Uint8Array.of(2))).toEqual([]);
});

it('the last of very many keys is found', async () => {
  const record = { key: Uint8Array.of(1), value: Uint8Array.of(7) };
  const absent = new Array<Uint8Array>(30_000).fill(new Uint8Array(14));
  expect(await peerWith(record).get([...absent, record.key])).toHaveLength(1);
});

it('a transfer that was dropped for newer ones fails, and returns no partial answer', async () => {
  const record = { key: Uint8Array.of(1), value: randomBytes(200_000) };
  const peer = peerWith(record);
  const results = await Promise.allSettled(Array.from({ length: 17 }, () => peer.get([record.key])));
  expect(results.filter(({ status }) => status === 'rejected')).toMatchObject([{ reason: { codeName: 'ABORTED' } }]);
});
