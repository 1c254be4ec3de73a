import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { crc32, deflateRawSync, gzipSync } from 'node:zlib';
import { writeEtcdSnapshot } from '@understudy/etcd-data';
import { packSnapshot } from '@understudy/mvcc';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { capture } from './capture.js';

const [key, value] = [Buffer.from('k'), randomBytes(500_000)];
const history = [{ key, value, modRevision: 2, sub: 0, deleted: false, createRevision: 2, version: 1, lease: 0n }];
const state = {
  revision: 2,
  compactRevision: -1,
  leases: [],
  authEnabled: false,
  authRevision: 1,
  roles: [],
  users: [],
};

let folder: string;
const path = (name: string): string => join(folder, name);
const restore = () => capture(['snapshot', 'restore', path('input'), `--data-dir=${path('data')}`]);
const status = (name: string) => capture(['snapshot', 'status', path(name)]);

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'packed-'));
  vi.stubEnv('TMPDIR', folder);
  await writeEtcdSnapshot(path('etcd'), (add) => add(history).then(() => state));
  await writeFile(
    path('ours'),
    packSnapshot(state, () => Readable.from([history])),
  );
});

afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(folder, { recursive: true });
});

function zip(files: Record<string, Buffer>, { flags = 0, method = 8, checksum = crc32 } = {}): Buffer {
  const u16 = (...numbers: number[]) => Buffer.from(Uint16Array.from(numbers).buffer);
  const u32 = (...numbers: number[]) => Buffer.from(Uint32Array.from(numbers).buffer);
  let [body, index] = [Buffer.alloc(0), Buffer.alloc(0)];
  for (const [text, content] of Object.entries(files)) {
    const [name, data] = [Buffer.from(text), method === 8 ? deflateRawSync(content) : content];
    const header = [
      u16(20, flags, method, 0, 0),
      u32(checksum(content), data.length, content.length),
      u16(name.length, 0),
    ];
    index = Buffer.concat([index, u32(0x0201_4b50), u16(20), ...header, u16(0, 0, 0), u32(0, body.length), name]);
    body = Buffer.concat([body, u32(0x0403_4b50), ...header, name, data]);
  }
  const count = Object.keys(files).length;
  return Buffer.concat([
    body,
    index,
    u32(0x0605_4b50),
    u16(0, 0, count, count),
    u32(index.length, body.length),
    u16(0),
  ]);
}

type Pack = (snapshot: Buffer) => Buffer;

describe.each(['ours', 'etcd'])('a snapshot of %s', (kind) => {
  test.each<[string, Pack]>([
    ['gzip', gzipSync],
    ['zip, beside another file', (db) => zip({ '/etc/cluster.rkestate': value, '/backup/db': db })],
    ['zip without compression', (db) => zip({ db }, { method: 0 })],
  ])('is read from %s', async (_, pack) => {
    await writeFile(path('input'), pack(await readFile(path(kind))));
    expect(await status('input')).toMatchObject({ code: 0, stdout: (await status(kind)).stdout });
    expect(await restore()).toMatchObject({ code: 0, stdout: expect.stringContaining('1 key') });
    expect((await readdir(folder)).sort()).toEqual(['data', 'etcd', 'input', 'ours']);
    const exported = await capture(['snapshot', 'export', path('input'), path('new')]);
    expect(exported.stdout + exported.stderr).toMatch(kind === 'ours' ? 'Exported 1 key' : 'a snapshot of etcd');
  });

  test.skipIf(process.platform === 'win32')('is read from a zip file in a pipe', async () => {
    execFileSync('mkfifo', [path('input')]);
    const packed = zip({ db: await readFile(path(kind)) });
    const [{ stdout }] = await Promise.all([status('input'), writeFile(path('input'), packed)]);
    expect(stdout).toContain(', 2, 1, ');
  });

  test.each<[RegExp, Pack]>([
    [/gzip file .* is truncated/, (db) => gzipSync(db).subarray(0, -4)],
    [/zip file .* is truncated/, (db) => zip({ db }).subarray(0, 9999)],
    [/"db" fails its checksum/, (db) => zip({ db }, { checksum: () => 1 })],
    [/has 2 snapshots: "a", "b"/, (db) => zip({ a: db, b: db })],
    [/has no snapshot, only "key"/, () => zip({ key })],
    [/is encrypted/, (db) => zip({ db }, { flags: 1 })],
    [/other than deflate/, (db) => zip({ db }, { method: 12 })],
    [/packed with zstd; unpack it/, () => Buffer.from('28b52ffd00', 'hex')],
    [/packed with tar and gzip/, (db) => gzipSync(Buffer.concat([Buffer.alloc(257), Buffer.from('ustar'), db]))],
  ])('is refused with %s, and nothing is left', async (message, pack) => {
    await writeFile(path('input'), pack(await readFile(path(kind))));
    expect(await restore()).toMatchObject({ code: 1, stderr: expect.stringMatching(message) });
    expect((await readdir(folder)).sort()).toEqual(['etcd', 'input', 'ours']);
  });
});
