/** The log of a machine, and its adapter for raft-node and the transport. */
import { formatId } from '../records/member-id.js';

interface LogMethod {
  (fields: object, text: string): void;
  (text: string): void;
}

/** A pino logger fits, and so does `console`. An error is in the field `err`. */
export type Logger = Readonly<Record<'debug' | 'info' | 'warn' | 'error', LogMethod>>;

type Fields = Readonly<Record<string, unknown>>;
type LibraryLogger = Record<'debug' | 'info' | 'warn' | 'error', (message: string, fields?: Fields) => void>;

/** Log fields of the libraries that contain a member id. */
const ID_FIELDS: ReadonlySet<string> = new Set(['leader', 'peer', 'to', 'from', 'member', 'id', 'target']);

/** Indexed by raft-core's `StateType`. */
const ROLES: readonly string[] = ['follower', 'candidate', 'leader', 'pre-candidate'];

/** Adapts the log calls of raft-node and the transport: message first, then fields, with member ids as numbers. */
export function libraryLogger(logger: Logger): LibraryLogger {
  const at =
    (level: keyof LibraryLogger) =>
    (message: string, fields: Fields = {}): void =>
      logger[level](
        Object.fromEntries(Object.entries(fields).map(([name, value]) => printable(level, name, value))),
        message,
      );
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
}

function printable(level: keyof LibraryLogger, name: string, value: unknown): [name: string, value: unknown] {
  // Only a line of the level `error` has a stack.
  if (value instanceof Error) return level === 'error' ? ['err', value] : [name, value.message];
  if (typeof value !== 'number') return [name, value];
  if (name === 'state') return [name, ROLES[value] ?? value];
  return [name, ID_FIELDS.has(name) ? formatId(value) : value];
}
