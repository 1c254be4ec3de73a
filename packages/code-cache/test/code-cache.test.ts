import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { codeCacheFolder } from '../src/index.js';

const OTHER_USER = 65_534;

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'code-cache-'));
  writeProgram('first');
});
afterEach(() => rmSync(root, { recursive: true }));

function writeProgram(word: string): void {
  writeFileSync(join(root, 'program.cjs'), `exports.word = () => require('node:path').basename('/${word}');`);
}

const savedFile = (): string => join(root, 'cache', readdirSync(join(root, 'cache'))[0] as string);

/** In a new process, since V8 does not compile the same source twice. */
function start(folder = 'cache'): unknown {
  const script = `
    import { loadWithCodeCache } from '${new URL('../src/code-cache.ts', import.meta.url)}';
    const { exports, usedCache, saveCode } = loadWithCodeCache(process.argv[1], process.argv[2]);
    console.log(JSON.stringify({ word: exports.word(), usedCache }));
    saveCode();`;
  const args = ['--import', import.meta.resolve('tsx'), '--input-type=module', '-e', script];
  return JSON.parse(String(execFileSync(process.execPath, [...args, join(root, 'program.cjs'), join(root, folder)])));
}

it('the next start uses the saved code, but not for another source of the same length', () => {
  expect(start()).toEqual({ word: 'first', usedCache: false });
  expect(start()).toEqual({ word: 'first', usedCache: true });
  writeProgram('other');
  expect(start()).toEqual({ word: 'other', usedCache: false });
});

it('changed code is not run, and is replaced', () => {
  start();
  const file = savedFile();
  writeFileSync(file, readFileSync(file, 'latin1').replace('/first', '/wrong'), 'latin1');
  expect(start()).toEqual({ word: 'first', usedCache: false });
  expect(start()).toEqual({ word: 'first', usedCache: true });
});

it.skipIf(process.platform === 'win32')('a link, or a folder that others may write, is not used', () => {
  start();
  symlinkSync(join(root, 'cache'), join(root, 'link'));
  expect(start('link')).toEqual({ word: 'first', usedCache: false });
  chmodSync(join(root, 'cache'), 0o777);
  expect(start()).toEqual({ word: 'first', usedCache: false });
});

it.skipIf(process.platform === 'win32')('a file that others may write is not used, even in a private folder', () => {
  start();
  chmodSync(savedFile(), 0o666);
  expect(start()).toEqual({ word: 'first', usedCache: false });
  expect(start()).toEqual({ word: 'first', usedCache: true });
});

it.skipIf(process.geteuid?.() !== 0)('a file or a folder of another user is not used', () => {
  start();
  chownSync(savedFile(), OTHER_USER, OTHER_USER);
  expect(start()).toEqual({ word: 'first', usedCache: false });
  chownSync(join(root, 'cache'), OTHER_USER, OTHER_USER);
  expect(start()).toEqual({ word: 'first', usedCache: false });
});

it.skipIf(process.platform === 'win32')('code is not written through a link', () => {
  start();
  const [file, victim] = [savedFile(), join(root, 'victim')];
  writeFileSync(victim, 'kept');
  rmSync(file);
  symlinkSync(victim, file);
  start();
  expect(readFileSync(victim, 'utf8')).toBe('kept');
});

it('the program runs if the folder cannot be made', () => {
  expect(start('program.cjs/cache')).toEqual({ word: 'first', usedCache: false });
});

it("the variables of Node's cache move it, or switch it off", () => {
  expect(codeCacheFolder({ NODE_COMPILE_CACHE: root })).toContain(root);
  expect(codeCacheFolder({ NODE_COMPILE_CACHE: root, NODE_DISABLE_COMPILE_CACHE: '1' })).toBeNull();
});
