// Keeps `@understudy/cluster/internal/*` small, and each of its names in one entry.
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { specifiersOf } from './declarations.js';
import { parseSource } from './imports.js';
import type { Finding } from './layers.js';

/** The most names in all entries together. Lower it when names go. */
const MAX_NAMES = 178;

const ENTRIES = 'packages/cluster/src/internal';

export function checkClusterBoundary(root: string, maxNames = MAX_NAMES): Finding[] {
  const findings: Finding[] = [];
  const add = (file: string, text: string) => findings.push({ file, line: 0, rule: 'boundary', text });

  const entryOf = new Map<string, string>();
  for (const fileName of readdirSync(join(root, ENTRIES)).sort()) {
    const file = `${ENTRIES}/${fileName}`;
    const { statements } = parseSource(file, readFileSync(join(root, file), 'utf8'));
    if (statements.some((one) => specifiersOf(one).length === 0)) add(file, 'an entry only re-exports, by name');
    for (const { name } of statements.flatMap(specifiersOf)) {
      if (entryOf.has(name.text)) add(file, `${name.text} is in the entry ${entryOf.get(name.text)} too`);
      entryOf.set(name.text, basename(file, '.ts'));
    }
  }
  if (entryOf.size > maxNames) add(ENTRIES, `the entries have ${entryOf.size} names, and MAX_NAMES allows ${maxNames}`);
  return findings;
}
