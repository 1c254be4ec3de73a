import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { checkClusterBoundary } from '../src/cluster-boundary.js';

const ENTRIES = 'packages/cluster/src/internal';
const VALID = { [`${ENTRIES}/tables.ts`]: "export { formatId } from '../ids.js';" };

function findings(files: Record<string, string>): string[] {
  const root = mkdtempSync(join(tmpdir(), 'boundary-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return checkClusterBoundary(root, 2).map(({ text }) => text);
}

it('an entry that re-exports by name is accepted', () => {
  expect(findings(VALID)).toEqual([]);
});

it.each([
  ['a name in two entries', `${ENTRIES}/peers.ts`, "export { formatId } from '../ids.js';", 'entry peers too'],
  ['a name too many', `${ENTRIES}/peers.ts`, "export { a, type B } from '../a.js';", 'have 3 names'],
  ['a namespace', `${ENTRIES}/peers.ts`, "export * as peers from '../a.js';", 'by name'],
])('%s is refused', (_fault, path, text, expected) => {
  expect(findings({ ...VALID, [path]: text })).toEqual([expect.stringContaining(expected)]);
});
