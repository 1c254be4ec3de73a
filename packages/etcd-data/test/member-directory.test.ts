import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { EtcdDataError, isEtcdData } from '../src/index.js';
import { encodeIntegers } from '../src/schema/protobuf-fields.js';
import { read, sample, scratch, write } from './samples.js';

const WAL = 'member/wal/0000000000000000-0000000000000000.wal';

/** A field with fewer than 128 bytes, and a number below 2048. */
function field(number: number, bytes: Buffer): Buffer {
  const tag = (number << 3) | 2;
  return Buffer.concat([
    Buffer.from(tag < 128 ? [tag] : [(tag & 127) | 128, tag >> 7]),
    Buffer.of(bytes.length),
    bytes,
  ]);
}

function entry(index: number, request: Buffer = Buffer.alloc(0)): Buffer {
  const data = Buffer.concat([encodeIntegers([0n, 2n, BigInt(index)]), field(4, request)]);
  const record = Buffer.concat([encodeIntegers([2n]), field(3, data)]);
  const padding = -record.length & 7;
  const frame = Buffer.of(record.length, 0, 0, 0, 0, 0, 0, padding === 0 ? 0 : 128 | padding);
  return Buffer.concat([frame, record, Buffer.alloc(padding)]);
}

const PUT = field(4, field(1, Buffer.from('k')));
const LOGIN = field(1012, field(1, Buffer.from('root')));
const FENCE = field(10, encodeIntegers([1n, 7n, 2n]));
const DISARM = field(10, encodeIntegers([2n, 7n, 2n]));
const remove = (key: string, end = ''): Buffer =>
  field(5, Buffer.concat([field(1, Buffer.from(key)), field(2, Buffer.from(end))]));
const grant = (id: bigint): Buffer => field(8, encodeIntegers([60n, id]));
const revoke = (id: bigint): Buffer => field(9, encodeIntegers([id]));
const compact = (revision: bigint): Buffer => field(7, encodeIntegers([revision]));

/** Its database has applied no entry, is compacted at 3, and has the lease -5. */
async function member(entries: readonly Buffer[]): Promise<string> {
  const folder = scratch();
  for (const name of ['snap', 'wal']) await mkdir(join(folder, 'member', name), { recursive: true });
  const { state, history } = sample(5);
  await write(join(folder, 'member/snap/db'), { history, state: { ...state, compactRevision: 3 } });
  await writeFile(join(folder, WAL), Buffer.concat([...entries, Buffer.alloc(64)]));
  return folder;
}

test.each([
  ['none', []],
  ['writes that a fence refused', [entry(1, FENCE), entry(2, PUT), entry(3, revoke(-5n))]],
  ['a write that an applied fence refused', [entry(0, FENCE), entry(1, PUT)]],
  ['the delete of an absent key, by which an abort tests etcd', [entry(1, DISARM), entry(2, remove('absent'))]],
  ['an empty entry and a login', [entry(1), entry(2, LOGIN)]],
  ['leases as in the database', [entry(1, grant(-5n)), entry(2, grant(8n)), entry(3, revoke(8n))]],
  ['authentication is switched on, as in the database', [entry(1, field(1000, Buffer.alloc(0)))]],
  ['a compaction that is done', [entry(1, compact(3n))]],
  ['a put that another leader has replaced', [entry(1), entry(2, PUT), entry(2)]],
])('entries after the database are accepted: %s', async (_, entries) => {
  const folder = await member(entries);
  expect(await isEtcdData(folder)).toBe(true);
  for (const path of [folder, join(folder, 'member')]) expect((await read(path)).state.revision).toBe(6);
});

test.each([
  ['a put', [entry(1, PUT), entry(2)]],
  ['a lease that the database lacks', [entry(1, grant(8n))]],
  ['the end of a lease that it has', [entry(1, revoke(-5n))]],
  ['authentication is switched off', [entry(1, field(1011, Buffer.alloc(0)))]],
  ['a later compaction', [entry(1, compact(4n))]],
  ['a put before a fence', [entry(1, PUT), entry(2, FENCE)]],
  ['a put after a fence was lifted', [entry(1, FENCE), entry(2, DISARM), entry(3, PUT)]],
  ['a put that replaced a fence', [entry(1, FENCE), entry(1, PUT)]],
  ['the delete of a key that the database has', [entry(1, remove('k2'))]],
  ['the delete of a range', [entry(1, remove('a', 'z'))]],
  ['a put and the delete of its key', [entry(1, PUT), entry(2, remove('k'))]],
  ['a gap', [entry(3)]],
])('entries after the database are refused: %s', async (_, entries) => {
  await expect(read(await member(entries))).rejects.toMatchObject({
    code: 'not-stopped',
    message: expect.stringMatching(/^the WAL has \d writes? after entry 0 .*etcdctl snapshot save/),
  });
});

test.each([
  ['member/wal/0.tmp', /etcd is running, or did not stop cleanly/],
  ['member/snap/0000000000000009.snap.db', /has not applied the database 0000000000000009.snap.db/],
])('a directory with %s is refused', async (name, message) => {
  const folder = await member([]);
  await writeFile(join(folder, name), '');
  await expect(read(folder)).rejects.toThrow(message);
});

test('a directory without a WAL is refused', async () => {
  const folder = await member([]);
  await rm(join(folder, 'member/wal'), { recursive: true });
  await expect(read(folder)).rejects.toThrow(/has no WAL, so the database may lack the last writes/);
});

test('a damaged WAL gets an error of this package, or none', async () => {
  const wal = Buffer.concat([entry(1, grant(-5n)), entry(2, LOGIN), entry(3, compact(3n))]);
  const folder = await member([]);
  const place = fc.nat(wal.length - 1);
  let refused = 0;
  const property = fc.property(place, fc.nat(255), fc.option(place), async (at, byte, length) => {
    await writeFile(join(folder, WAL), wal.with(at, byte).subarray(0, length ?? wal.length));
    await read(folder).catch((error) => {
      expect(error).toBeInstanceOf(EtcdDataError);
      refused++;
    });
  });
  await fc.assert(property, { numRuns: 100 });
  expect(refused).toBeGreaterThan(30);
});
