import { inspect } from 'node:util';
import type { Logger } from '@understudy/raft-node';

/** The fallback logger: emits warnings as process warnings, and drops other messages. */
export const PROCESS_WARNINGS: Pick<Logger, 'info' | 'warn'> = {
  info: () => {},
  warn: (message, fields) => process.emitWarning(message, { detail: inspect(fields, { breakLength: Infinity }) }),
};
