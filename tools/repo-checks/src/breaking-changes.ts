// Finds changes between two API reports that break programs although every exported name stays. It compares syntax
// only, so it does not notice that one named type has replaced another.
import ts from 'typescript';
import { basesOf, exportsOf, nameOf } from './base-types.js';
import { declarationsOf, parseReport } from './released-entries.js';

/**
 * Declarations and their members, by a path such as `Client.close`. Overloads share a path, and so do a type and its
 * bases, except those in `ignoredBases`.
 */
function declarationsByPath(report: string, ignoredBases: readonly string[]): Map<string, ts.Node[]> {
  const statements = parseReport(report);
  const declarations = statements.flatMap(declarationsOf);
  const found = new Map<string, ts.Node[]>();
  const add = (path: string, node: ts.Node, overridden: readonly string[] = []): void => {
    found.set(path, [...(found.get(path) ?? []), node]);
    const members = membersOf(node).filter((member) => !overridden.includes(nameOf(member)));
    for (const member of members) add(`${path}.${nameOf(member) || '()'}`, member);
    for (const name of basesOf(node).filter((base) => !ignoredBases.includes(base))) {
      const base = declarations.find((other) => nameOf(other) === name);
      if (base !== undefined) add(path, base, [...overridden, ...members.map(nameOf)]);
    }
  };
  const exported = exportsOf(statements);
  for (const node of declarations) if (exported.has(nameOf(node))) add(nameOf(node), node);
  return found;
}

/** The base types whose members a report does not show. */
function undeclaredBases(report: string): string[] {
  const declarations = parseReport(report).flatMap(declarationsOf);
  return declarations.flatMap(basesOf).filter((base) => !declarations.some((node) => nameOf(node) === base));
}

/** The type of a variable, field or alias; any other node stands for itself. */
function shapeOf(node: ts.Node): ts.Node {
  return ts.isFunctionLike(node) ? node : ((node as { type?: ts.TypeNode }).type ?? node);
}

function membersOf(node: ts.Node): readonly ts.NamedDeclaration[] {
  return (shapeOf(node) as { members?: readonly ts.NamedDeclaration[] }).members ?? [];
}

function signaturesOf(nodes: readonly ts.Node[]): { all: number; required: number }[] {
  return nodes
    .map(shapeOf)
    .filter(ts.isFunctionLike)
    .map(({ parameters }) => ({
      all: parameters.length,
      required: parameters.filter((each) => !each.questionToken && !each.dotDotDotToken).length,
    }));
}

/** The strings of a union, including the tags of its object types. */
function stringsOf(node: ts.Node): string[] {
  const shape = shapeOf(node);
  if (ts.isLiteralTypeNode(shape) && ts.isStringLiteral(shape.literal)) return [shape.literal.text];
  return ts.isUnionTypeNode(shape) ? shape.types.flatMap((type) => [type, ...membersOf(type)].flatMap(stringsOf)) : [];
}

/** The members that a program must supply if it implements the type. */
function requiredOf(node: ts.Node): string[] {
  if (!ts.isInterfaceDeclaration(node) && !ts.isTypeAliasDeclaration(node)) return [];
  return membersOf(node).flatMap((member) =>
    (member as ts.TypeElement).questionToken ? [] : (member.name?.getText() ?? []),
  );
}

function* changesOf(before: readonly ts.Node[], after: readonly ts.Node[]): Generator<string> {
  // A constructor is never a callback, so it may gain optional parameters.
  const mayGrow = before.some(ts.isConstructorDeclaration);
  for (const { all, required } of signaturesOf(before)) {
    const isKept = signaturesOf(after).some(
      (now) => now.required <= required && (mayGrow ? now.all >= all : now.all === all),
    );
    if (!isKept) yield 'has other parameters';
  }
  const onlyIn = (some: readonly ts.Node[], others: readonly ts.Node[], list: (node: ts.Node) => string[]) =>
    new Set(some.flatMap(list).filter((name) => !others.flatMap(list).includes(name)));
  for (const name of onlyIn(after, before, requiredOf)) yield `now requires ${name}`;
  for (const name of onlyIn(before, after, requiredOf)) yield `no longer guarantees ${name}`;
  for (const text of onlyIn(after, before, stringsOf)) yield `gained '${text}'`;
  for (const text of onlyIn(before, after, stringsOf)) yield `lost '${text}'`;
}

/** One line for each change; empty if none is found. */
export function breakingChanges(releasedReport: string, currentReport: string): string[] {
  const ignoredBases = undeclaredBases(releasedReport);
  const current = declarationsByPath(currentReport, ignoredBases);
  return [...declarationsByPath(releasedReport, ignoredBases)].flatMap(([path, before]) => {
    const after = current.get(path);
    return (after === undefined ? ['is gone'] : [...changesOf(before, after)]).map((change) => `${path} ${change}`);
  });
}
