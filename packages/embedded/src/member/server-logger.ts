/** The server's log, for an app: what would alarm an operator is routine among copies that come and go. */
import type { ServerLogger } from '@understudy/server';
import type { ClusterLogger } from '../contracts/logger.js';

/** The server does not know that the port between the copies leads to its client side too. */
const MISTAKEN = /^this machine publishes \S+ to clients/;

/** A text, followed by its cause. */
const ROUTINE = [
  /^a stranger was refused/,
  /^no connection to the peer.*(response: (404|503)|removed|wrong-member)$/,
  /^this member finds no leader among the machines/,
  /^this member has not left the cluster: .* is the only voter/,
];

export function serverLogger(logger: ClusterLogger): ServerLogger {
  const warn = (fields: { cause?: unknown }, text: string): void => {
    if (MISTAKEN.test(text)) return;
    const isRoutine = ROUTINE.some((pattern) => pattern.test(`${text}: ${fields.cause}`));
    logger[isRoutine ? 'info' : 'warn'](fields, text);
  };
  return { ...logger, warn, debug: () => undefined };
}
