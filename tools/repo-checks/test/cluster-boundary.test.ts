import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { checkClusterBoundary } from '../src/cluster-boundary.js';

const ENTRIES = 'packages/cluster/src/internal';
const SERVER = 'apps/server/src/main.ts';
const VALID = {
  [`${ENTRIES}/tables.ts`]: "export { formatId } from '../ids.js';",
  [`${ENTRIES}/released.ts`]: "export type { Old } from '../old.js';",
  'packages/state-machine/src/index.ts': "export { formatId } from '@understudy/cluster/internal/tables';",
  'packages/data-dir/src/open.ts': "import { commands } from '@understudy/state-machine';",
  [SERVER]: "import { formatId } from '@understudy/cluster/internal/tables';",
};

function findings(files: Record<string, string>): string[] {
  const root = mkdtempSync(join(tmpdir(), 'boundary-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return checkClusterBoundary(root, { subjects: 2, released: 1 }).map(({ text }) => text);
}

it('a package may import a name from its entry, and export it again', () => {
  expect(findings(VALID)).toEqual([]);
});

it.each([
  ['a second route', SERVER, "import { formatId as id } from '@understudy/state-machine';", 'internal/tables'],
  ['a name in two entries', `${ENTRIES}/peers.ts`, "export { formatId } from '../ids.js';", 'entry peers too'],
  ['a name too many', `${ENTRIES}/peers.ts`, "export { a, type B } from '../a.js';", 'have 3 names'],
  ['a new released name', `${ENTRIES}/released.ts`, "export { a, b } from '../a.js';", 'released allows 1'],
  ['a namespace', `${ENTRIES}/peers.ts`, "export * as peers from '../a.js';", 'by name'],
])('%s is refused', (_fault, path, text, expected) => {
  expect(findings({ ...VALID, [path]: text })).toEqual([expect.stringContaining(expected)]);
});
