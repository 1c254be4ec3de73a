// What the statements of a TypeScript file, or of an API report, declare and export.
import ts from 'typescript';
import { parseSource } from './imports.js';

/** The declarations in the code block of an API report. */
export function parseReport(report: string): readonly ts.Statement[] {
  const code = /^```ts$(.*)^```$/ms.exec(report)?.[1];
  if (code === undefined) throw new Error('the API report has no TypeScript block');
  return parseSource('report.ts', code).statements;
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
