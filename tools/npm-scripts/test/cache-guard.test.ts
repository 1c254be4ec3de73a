import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { withCacheGuard } from '../src/cache-guard.mjs';

const SOURCE = 'packages/a/src/index.ts';
let root: string;

/** Returns when the file system's clock has advanced, so that later changes have a later time. */
function save(path: string): void {
  const write = (name: string): number => {
    writeFileSync(join(root, name), 'text');
    return statSync(join(root, name)).ctimeMs;
  };
  const savedAtMs = write(path);
  while (write('clock') === savedAtMs);
}

function build(entry: string, meanwhile?: () => unknown): Promise<void> {
  return withCacheGuard(root, async () => {
    save(`.turbo/cache/${entry}`);
    await meanwhile?.();
  });
}

const cached = (): string[] => readdirSync(join(root, '.turbo/cache')).sort();

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'cache-guard-'));
  mkdirSync(join(root, 'packages/a/src'), { recursive: true });
  save(SOURCE);
  await build('first');
  return () => rmSync(root, { recursive: true });
});

it('keeps the cache if a source is saved between builds, or a README during one', async () => {
  save(SOURCE);
  await build('second', () => save('packages/a/README.md'));
  expect(cached()).toEqual(['first', 'second']);
});

it.each([
  ['saved', () => save(SOURCE)],
  ['deleted', () => rmSync(join(root, SOURCE))],
])('discards what a build has cached if a source was %s meanwhile', async (_, change) => {
  await build('second', change);
  expect(cached()).toEqual(['first']);
});

it('discards it at the next build if the first one was interrupted', async () => {
  void build('second', () => new Promise(() => save(SOURCE)));
  await build('third');
  expect(cached()).toEqual(['first', 'third']);
});
