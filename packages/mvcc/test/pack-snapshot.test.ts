import type { StoreRecord } from '@understudy/store';
import { MemoryStore, writeBatch } from '@understudy/store/testing';
import { expect, test } from 'vitest';
import {
  Mvcc,
  packSnapshot,
  readSnapshot,
  type SnapshotChange,
  type SnapshotContent,
  unpackSnapshot,
} from '../src/index.js';

const bytes = (text: string): Buffer => Buffer.from(text);
const NO_FIELDS = { value: bytes(''), createRevision: 0, version: 0, lease: 0n };
const history: SnapshotChange[] = [
  {
    key: bytes('a'),
    value: bytes('1'),
    createRevision: 2,
    modRevision: 7,
    version: 4,
    lease: -5n,
    sub: 1,
    deleted: false,
  },
  {
    key: bytes('b'),
    value: bytes('2'),
    createRevision: 9,
    modRevision: 9,
    version: 1,
    lease: 0n,
    sub: 0,
    deleted: false,
  },
  { key: bytes('b'), ...NO_FIELDS, modRevision: 9, sub: 1, deleted: true },
];
const permission = (permType: number, key: string) => ({ permType, key: bytes(key), rangeEnd: bytes('') });
const content: SnapshotContent = {
  revision: 9,
  compactRevision: 8,
  leases: [
    { id: 3n, ttl: 10, remainingTtl: 0 },
    { id: -5n, ttl: 60, remainingTtl: 20 },
  ],
  authEnabled: true,
  authRevision: 12,
  users: [{ name: 'u', passwordHash: 'hash', noPassword: false, roles: ['r', 's'] }],
  roles: [{ name: 'r', permissions: [permission(2, 'a'), permission(0, 'b')] }],
};

function pack(given: SnapshotContent): AsyncGenerator<Uint8Array> {
  return packSnapshot(given, async function* () {
    yield history;
  });
}

test('a packed snapshot is unpacked to the same data', async () => {
  const changes: SnapshotChange[] = [];
  const unpacked = await unpackSnapshot(pack(content), (batch) => void changes.push(...batch));
  expect(unpacked).toMatchObject({ content, alarms: 0, status: { keys: 1, leases: 2 } });
  expect(changes).toEqual(history);
});

test('a packed snapshot opens as a state, with roles and permissions in order and joined', async () => {
  const permissions = [permission(0, 'b'), permission(1, 'a'), permission(7, 'b'), permission(0, 'a')];
  // It permits nothing in etcd.
  permissions.push({ ...permission(2, ''), rangeEnd: Buffer.from('z') });
  const users = [{ name: 'u', passwordHash: 'hash', noPassword: false, roles: ['s', 'r'] }];
  const records: StoreRecord[] = [];
  const sink = { records: (batch: readonly StoreRecord[]) => void records.push(...batch) };
  const { sum } = await readSnapshot(pack({ ...content, users, roles: [{ name: 'r', permissions }] }), 1, sink);
  const store = new MemoryStore();
  await writeBatch(
    store,
    records.map((record) => ({ type: 'put', ...record })),
  );
  const { auth } = await new Promise<Mvcc>((resolve, reject) => {
    Mvcc.open({ store, prefix: 1, expectedSum: sum }, {}, (error, outcome) =>
      outcome?.ok ? resolve(outcome.mvcc) : reject(error ?? outcome),
    );
  });
  expect([auth.enabled, auth.revision, auth.hasRole('u', 'r')]).toEqual([true, 12, true]);
  expect(auth.permissions('r')).toEqual(content.roles[0]?.permissions);
  expect([auth.stillProven('u', 11), auth.stillProven('u', 12)]).toEqual([false, true]);
});
