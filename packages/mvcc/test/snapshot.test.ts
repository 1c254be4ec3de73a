import { createHash } from 'node:crypto';
import { readAll } from '@understudy/store/testing';
import { expect, test, vi } from 'vitest';
import { AlarmType, readSnapshot, verifySnapshot, writeSnapshot } from '../src/index.js';
import { deleteOf, flush, fresh, prefix, putOf } from './harness.js';

async function* one<T>(item: T): AsyncGenerator<T> {
  yield item;
}

/** The snapshot file and the records of a state with keys, a deletion, a lease, a user and an alarm. */
async function file() {
  const { mvcc, store } = await fresh();
  mvcc.leaseGrant(7n, 60);
  for (let i = 0; i < 50; i++) mvcc.put(putOf(`key${i}`, 'v'.repeat(i), { lease: i === 3 ? 7n : 0n }));
  mvcc.deleteRange(deleteOf('key9'));
  mvcc.auth.addUser('u', 'hash', false);
  mvcc.alarms.raise(1, AlarmType.noSpace);
  const sum = await flush(mvcc, store);
  const records = await readAll(store.cursor({}));
  const header = { clusterId: 'c', memberId: 'm', index: 5, term: 2, revision: mvcc.revision, sum };
  const chunks: Uint8Array[] = [];
  for await (const chunk of writeSnapshot(header, one(records))) chunks.push(chunk);
  return { bytes: Buffer.concat(chunks), records, header };
}

async function* inPieces(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

test('a snapshot is read back with all records and its status, whatever the sizes of its chunks', async () => {
  const { bytes, records, header } = await file();
  for (const size of [1, 7, 512, bytes.length]) {
    const read: { key: Uint8Array; value: Uint8Array }[] = [];
    const status = await readSnapshot(inPieces(bytes, size), prefix, { records: (some) => void read.push(...some) });
    expect(status).toMatchObject({ ...header, bytes: bytes.length, records: records.length, keys: 49, leases: 1 });
    expect(read.map(({ key, value }) => [Buffer.from(key), Buffer.from(value)])).toEqual(
      records.map(({ key, value }) => [Buffer.from(key), Buffer.from(value)]),
    );
  }
});

test('a snapshot ends with its SHA-256, after whole blocks of 512 bytes', async () => {
  const { bytes } = await file();
  expect(bytes.length % 512).toBe(32);
  const status = await readSnapshot(one(bytes), prefix);
  expect(status.hash).toBe(bytes.subarray(-32).toString('hex'));
});

test('a snapshot of etcd is refused as such, and not as damage', async () => {
  const page = Buffer.alloc(4096);
  page.writeUInt32LE(0xed0cdaed, 16);
  const refused = { code: 'foreign-snapshot', message: expect.stringContaining('etcd') };
  for (const size of [1, 4096]) await expect(readSnapshot(inPieces(page, size), prefix)).rejects.toMatchObject(refused);
  const other = readSnapshot(one(Buffer.alloc(4096)), prefix);
  await expect(other).rejects.toMatchObject({ code: 'damaged-snapshot' });
});

test('a truncated file is refused as damaged, wherever it ends', async () => {
  const { bytes } = await file();
  for (let length = 0; length < bytes.length; length += 61) {
    await expect(readSnapshot(one(bytes.subarray(0, length)), prefix)).rejects.toMatchObject({
      code: 'damaged-snapshot',
    });
  }
  const longer = Buffer.concat([bytes, Buffer.from('x')]);
  await expect(readSnapshot(one(longer), prefix)).rejects.toMatchObject({ code: 'damaged-snapshot' });
});

test('a snapshot is readable at every offset of its last record', async () => {
  const { records, header } = await file();
  for (let length = 0; length < 512; length++) {
    const chunks = writeSnapshot({ ...header, memberId: 'm'.repeat(length) }, one(records));
    await expect(readSnapshot(chunks, prefix), `${length}`).resolves.toMatchObject({ keys: 49 });
  }
});

test('a wrong length of a record costs no more copying than the file is long', async () => {
  const { bytes } = await file();
  const long = Buffer.concat([bytes, Buffer.alloc(1024 * 1024)]);
  long.writeUInt32LE(200_000_000, 12 + bytes.readUInt32LE(8) + 4);
  const concat = vi.spyOn(Buffer, 'concat');
  const outcome = await readSnapshot(inPieces(long, 4096), prefix).catch((error: Error) => error.message);
  const copied = concat.mock.results.reduce((sum, { value }) => sum + value.length, 0);
  concat.mockRestore();
  expect(outcome).toContain(`it ends after ${long.length} bytes`);
  expect(copied).toBeLessThan(2 * long.length);
});

test('what follows the end of a file is not read', async () => {
  const { bytes } = await file();
  async function* withMore(): AsyncGenerator<Uint8Array> {
    yield* [bytes, Buffer.alloc(4096)];
    throw new Error('it was read');
  }
  await expect(readSnapshot(withMore(), prefix)).rejects.toThrow('it has data after its end');
});

test('a file with a flipped bit is refused as damaged, wherever the bit is', async () => {
  const { bytes } = await file();
  for (let at = 0; at < bytes.length; at += 17) {
    const flipped = Buffer.from(bytes);
    flipped[at] = (flipped[at] as number) ^ 4;
    await expect(readSnapshot(one(flipped), prefix), `at ${at}`).rejects.toMatchObject({ code: 'damaged-snapshot' });
  }
});

test.each([
  ['another revision in its header', /"revision":\d/, '"revision":9'],
  ['no sum in its header', '"sum"', '"sun"'],
  ['another number of records in its header', /"records":\d/, '"records":9'],
  ['a corrupt value', 'vvvvvv', 'vvvwvv'],
])('a file with %s is refused, even if its hash is correct', async (_what, right, wrong) => {
  const { bytes, header } = await file();
  expect(await verifySnapshot(one(bytes))).toMatchObject(header);
  const body = Buffer.from(bytes.subarray(0, -32).toString('latin1').replace(right, wrong), 'latin1');
  const rehashed = Buffer.concat([body, createHash('sha256').update(body).digest()]);
  await expect(readSnapshot(one(rehashed), prefix)).rejects.toMatchObject({ code: 'damaged-snapshot' });
  await expect(verifySnapshot(one(rehashed))).rejects.toMatchObject({ code: 'damaged-snapshot' });
});

test('a file whose records are out of order is refused, although their sum and its hash are correct', async () => {
  const { records, header } = await file();
  const swapped = records.toSpliced(10, 2, ...records.slice(10, 12).reverse());
  const refused = { code: 'damaged-snapshot', message: expect.stringContaining('is out of order') };
  await expect(verifySnapshot(writeSnapshot(header, one(swapped)))).rejects.toMatchObject(refused);
});

/** The number of chunks that the writer yields before it refuses to go on. The first chunk is the header. */
async function chunksBeforeRefusal(chunks: AsyncIterable<Uint8Array>): Promise<number> {
  let count = 0;
  const drain = async (): Promise<void> => {
    for await (const _chunk of chunks) count++;
  };
  await expect(drain()).rejects.toMatchObject({ code: 'damaged-snapshot' });
  return count;
}

test('the writer yields no corrupt value, and finishes no file with a corrupt key', async () => {
  const { records, header } = await file();
  const flipped = (bytes: Uint8Array) => bytes.map((byte, at) => (at === bytes.length - 1 ? byte ^ 1 : byte));
  for (const [at, { key, value }] of records.entries()) {
    const withBadValue = records.with(at, { key, value: flipped(value) });
    expect(await chunksBeforeRefusal(writeSnapshot(header, one(withBadValue)))).toBe(1);
    const withBadKey = records.with(at, { key: flipped(key), value });
    expect(await chunksBeforeRefusal(writeSnapshot(header, one(withBadKey)))).toBeLessThanOrEqual(2);
  }
});

test('the writer finishes no file whose intact records do not match the header', async () => {
  const { records, header } = await file();
  const oneMissing = records.slice(0, -1);
  for (const wrong of [oneMissing, [...oneMissing, ...oneMissing.slice(-1)]]) {
    expect(await chunksBeforeRefusal(writeSnapshot(header, one(wrong)))).toBe(2);
  }
  expect(await chunksBeforeRefusal(writeSnapshot({ ...header, revision: 3 }, one(records)))).toBe(2);
});
