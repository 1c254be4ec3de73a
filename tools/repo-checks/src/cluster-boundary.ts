// Keeps `@understudy/cluster/internal/*` small, and each of its names on one route of import.
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join, sep } from 'node:path';
import ts from 'typescript';
import { parseSource } from './imports.js';
import type { Finding } from './layers.js';
import { specifiersOf } from './released-entries.js';

/** The most names in the entries by subject together, and in the entry `released`. Lower them when names go. */
const MAX_NAMES = { subjects: 158, released: 59 };

const ENTRIES = 'packages/cluster/src/internal';
/** The sources that are built on the entries. */
const HOSTS = ['packages/state-machine/src', 'packages/data-dir/src', 'apps/server/src'];
/** These packages have released some of the names as their own. */
const DETOURS = ['@understudy/state-machine', '@understudy/data-dir'];

export function checkClusterBoundary(root: string, maxNames = MAX_NAMES): Finding[] {
  const findings: Finding[] = [];
  const add = (file: string, line: number, text: string) => findings.push({ file, line, rule: 'boundary', text });

  const entryOf = new Map<string, string>();
  const counts = { subjects: 0, released: 0 };
  for (const { fileName, statements } of sourcesIn(root, ENTRIES)) {
    const entry = basename(fileName, '.ts');
    if (statements.some((one) => specifiersOf(one).length === 0)) add(fileName, 0, 'an entry only re-exports, by name');
    for (const { name } of statements.flatMap(specifiersOf)) {
      if (entryOf.has(name.text)) add(fileName, 0, `${name.text} is in the entry ${entryOf.get(name.text)} too`);
      entryOf.set(name.text, entry);
      counts[entry === 'released' ? entry : 'subjects'] += 1;
    }
  }
  for (const kind of ['subjects', 'released'] as const) {
    if (counts[kind] > maxNames[kind])
      add(ENTRIES, 0, `the entries have ${counts[kind]} names, and MAX_NAMES.${kind} allows ${maxNames[kind]}`);
  }

  for (const source of HOSTS.flatMap((folder) => sourcesIn(root, folder))) {
    for (const imported of source.statements.flatMap(importsByDetour)) {
      const { text } = imported.propertyName ?? imported.name;
      if (!entryOf.has(text)) continue;
      const { line } = source.getLineAndCharacterOfPosition(imported.getStart());
      add(source.fileName, line + 1, `import ${text} from @understudy/cluster/internal/${entryOf.get(text)}`);
    }
  }
  return findings;
}

function sourcesIn(root: string, folder: string): ts.SourceFile[] {
  return readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => `${folder}/${name.replaceAll(sep, '/')}`)
    .sort()
    .map((file) => parseSource(file, readFileSync(join(root, file), 'utf8')));
}

function importsByDetour(statement: ts.Statement): readonly ts.ImportSpecifier[] {
  if (!ts.isImportDeclaration(statement)) return [];
  const bindings = statement.importClause?.namedBindings;
  const isDetour = DETOURS.includes((statement.moduleSpecifier as ts.StringLiteral).text);
  return isDetour && bindings !== undefined && ts.isNamedImports(bindings) ? bindings.elements : [];
}
