// A program that imports every name that a release has exported. It does not compile if a name is gone from the
// declarations, and does not start if a value is gone from the code.
import { readFileSync } from 'node:fs';

/** By entry point. A name that is both a value and a type is listed as a value. */
type ReleasedNames = Record<string, { readonly values: readonly string[]; readonly types: readonly string[] }>;

const LIST = new URL('../released-names.json', import.meta.url);

/** The text of the program. In JavaScript it has the values alone. */
export function releasedNamesProgram(language: 'typescript' | 'javascript'): string {
  const released = JSON.parse(readFileSync(LIST, 'utf8')) as ReleasedNames;
  const lines = Object.entries(released).flatMap(([entryPoint, { values, types }], at) => {
    // Several entry points export the same name.
    const alias = (name: string): string => `${name}_${at}`;
    const from = (names: readonly string[]): string =>
      `{ ${names.map((name) => `${name} as ${alias(name)}`).join(', ')} } from '${entryPoint}';`;
    return [
      `import ${from(values)}`,
      `export const values${at} = [${values.map(alias).join(', ')}];`,
      language === 'typescript' ? `export type ${from(types)}` : '',
    ];
  });
  return lines.join('\n');
}
