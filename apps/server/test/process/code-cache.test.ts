import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { codeCacheFolder } from '../../src/process/code-cache.js';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'code-cache-'));
  writeProgram('first');
});
afterEach(() => rmSync(root, { recursive: true }));

function writeProgram(word: string): void {
  writeFileSync(join(root, 'program.cjs'), `exports.word = () => require('node:path').basename('/${word}');`);
}

/** In a new process, since V8 does not compile the same source twice. */
function start(folder = 'cache'): unknown {
  const script = `
    import { loadWithCodeCache } from '${new URL('../../src/process/code-cache.ts', import.meta.url)}';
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
  const file = join(root, 'cache', readdirSync(join(root, 'cache'))[0] as string);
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

it('the program runs if the folder cannot be made', () => {
  expect(start('program.cjs/cache')).toEqual({ word: 'first', usedCache: false });
});

it("the variables of Node's cache move it, or switch it off", () => {
  expect(codeCacheFolder({ NODE_COMPILE_CACHE: root })).toContain(root);
  expect(codeCacheFolder({ NODE_COMPILE_CACHE: root, NODE_DISABLE_COMPILE_CACHE: '1' })).toBeNull();
});
