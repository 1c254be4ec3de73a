import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, test, vi } from 'vitest';
import { verifyBackups } from '../src/index.js';
import { restored, TestMember } from './member.js';
import { type Fault, refuse, S3Server } from './s3-server.js';

const onPut =
  (fault: Fault): Fault =>
  (request, response) =>
    request.method === 'PUT' && fault(request, response);

test('a chain that is listed on several pages is continued and restored', async () => {
  const { archive } = await S3Server.start();
  const member = await TestMember.open();
  for (const key of 'abcdef') {
    member.put(key, key);
    await (await member.backUp(archive)).close();
  }
  expect((await restored(archive)).lines).toEqual(member.states.get(7));
  expect(await verifyBackups(archive)).toMatchObject({ backups: 6, faults: [] });
});

test.each<[string, Fault, string, RegExp]>([
  ['wrong credentials', (_, to) => refuse(to, 403, 'SignatureDoesNotMatch'), 'denied', /credentials are wrong/],
  ['a missing bucket', (_, to) => refuse(to, 404, 'NoSuchBucket'), 'unavailable', /bucket does not exist/],
  ['a quota', onPut((_, to) => refuse(to, 403, 'QuotaExceeded')), 'full', /cannot write .* the bucket is full/],
  ['a full disk', onPut((_, to) => refuse(to, 507, 'Other')), 'full', /the bucket is full/],
  ['a broken upload', onPut(({ socket }) => socket.destroy().destroyed), 'unavailable', /connection has failed/],
  ['an upload that is dropped', onPut((_, to) => to.end().writableEnded), 'damaged', /came back different/],
])('after %s, the cause is named, and the next attempt loses nothing', async (_, fault, code, message) => {
  const { s3, archive } = await S3Server.start();
  const member = await TestMember.open();
  const maker = await member.backUp(archive, { intervalMs: 50 });
  s3.fault = fault;
  const revision = member.put('a', 'b');
  member.apply((mvcc) => mvcc.compact(revision));
  await vi.waitFor(() => expect(maker.error).toMatchObject({ code, message: expect.stringMatching(message) }), 60_000);
  s3.fault = () => false;
  await vi.waitFor(() => expect(maker.error).toBeNull(), 60_000);
  expect(await restored(archive)).toMatchObject({ revision, lines: member.states.get(revision) });
  expect(maker.events.filter(({ kind }) => kind === 'full')).toHaveLength(1);
});

test('an upload without an answer, and a download that trickles, end at the timeout', async () => {
  const { s3, archive } = await S3Server.start('&timeout=200ms');
  s3.fault = ({ method }, response) => {
    if (method !== 'GET') return true;
    const timer = setInterval(() => response.write('x'), 10);
    return response.on('close', () => clearInterval(timer)) === response;
  };
  await expect(archive.store.put('a', Readable.from([]))).rejects.toThrow(
    /^cannot write a at s3:.* too slow; waited 200 ms/,
  );
  await expect(buffer(archive.store.get('a'))).rejects.toThrow(/^cannot read a at s3:.* too slow/);
});

test('a large object goes up in parts, and leaves nothing if one of them fails', async () => {
  const { s3, archive } = await S3Server.start();
  const bytes = randomBytes(8 * 1024 * 1024 + 1);
  await archive.store.put('a', Readable.from([bytes]));
  expect(s3.objects.get('a prefix/a')?.equals(bytes)).toBe(true);
  s3.fault = ({ url }, response) => url?.includes('partNumber=2') === true && refuse(response, 500, 'InternalError');
  await expect(archive.store.put('b', Readable.from([bytes]))).rejects.toThrow('status 500');
  expect([[...s3.objects.keys()], s3.uploads.size]).toEqual([['a prefix/a'], 0]);
});

test('a restore downloads again what has broken off', async () => {
  const { s3, archive } = await S3Server.start();
  await (await TestMember.open()).backUp(archive).then((maker) => maker.close());
  s3.fault = ({ url }, response) => {
    if (url?.includes('/full/') !== true) return false;
    s3.fault = () => false;
    response.writeHead(200, { 'content-length': 999 }).write('UND', () => response.destroy());
    return true;
  };
  expect((await restored(archive)).revision).toBe(1);
});

test('a sweep aborts only the uploads that began before its limit', async () => {
  const { s3, archive } = await S3Server.start();
  const rows = [2020, 2022].map((year) => {
    const key = `a prefix/full/${year}`;
    s3.uploads.set(key, []);
    return `<Upload><Key>${key}</Key><UploadId>1</UploadId><Initiated>${year}-01-01T00:00:00Z</Initiated></Upload>`;
  });
  s3.fault = ({ method }, response) =>
    method === 'GET' && response.end(`<Result>${rows.join('')}</Result>`).writableEnded;
  await archive.store.sweep('full', Date.UTC(2021));
  expect([...s3.uploads.keys()]).toEqual(['a prefix/full/2022']);
});
