// Finds changes between two API reports that break programs although every exported name stays. It compares syntax
// only, so it does not notice that one named type has replaced another.
import ts from 'typescript';
import { declarationsOf, parseReport } from './released-entries.js';

/** Declarations and their members, by a path such as `Client.close`. Overloads share a path. */
function declarationsByPath(report: string): Map<string, ts.Node[]> {
  const found = new Map<string, ts.Node[]>();
  const add = (path: string, node: ts.Node): void => {
    found.set(path, [...(found.get(path) ?? []), node]);
    for (const member of membersOf(node)) add(`${path}.${member.name?.getText() ?? '()'}`, member);
  };
  for (const node of parseReport(report).flatMap(declarationsOf)) add(node.name?.getText() ?? '', node);
  return found;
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
  const current = declarationsByPath(currentReport);
  return [...declarationsByPath(releasedReport)].flatMap(([path, before]) => {
    const after = current.get(path);
    return (after === undefined ? ['is gone'] : [...changesOf(before, after)]).map((change) => `${path} ${change}`);
  });
}
