/** Where the member's lines and the errors of callbacks go. */
import { wrong } from './arguments.js';

const LEVELS = ['info', 'warn', 'error'] as const;

export type LogLevel = (typeof LEVELS)[number];

/** Gets the fields of a line and its text; an error is in the field `err`. A logger of pino fits, and so does `console`. */
export type ClusterLogger = Readonly<Record<LogLevel, (fields: object, text: string) => void>>;

function print(fields: object, text: string): void {
  const { err, ...rest } = fields as { err?: unknown };
  const details = Object.keys(rest).length > 0 ? [JSON.stringify(rest)] : [];
  console.error('understudy: %s', text, ...details, ...(err === undefined ? [] : [err]));
}

const STANDARD_ERROR: ClusterLogger = { info: () => undefined, warn: print, error: print };

/** One that never throws. */
export function resolveLogger(logger: ClusterLogger = STANDARD_ERROR): ClusterLogger {
  if (LEVELS.some((level) => typeof logger?.[level] !== 'function')) {
    throw wrong('logger', logger, 'an object with the methods info, warn and error');
  }
  const at = (level: LogLevel) => (fields: object, text: string) => {
    try {
      logger[level](fields, text);
    } catch {
      // There is nowhere else to report it.
    }
  };
  return { info: at('info'), warn: at('warn'), error: at('error') };
}
