// A program that imports every name that a release has exported. It does not compile if a name is gone from the
// declarations, and does not start if a value is gone from the code.
import ts from 'typescript';
import { declarationsOf, parseReport, parseSource, type ReleasedEntry, specifiersOf } from './released-entries.js';

/** A name that is both a value and a type is listed as a value. */
export function releasedNames({ report, source }: Pick<ReleasedEntry, 'report' | 'source'>): {
  values: string[];
  types: string[];
} {
  const namesOf = (nodes: readonly ts.NamedDeclaration[]) =>
    new Set(nodes.flatMap(({ name }) => name?.getText() ?? []));
  const statements = parseReport(report);
  const exported = [
    ...statements.flatMap(declarationsOf).filter((node) => ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Export),
    ...statements.flatMap(specifiersOf),
  ];
  // A report does not show that a class or a name of another package is exported only as a type. The source does.
  const typeOnly = namesOf(parseSource(source).flatMap(specifiersOf).filter(ts.isTypeOnlyExportDeclaration));
  const candidates = exported.filter((node) => !ts.isInterfaceDeclaration(node) && !ts.isTypeAliasDeclaration(node));
  const values = [...namesOf(candidates)].filter((name) => !typeOnly.has(name));
  return { values, types: [...namesOf(exported)].filter((name) => !values.includes(name)) };
}

/** The text of the program. In JavaScript it has the values alone. */
export function releasedNamesProgram(
  released: readonly ReleasedEntry[],
  language: 'typescript' | 'javascript',
): string {
  const lines = released.flatMap((entry, at) => {
    const { values, types } = releasedNames(entry);
    // Several entry points export the same name.
    const alias = (name: string): string => `${name}_${at}`;
    const from = (names: readonly string[]): string =>
      `{ ${names.map((name) => `${name} as ${alias(name)}`).join(', ')} } from '${entry.name}';`;
    return [
      `import ${from(values)}`,
      `export const values${at} = [${values.map(alias).join(', ')}];`,
      language === 'typescript' ? `export type ${from(types)}` : '',
    ];
  });
  return lines.join('\n');
}
