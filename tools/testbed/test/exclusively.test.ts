import { mkdtempSync, rmSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { exclusively } from '../src/exclusively.js';

it('callers take turns, also after one has failed', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'exclusively-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [lock, counter] = [join(folder, 'lock'), join(folder, 'counter')];
  await writeFile(counter, '0');
  await expect(exclusively(lock, () => Promise.reject(new Error('failed')))).rejects.toThrow('failed');
  const increment = async () => writeFile(counter, `${Number(await readFile(counter, 'utf8')) + 1}`);
  await Promise.all([1, 2, 3].map(() => exclusively(lock, increment)));
  expect(await readFile(counter, 'utf8')).toBe('3');
});
