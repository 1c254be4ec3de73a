import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { apiEntries } from '../src/api-report.js';
import { onlyExportsAndBases } from '../src/base-types.js';

const reportOf = (code: string): string => ['## API Report', '```ts', code, '```'].join('\n');

it('a report keeps the base types of its exports, and no other unexported declaration', () => {
  const kept = 'class A {} class B extends A {} export class C extends B { d: D } class E {} export { E as F };';
  expect(onlyExportsAndBases(reportOf(`${kept} interface D { x: X } import { X } from 'x';`))).toBe(reportOf(kept));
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
