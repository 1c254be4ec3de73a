/** The server's log, for an app: what would alarm an operator is routine among copies that come and go. */
import type { ServerLogger } from '@understudy/server';
import type { ClusterLogger, LogLevel } from '../contracts/logger.js';

/** The server does not know that the port between the copies leads to its client side too. */
const MISTAKEN = 'unusable-client-url';

/** The reason why `join` has not returned. The default logger prints no `info`, so it is a warning from the start. */
const WAITING = 'waiting-to-bootstrap';

/** A line is routine if one of these fields has one of these values. */
const ROUTINE = new Map<string, readonly unknown[]>([
  ['code', ['stranger-refused', 'no-leader-found', 'not-registered', 'other-cluster']],
  // A dialled copy is starting or standing by, or another copy has its address by now.
  ['httpStatus', [404, 503]],
  ['refusal', ['removed', 'wrong-member']],
  // The leader's plan was overtaken by a copy that came or went, and it plans again.
  ['outcome', ['dropped', 'refused']],
]);

/** By code, the texts that replace the server's advice about flags and commands. */
const TEXTS = new Map<unknown, string>([
  [
    'last-voter',
    'no other copy has taken the data, so it remains only in the folder of this copy, and is lost with that',
  ],
  ['other-cluster', 'peers leads to copies of another cluster, which shares no data with this one'],
  [
    'no-leader-found',
    'this copy finds no leader. More than half of the voting copies must run, be listed in peers, and reach each other on their port',
  ],
  [
    'unusable-peer-url',
    'the other copies may not reach this one at its address; unless that is translated, set host to a network address of this machine',
  ],
]);

export function serverLogger(logger: ClusterLogger): ServerLogger {
  const at = (level: LogLevel) => (fields: { code?: unknown }, text: string) => {
    if (fields.code === MISTAKEN) return;
    if (fields.code === WAITING) return logger.warn(fields, text);
    const isRoutine = Object.entries(fields).some(([name, value]) => ROUTINE.get(name)?.includes(value));
    logger[isRoutine ? 'info' : level](fields, TEXTS.get(fields.code) ?? text);
  };
  return { debug: () => undefined, info: at('info'), warn: at('warn'), error: at('error') };
}
