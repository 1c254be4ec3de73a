/** `--initial-root-password-file`: the password with which a cluster that never had users gets its first one. */
import { readFileSync, statSync } from 'node:fs';
import { ConfigError } from '@understudy/data-dir';

const MAX_BYTES = 4096;

/** Null without the flag. A byte-order mark and line ends after the password are left out, since editors and shells add them. */
export function initialRootPassword(file: string | undefined): string | null {
  if (file === undefined) return null;
  const password = read(file).replace(/[\r\n]+$/, '');
  if (password === '') throw refused(`${file} is empty`);
  if (/[\r\n]/.test(password)) throw refused(`${file} has more than one line`);
  return password;
}

function read(file: string): string {
  try {
    const stat = statSync(file);
    if (stat.isFile() && stat.size <= MAX_BYTES) {
      return new TextDecoder('utf-8', { fatal: true }).decode(readFileSync(file));
    }
  } catch (error) {
    throw refused(`${file} cannot be read: ${(error as Error).message}`);
  }
  throw refused(`${file} is not a file of at most ${MAX_BYTES} bytes`);
}

function refused(text: string): ConfigError {
  return ConfigError.forFlag('initial-root-password-file', text);
}
