// Tells an absent file from one that cannot be examined.
import type { Stats } from 'node:fs';
import { stat } from 'node:fs/promises';
import { CtlError, ExitCode } from '../exit-code.js';

/** Null only if there is no such file. @throws CtlError */
export function statIfExists(path: string): Promise<Stats | null> {
  return stat(path).catch((cause: NodeJS.ErrnoException) => {
    if (cause.code === 'ENOENT') return null;
    throw new CtlError(ExitCode.error, cause.message, { cause });
  });
}
