/** What `npm run pack` and `npm run install:commands` share: their arguments, and paths as the user sees them. */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';

interface Arguments {
  readonly words: readonly string[];
  /** Absolute. */
  readonly folder: string | undefined;
}

/** Reads words and one option that names a folder. After help or an error, which it prints, returns the exit code. */
export function readArguments(args: string[], folderOption: string, usage: string): Arguments | number {
  try {
    const options = { [folderOption]: { type: 'string' }, help: { type: 'boolean', short: 'h' } } as const;
    const { values, positionals: words } = parseArgs({ args, options, allowPositionals: true });
    if (values.help) {
      console.log(usage);
      return 0;
    }
    const given = (values as Record<string, string | undefined>)[folderOption];
    // npm runs scripts at the root; INIT_CWD is where the command was typed.
    return { words, folder: given === undefined ? undefined : resolve(process.env['INIT_CWD'] ?? '', given) };
  } catch (error) {
    return usageError((error as Error).message, usage);
  }
}

export function usageError(text: string, usage: string): number {
  console.error(`${text}\n\n${usage}`);
  return 2;
}

export function shellQuoted(path: string): string {
  return /^[\w./@+-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`;
}
