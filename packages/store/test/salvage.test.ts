import { cp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, beforeEach, expect, test } from 'vitest';
import { openLevelStore, type StoreWrite } from '../src/index.js';
import { readDamagedLevel } from '../src/level-files/salvage.js';
import { completed, writeBatch } from '../src/testing/index.js';
import { temporaryDirectory } from './temporary-directory.js';

const KEYS = 3000;
const BATCH = 50;
const model = new Map<string, string>();
let original: string;
let directory: string;

// The first round ends up in the oldest table, the second in another one, and the third in the log.
beforeAll(async () => {
  original = await temporaryDirectory();
  for (const step of [1, 2, 3]) {
    const store = await openLevelStore(original);
    const writes: StoreWrite[] = [];
    for (let i = 0; i < KEYS; i += step) {
      const [name, value] = [`key/${String(i).padStart(5, '0')}`, `${step}:${i}`.padEnd(60, '.')];
      const key = Buffer.from(name);
      if (i % 7 === step) model.delete(name);
      else model.set(name, value);
      writes.push(model.has(name) ? { type: 'put', key, value: Buffer.from(value) } : { type: 'del', key });
    }
    while (writes.length > 0) await writeBatch(store, writes.splice(0, BATCH));
    await completed((done) => store.close(done));
  }
});

beforeEach(async () => {
  directory = await temporaryDirectory();
  await cp(original, directory, { recursive: true });
});

async function pathOf(part: string): Promise<string> {
  return join(directory, (await readdir(directory)).sort().find((name) => name.includes(part)) as string);
}

async function change(part: string, damage: (bytes: Buffer) => Buffer): Promise<void> {
  const path = await pathOf(part);
  await writeFile(path, damage(await readFile(path)));
}

/** The number of keys that are missing, surplus or have another value. */
async function differences(): Promise<number> {
  const store = await readDamagedLevel(directory);
  const found = new Map<string, string>();
  for (let page = await store.read(Buffer.of()); page.length > 0;) {
    for (const { key, writes } of page) if (writes[0]?.value) found.set(String(key), String(writes[0].value));
    page = await store.read(Buffer.concat([page.at(-1)?.key as Uint8Array, Buffer.of(0)]));
  }
  return [...new Set([...model.keys(), ...found.keys()])].filter((key) => model.get(key) !== found.get(key)).length;
}

test('tables and log are merged by sequence number, with or without a manifest', async () => {
  expect(await differences()).toBe(0);
  await change('MANIFEST', (bytes) => bytes.subarray(0, -3));
  expect(await differences()).toBe(0);
  for (const part of ['MANIFEST', 'CURRENT']) await rm(await pathOf(part));
  expect(await differences()).toBe(0);
});

test.each(['.ldb', '.log'])('one flipped bit in a %s file loses nothing, and the file stays as it is', async (part) => {
  await change(part, (bytes) => bytes.fill(bytes.readUInt8(20) ^ 16, 20, 21));
  const before = await readFile(await pathOf(part));
  expect(await differences()).toBe(0);
  expect(before.equals(await readFile(await pathOf(part)))).toBe(true);
});

test.each(['.ldb', '.log'])('overwritten bytes in a %s file lose only their neighbourhood', async (part) => {
  await change(part, (bytes) => bytes.fill(0xee, 3000, 3800));
  expect(await differences()).toSatisfy((lost: number) => lost > 0 && lost <= 2 * BATCH);
});

test('a truncated table keeps the blocks before the cut', async () => {
  await change('.ldb', (bytes) => bytes.subarray(0, -20));
  expect(await differences()).toBe(0);
  await change('.ldb', (bytes) => bytes.subarray(0, bytes.length / 2));
  expect(await differences()).toSatisfy((lost: number) => lost > 0 && lost < KEYS / 6);
});

test('a batch that a crash has cut off is left out as a whole', async () => {
  await change('.log', (bytes) => bytes.subarray(0, -5));
  expect(await differences()).toBe(BATCH);
});
