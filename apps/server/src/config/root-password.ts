/** `--initial-root-password-file`: the password with which a cluster that never had users gets its first one. */
import { ConfigError } from '@understudy/data-dir';
import { readSmallTextFile } from '@understudy/text-files';
import type { ServerOptions } from './server-options.js';

const MAX_BYTES = 4096;

/** Null without the flag. A byte-order mark and line ends after the password are left out, since editors and shells add them. */
export function initialRootPassword(file: string | undefined): string | null {
  if (file === undefined) return null;
  const password = read(file).replace(/\n+$/, '');
  if (password === '') throw refused(`${file} is empty`);
  if (password.includes('\n')) throw refused(`${file} has more than one line`);
  return password;
}

/** Throws ConfigError if a flag needs the password, and there is none. */
export function checkRootFlags({ initialRootPasswordFile, requireAuth, resetRootPassword }: ServerOptions): void {
  if (initialRootPasswordFile !== undefined || !(requireAuth || resetRootPassword)) return;
  throw ConfigError.forFlag(requireAuth ? 'require-auth' : 'reset-root-password', 'needs --initial-root-password-file');
}

function read(file: string): string {
  try {
    return readSmallTextFile(file, MAX_BYTES);
  } catch (error) {
    throw refused((error as Error).message);
  }
}

function refused(text: string): ConfigError {
  return ConfigError.forFlag('initial-root-password-file', text);
}
