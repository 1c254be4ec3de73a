import { inspect } from 'node:util';
import type { Logger } from '@understudy/raft-node';

/** For what must be seen although the owner has given no logger. */
export const PROCESS_WARNINGS: Pick<Logger, 'info' | 'warn'> = {
  info: () => {},
  warn: (message, fields) => process.emitWarning(message, { detail: inspect(fields, { breakLength: Infinity }) }),
};
