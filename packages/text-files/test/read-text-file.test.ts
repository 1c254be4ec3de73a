import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { readSmallTextFile, readTextFile } from '../src/index.js';

const FILE = fileURLToPath(import.meta.url);
const TEXT = readFileSync(FILE, 'utf8');

it('a file is refused only if it is longer than the limit', () => {
  expect(readSmallTextFile(FILE, TEXT.length)).toBe(TEXT);
  expect(() => readSmallTextFile(FILE, TEXT.length - 1)).toThrow(`has more than ${TEXT.length - 1} bytes`);
  expect(() => readSmallTextFile(FILE, 0)).toThrow('has more than 0 bytes');
});

it('readTextFile can be the callback of map', () => {
  expect([FILE].map(readTextFile)).toEqual([TEXT]);
});
