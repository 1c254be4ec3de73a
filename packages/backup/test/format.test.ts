import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { describe, expect, test } from 'vitest';
import { seal, unseal } from '../src/format/envelope.js';
import { BackupError, openStore, readKeyFile } from '../src/index.js';
import { scratch } from './member.js';

const KEY = randomBytes(32);
const FRAME_BYTES = 256 * 1024;

const sealed = (content: Buffer, key?: Buffer) => buffer(seal('name', Readable.from([content]), key));
const opened = (bytes: Buffer, keys: Buffer[], name = 'name') => buffer(unseal(name, Readable.from([bytes]), keys));

describe.each([
  ['with', KEY],
  ['without', undefined],
])('an object %s a key', (_, key) => {
  test.each([0, 1, FRAME_BYTES, 2 * FRAME_BYTES + 1])('gives its %i bytes back', async (size) => {
    const content = randomBytes(size);
    expect((await opened(await sealed(content, key), [randomBytes(32), KEY])).equals(content)).toBe(true);
  });

  test('is compressed, and is refused after any change, cut, addition or renaming', async () => {
    const bytes = await sealed(Buffer.alloc(FRAME_BYTES + 9, 'a'), key);
    expect(bytes.length).toBeLessThan(2000);
    const edges = [...bytes.keys()].filter((at) => at < 50 || at > bytes.length - 60);
    const changed = edges.map((at) => bytes.map((byte, position) => (position === at ? byte ^ 0x80 : byte)));
    for (const bad of [...changed, ...edges.map((at) => bytes.subarray(0, at)), Buffer.concat([bytes, Buffer.of(0)])]) {
      await expect(opened(Buffer.from(bad), [KEY])).rejects.toThrow(BackupError);
    }
    await expect(opened(bytes, [KEY], 'other')).rejects.toThrow('other is damaged');
  });
});

test('encryption hides the content, and a wrong key or a later format is named', async () => {
  const content = randomBytes(64);
  expect((await sealed(content)).includes(content)).toBe(true);
  const bytes = await sealed(content, KEY);
  expect(bytes.includes(content)).toBe(false);
  await expect(opened(bytes, [randomBytes(32)])).rejects.toMatchObject({ code: 'no-key' });
  await expect(opened(bytes.fill(2, 7, 8), [KEY])).rejects.toThrow('has format version 2; this release reads 1');
});

test('a key file has keys in hexadecimal or base64, and its faults do not show them', async () => {
  const path = join(await scratch(), 'key');
  await writeFile(path, `# new\r\n${KEY.toString('hex')}\r\n\n${KEY.toString('base64')}`);
  expect(readKeyFile(path)).toEqual([KEY, KEY]);
  for (const saved of [
    Buffer.from(`\ufeff${KEY.toString('hex')}\r\n`, 'utf16le'),
    Buffer.from(`# für prod\n${KEY.toString('hex')}`, 'latin1'),
  ]) {
    await writeFile(path, saved);
    expect(readKeyFile(path)).toEqual([KEY]);
  }
  await writeFile(path, 'a password');
  expect(() => readKeyFile(path)).toThrow(/^line 1 of \S+ is not a key of 32 bytes; make one/);
  await writeFile(path, '\n');
  expect(() => readKeyFile(path)).toThrow('has no key');
  expect(() => readKeyFile(join(path, '..'))).toThrow('is a directory');
});

test.each([
  ['gs://bucket', 'neither file: nor s3:'],
  ['file:backups', 'must be absolute'],
  ['file://backups/a', 'must be absolute'],
  ['file:///a%00', 'no %00'],
  ['file:///100%', 'write "%" as %25'],
  ['s3://', 'a bucket must follow'],
  ['s3://host:9000/bucket', 'add ?endpoint='],
  ['s3://id:hidden@bucket', 'credentials do not belong'],
  ['s3://bucket?endpoint=http://id:hidden@host', 'credentials do not belong'],
  ['s3://bucket?secret=hidden', 'no parameter "secret"'],
  ['s3://bucket?endpoint=host:9000', 'endpoint must be a URL'],
  ['s3://bucket?path-style=yes', 'true or false'],
  ['s3://bucket?timeout=0s', 'timeout must be'],
])('%s is refused', (url, text) => {
  expect(() => openStore(url)).toThrow(text);
  expect(() => openStore(url)).not.toThrow('hidden');
});
