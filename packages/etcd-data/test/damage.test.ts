/** Seeded damage to a snapshot. TEST_SEED chooses other damage. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { EtcdDataError } from '../src/index.js';
import { type Content, read, sample, scratch, textOf, write } from './samples.js';

const PAGE = 4096;
const content = sample(80);

type Harm = (bytes: Buffer) => Buffer;

async function intact(): Promise<{ file: string; bytes: Buffer }> {
  const file = await write(join(scratch(), 'file'), content);
  return { file, bytes: readFileSync(file) };
}

function harms(size: number): fc.Arbitrary<Harm> {
  const page = fc.nat(Math.floor(size / PAGE) - 1).map((id) => id * PAGE);
  // Headers and elements are at the beginning of a page.
  const place = fc.tuple(page, fc.oneof(fc.nat(31), fc.nat(400), fc.nat(PAGE - 4))).map(([at, offset]) => at + offset);
  const word = fc.oneof(fc.nat(20), fc.constantFrom(0xffff_ffff, 0x7fff_ffff), fc.nat());
  const inPlace =
    (change: (bytes: Buffer) => unknown): Harm =>
    (bytes) => {
      const copy = Buffer.concat([bytes], size);
      change(copy);
      return copy.subarray(0, bytes.length);
    };
  return fc.oneof(
    fc.tuple(place, fc.nat(7)).map(([at, bit]) => inPlace((all) => all.writeUInt8(all.readUInt8(at) ^ (1 << bit), at))),
    fc.tuple(place, word).map(([at, value]) => inPlace((all) => all.writeUInt32LE(value, at & ~3))),
    fc.tuple(page, fc.nat(7)).map(([at, n]) => inPlace((all) => all.fill(0, at + n * 512, at + n * 512 + 512))),
    // The content of another page, under the right id.
    fc.tuple(page, page).map(([from, to]) => inPlace((all) => all.copy(all, to + 8, from + 8, from + PAGE))),
    fc.nat(size - 1).map((length) => (all: Buffer) => all.subarray(0, length)),
  );
}

/** Null if the file is refused as it should be. */
function readOrRefuse(file: string, checkHash: boolean): Promise<Content | null> {
  return read(file, { checkHash }).catch((error: Error) => {
    if (!(error instanceof EtcdDataError)) throw error;
    expect(error.message).toMatch(/^the data of etcd is damaged: .{10}|^the file |^the name of |^revision /);
    return null;
  });
}

test('every damage to a snapshot is refused', async () => {
  const { file, bytes } = await intact();
  const property = fc.property(harms(bytes.length), async (harm) => {
    const harmed = harm(bytes);
    writeFileSync(file, harmed);
    expect((await readOrRefuse(file, true)) === null).toBe(!harmed.equals(bytes));
  });
  await fc.assert(property, { numRuns: 60 });
});

test('without the hash, damage is named or leaves every revision in its place', async () => {
  const { file, bytes } = await intact();
  const positions = ({ history }: Content): string => textOf(history.map((each) => [each.modRevision, each.sub]));
  // If that leaf takes the place of the root, the file is a valid one of an earlier revision.
  const firstLeaf = positions(sample(3));
  let refused = 0;
  const property = fc.property(fc.array(harms(bytes.length), { minLength: 1, maxLength: 2 }), async (list) => {
    writeFileSync(
      file,
      list.reduce((all, harm) => harm(all), bytes),
    );
    const found = await readOrRefuse(file, false);
    if (found === null) refused++;
    else expect([positions(content), firstLeaf]).toContain(positions(found));
  });
  await fc.assert(property, { numRuns: 400 });
  expect(refused).toBeGreaterThan(200);
});

test('a branch that is its own child is refused', async () => {
  const { file, bytes } = await intact();
  const pages = Array.from({ length: Math.floor(bytes.length / PAGE) }, (_, id) => id);
  const branch = pages.find((id) => bytes.readUInt16LE(id * PAGE + 8) === 1) as number;
  const at = branch * PAGE;
  // One element, so that the bounds of the keys do not end the walk.
  bytes.writeUInt16LE(1, at + 10);
  bytes.writeUInt32LE(16, at + 16);
  bytes.writeUInt32LE(branch, at + 24);
  writeFileSync(file, bytes);
  await expect(read(file, { checkHash: false })).rejects.toThrow(`page ${branch} is part of a cycle`);
});

test.each([
  ['authEnabled', 'authEnablex', /the bucket "auth" has the key "authEnablex"/],
  ['authUsers', 'authUserz', /it has no bucket "authUsers"/],
  ['consistent_index', 'storageVersion3.', /the data is of etcd .*; 3.4 to 3.7 are supported/],
])('a database with another name for %s is refused', async (name, other, message) => {
  const { file, bytes } = await intact();
  const at = bytes.indexOf(name);
  bytes.write(other, at);
  if (name === 'consistent_index') {
    // The only element of its page: the key is two bytes shorter, and the value begins with them.
    bytes.writeUInt32LE(14, at - 8);
    bytes.writeUInt32LE(5, at - 4);
    bytes.write('8.0', at + 16);
  }
  writeFileSync(file, bytes);
  await expect(read(file, { checkHash: false })).rejects.toThrow(message);
});
