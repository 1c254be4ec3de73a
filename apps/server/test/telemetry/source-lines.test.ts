import { mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readSourceMapsInBackground, withSourceLines } from '../../src/telemetry/source-lines.js';

let folder: string;
let map: string;
let stack: string;

/** The function in the later file calls one in the earlier, so the map has steps backwards and steps of many lines. */
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'source (lines) '));
  writeFileSync(join(folder, 'inner.ts'), `${'\n'.repeat(600)}export function inner() {\n  return new Error('x');\n}`);
  writeFileSync(join(folder, 'outer.ts'), `import { inner } from './inner';\nexport const outer = () =>\n  [inner()];`);
  const options = { bundle: true, minifyWhitespace: true, lineLimit: 200, sourcemap: true, format: 'cjs' } as const;
  buildSync({ ...options, absWorkingDir: folder, entryPoints: ['outer.ts'], outfile: 'program.cjs' });
  map = join(folder, 'program.cjs.map');
  utimesSync(map, 0, 0);
  const { prepareStackTrace } = Error;
  // That of the test runner applies source maps.
  Reflect.set(Error, 'prepareStackTrace', undefined);
  stack = createRequire(import.meta.url)(join(folder, 'program.cjs')).outer()[0].stack;
  Error.prepareStackTrace = prepareStackTrace;
  expect(stack).toContain('program.cjs:');
});
afterEach(() => rmSync(folder, { recursive: true }));

it('a trace names files and lines of the sources, and keeps its other frames', () => {
  const [message, inner, outer, ...others] = withSourceLines(stack, folder).split('\n');
  expect([message, inner, outer]).toEqual([
    'Error: x',
    '    at inner (inner.ts:602)',
    expect.stringMatching(/outer \(outer\.ts:3\)$/),
  ]);
  expect(others).toEqual(stack.split('\n').slice(3));
});

it('a serving member does not wait for the map', async ({ onTestFinished }) => {
  onTestFinished(readSourceMapsInBackground());
  expect(withSourceLines(stack, folder)).toBe(stack);
  await expect.poll(() => withSourceLines(stack, folder)).toContain('inner.ts:602');
});

it.each([
  ['missing', () => rmSync(map)],
  ['from an upgrade after the start', () => utimesSync(map, new Date(), new Date())],
  [
    'cut off',
    () => {
      writeFileSync(map, readFileSync(map).subarray(0, 50));
      utimesSync(map, 0, 0);
    },
  ],
])('a trace stays as it is if the map is %s', (_, spoil) => {
  spoil();
  expect(withSourceLines(stack, folder)).toBe(stack);
});

it('text that is no position in a bundle of the folder stays as it is', () => {
  const text = `${folder}/../program.cjs:1:1 ${folder}/program.cjs:9999:1 ${folder}/data /other/program.cjs:1:1`;
  expect(withSourceLines(text, folder)).toBe(text);
});
