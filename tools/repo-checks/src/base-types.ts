// A report shows the members that an exported type inherits, even if its base type is not exported.
import ts from 'typescript';
import { declarationsOf, parseReport, specifiersOf } from './declarations.js';

/** The names that a class or an interface extends. */
function basesOf(node: ts.Node): string[] {
  if (!ts.isClassDeclaration(node) && !ts.isInterfaceDeclaration(node)) return [];
  const clause = node.heritageClauses?.find(({ token }) => token === ts.SyntaxKind.ExtendsKeyword);
  return clause?.types.map(({ expression }) => expression.getText()) ?? [];
}

function nameOf({ name }: ts.NamedDeclaration): string {
  return name?.getText() ?? '';
}

/** The local names of what a report exports. */
function exportsOf(statements: readonly ts.Statement[]): Set<string> {
  const declared = statements
    .flatMap(declarationsOf)
    .filter((node) => ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Export);
  const listed = statements.flatMap(specifiersOf).map(({ propertyName, name }) => (propertyName ?? name).text);
  return new Set([...declared.map(nameOf), ...listed]);
}

/** Removes the declarations that are neither exported nor inherited from, and the imports that only they use. */
export function onlyExportsAndBases(report: string): string {
  const statements = parseReport(report);
  const declarations = statements.flatMap(declarationsOf);
  const kept = exportsOf(statements);
  // The loop also visits the names that it adds.
  for (const name of kept) {
    for (const base of declarations.filter((node) => nameOf(node) === name).flatMap(basesOf)) kept.add(base);
  }
  const hidden = statements.filter((statement) => declarationsOf(statement).some((node) => !kept.has(nameOf(node))));
  const shown = statements.filter((statement) => !hidden.includes(statement) && !ts.isImportDeclaration(statement));
  const used = new Set(shown.flatMap(identifiersIn));
  // A report has one name in each import, and its local name comes last.
  const unused = statements.filter(ts.isImportDeclaration).filter((one) => !used.has(identifiersIn(one).at(-1) ?? ''));
  return [...hidden, ...unused].reduce((text, statement) => text.replace(statement.getFullText(), ''), report);
}

function identifiersIn(node: ts.Node): string[] {
  return ts.isIdentifier(node) ? [node.text] : node.getChildren().flatMap(identifiersIn);
}
