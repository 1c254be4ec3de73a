import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { pruneCache } from '../src/prune-cache.mjs';

let root: string;

/** Returns when the file system's clock has advanced, so that later changes have a later time. */
function save(path: string): void {
  const write = (name: string): number => {
    writeFileSync(join(root, name), 'text');
    return statSync(join(root, name)).mtimeMs;
  };
  const savedAtMs = write(path);
  while (write('clock') === savedAtMs);
}

/** The first letter of a hash is the folder of its task. Returns the entries that the build could restore. */
function build(...hashes: string[]): string[] {
  const tasks = hashes.map((hash) => ({ hash, directory: hash.charAt(0), inputs: { source: '' } }));
  pruneCache(root, () => ({ globalCacheInputs: { files: { config: '' } }, tasks }));
  const kept = readdirSync(join(root, '.turbo/cache')).sort();
  for (const hash of hashes) save(`.turbo/cache/${hash}.zst`);
  return kept;
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'prune-cache-'));
  for (const folder of ['a', 'b']) mkdirSync(join(root, folder));
  for (const path of ['a/source', 'b/source', 'config']) save(path);
  build('a1', 'b1');
  return () => rmSync(root, { recursive: true });
});

it('keeps all entries if a file is saved that no task reads', () => {
  save('a/README.md');
  expect(build('a1', 'b1')).toEqual(['a1.zst', 'b1.zst']);
});

it('builds a task again after a return from another branch', () => {
  build('a2', 'b1');
  expect(build('a1', 'b1')).toEqual(['b1.zst']);
});

it.each([
  ['a/source', ['b1.zst']],
  ['config', []],
])('builds its readers again, once, after an edit of %s was undone', (path, kept) => {
  save(path);
  expect(build('a1', 'b1')).toEqual(kept);
  expect(build('a1', 'b1')).toEqual(['a1.zst', 'b1.zst']);
});
