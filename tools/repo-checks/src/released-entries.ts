// The entry points of a released commit, read from git: the API report and the source of each.
import { execFileSync } from 'node:child_process';
import { posix } from 'node:path';
import ts from 'typescript';

export interface ReleasedEntry {
  /** `@understudy/store/testing`. */
  readonly name: string;
  /** The path is relative to the root of the repository. */
  readonly reportPath: string;
  readonly report: string;
  readonly source: string;
}

interface Manifest {
  readonly name: string;
  readonly exports: Readonly<Record<string, { readonly '@understudy/source': string }>>;
}

export function releasedEntries(root: string, commit: string): ReleasedEntry[] {
  const git = (...args: string[]): string => execFileSync('git', args, { cwd: root, encoding: 'utf8' });
  const read = (...path: string[]): string => git('show', `${commit}:${posix.join(...path)}`);
  const files = git('ls-tree', '-r', '--name-only', commit);
  return [...files.matchAll(/^(.+)\/api\/(.+)\.api\.md$/gm)].map(([reportPath, folder = '', entry]) => {
    const { name, exports } = JSON.parse(read(folder, 'package.json')) as Manifest;
    const subpath = entry === 'index' ? '' : `/${entry}`;
    const source = exports[`.${subpath}`]?.['@understudy/source'];
    if (source === undefined) throw new Error(`${reportPath} of ${commit} belongs to no entry point`);
    return { name: name + subpath, reportPath, report: read(reportPath), source: read(folder, source) };
  });
}

export function parseSource(text: string): readonly ts.Statement[] {
  return ts.createSourceFile('entry.ts', text, ts.ScriptTarget.Latest, true).statements;
}

/** The declarations in the code block of an API report. */
export function parseReport(report: string): readonly ts.Statement[] {
  const code = /^```ts$(.*)^```$/ms.exec(report)?.[1];
  if (code === undefined) throw new Error('the API report has no TypeScript block');
  return parseSource(code);
}

/** What a statement declares. Imports and export lists declare nothing. */
export function declarationsOf(statement: ts.Statement): readonly ts.NamedDeclaration[] {
  if (ts.isVariableStatement(statement)) return statement.declarationList.declarations;
  return 'name' in statement && statement.name !== undefined ? [statement as ts.DeclarationStatement] : [];
}

export function specifiersOf(statement: ts.Statement): readonly ts.ExportSpecifier[] {
  const clause = ts.isExportDeclaration(statement) ? statement.exportClause : undefined;
  return clause !== undefined && ts.isNamedExports(clause) ? clause.elements : [];
}
