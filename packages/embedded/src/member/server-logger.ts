/** The server's log, for an app: what would alarm an operator is routine among copies that come and go. */
import type { ServerLogger } from '@understudy/server';
import type { ClusterLogger } from '../contracts/logger.js';

/** The server does not know that the port between the copies leads to its client side too. */
const MISTAKEN = 'unusable-client-url';

/** A warning is routine if one of these fields has one of these values. */
const ROUTINE = new Map<string, readonly unknown[]>([
  ['code', ['stranger-refused', 'no-leader-found', 'last-voter']],
  // A dialled copy is starting or standing by, or another copy has its address by now.
  ['httpStatus', [404, 503]],
  ['refusal', ['removed', 'wrong-member']],
]);

export function serverLogger(logger: ClusterLogger): ServerLogger {
  const warn = (fields: { code?: unknown }, text: string): void => {
    if (fields.code === MISTAKEN) return;
    const isRoutine = Object.entries(fields).some(([name, value]) => ROUTINE.get(name)?.includes(value));
    logger[isRoutine ? 'info' : 'warn'](fields, text);
  };
  return { ...logger, warn, debug: () => undefined };
}
