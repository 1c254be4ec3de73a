import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { lacksReleases } from '@understudy/testbed';
import { expect, it, onTestFinished } from 'vitest';
import { apiEntries } from '../src/api-report.js';
import { onlyExportsAndBases } from '../src/base-types.js';
import { breakingChanges } from '../src/breaking-changes.js';
import { releasedEntries } from '../src/released-entries.js';
import { releasedNames } from '../src/released-names.js';

const reportOf = (code: string): string => ['## API Report', '```ts', code, '```'].join('\n');
/** Only the first declaration of each side is exported. */
const changes = (before: string, after: string): string[] =>
  breakingChanges(reportOf(`export ${before}`), reportOf(`export ${after}`));

it.each([
  ['function f(a: A): R;', 'function f(a: A, b?: B): R;', 'f has other parameters'],
  ['class C { m(a?: A): R; }', 'class C { m(a: A): R; }', 'C.m has other parameters'],
  ['const o: { f: () => R };', 'const o: { f: (a?: A) => R };', 'o.f has other parameters'],
  ['class C { m(): R; }', 'class C {}', 'C.m is gone'],
  ['interface I {}', 'interface I { a: A }', 'I now requires a'],
  ['interface I { a: A }', 'interface I { a?: A }', 'I no longer guarantees a'],
  ["interface I { k: 'a' }", "interface I { k: 'a' | 'b' }", "I.k gained 'b'"],
  ["type T = { k: 'a' } | { k: 'b' };", "type T = { k: 'a' } | null;", "T lost 'b'"],
  ['class C extends B {} class B { m(): R; }', 'class C extends B {} class B {}', 'C.m is gone'],
  ['class C { m(): R; }', 'class C extends B { m(a?: A): R; } class B { m(): R; }', 'C.m has other parameters'],
  ['interface I {}', 'interface I extends B {} interface B { a: A }', 'I now requires a'],
])('a change from %s to %s is breaking', (before, after, finding) => {
  expect(changes(before, after)).toEqual([finding]);
});

it.each([
  ['function f(a: A): R;', 'function f(b: A): R; function f(a: A, b: B): R;'],
  ['class C { constructor(); }', 'class C { constructor(a?: A); m(): R; }'],
  ['interface I {}', 'interface I { a?: A } interface J { a: A }'],
  ["type T = 'a' | 'b';", "type T = 'b' | 'a';"],
  ['class C { m(): R; }', 'class C extends B {} class B extends A {} class A { m(): R; }'],
  ['interface I extends B {} interface B { a: A }', 'interface I { a: A }'],
  ['interface I extends B {}', 'interface I extends B {} interface B { a: A }'],
])('a change from %s to %s is compatible', (before, after) => {
  expect(changes(before, after)).toEqual([]);
});

it('a report keeps the base types of its exports, and no other unexported declaration', () => {
  const kept = 'class A {} class B extends A {} export class C extends B { d: D } class E {} export { E as F };';
  expect(onlyExportsAndBases(reportOf(`${kept} interface D { x: X } import { X } from 'x';`))).toBe(reportOf(kept));
});

it('released names are values only if they exist at run time', () => {
  const report = reportOf(`
    export interface Both {} export const Both: B; export type Alias = A; export class Opaque {}
    function local(): void; export { local as renamed }; export { Foreign }`);
  const source = "export type { Opaque } from './a.js'; export { type Foreign } from 'b';";
  expect(releasedNames({ report, source })).toEqual({
    values: ['Both', 'renamed'],
    types: ['Alias', 'Opaque', 'Foreign'],
  });
});

it.skipIf(lacksReleases())('every API report of a release is an entry point', () => {
  const names = releasedEntries(fileURLToPath(new URL('../../../', import.meta.url)), 'c1fa51d8').map(
    ({ name }) => name,
  );
  expect(names).toHaveLength(23);
  expect(names).toEqual(expect.arrayContaining(['@understudy/text-files', '@understudy/server/testing']));
});

it('an entry with nested types is checked, and one without types is an error', () => {
  const folder = mkdtempSync(join(tmpdir(), 'api-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const entriesOf = (entry: unknown) => {
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ name: 'a', exports: { '.': entry } }));
    return apiEntries(folder);
  };
  expect(entriesOf({ import: { types: './a.d.ts' } })).toMatchObject([{ declarations: join(folder, 'a.d.ts') }]);
  for (const entry of ['./a.js', { import: './a.js' }]) expect(() => entriesOf(entry)).toThrow('has no types');
});
