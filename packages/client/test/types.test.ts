import { readFileSync } from 'node:fs';
import { expect, expectTypeOf, it } from 'vitest';
import type { OpResult } from '../src/index.js';
import * as entry from '../src/index.js';

const read = (file: string): string => readFileSync(new URL(`../src/${file}.ts`, import.meta.url), 'utf8');

/** The names in the braces before `from '@understudy/protocol'`. */
function protocolNames(text: string): string[] {
  const [, names = ''] = /\{([^{}]*)\} from '@understudy\/protocol'/.exec(text) ?? [];
  return names.split(',').flatMap((name) => /\w+$/.exec(name.trim())?.[0] ?? []);
}

it('the package exports the type of every response', () => {
  const exported = protocolNames(read('index'));
  const answers = ['admin/auth', 'admin/cluster', 'leases/leases', 'admin/maintenance', 'client/client-base'].flatMap(
    (file) => protocolNames(read(file)),
  );
  const missing = answers.filter((name) => name.endsWith('Response') && !exported.includes(name));
  expect(missing).toEqual([]);
  expect(answers.length).toBeGreaterThan(30);
});

it('the result of an operation is assignable to Record<string, unknown>', () => {
  expectTypeOf<OpResult>().toExtend<Record<string, unknown>>();
});

it('each class in the declarations exists at run time', () => {
  const report = readFileSync(new URL('../api/index.api.md', import.meta.url), 'utf8');
  const classes = [...report.matchAll(/^export class (\w+)/gm)].map(([, name]) => name);
  expect(Object.keys(entry)).toEqual(expect.arrayContaining(['Elections', ...classes]));
});
