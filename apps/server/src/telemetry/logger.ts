/** The process's log: JSON lines with etcd's names of fields, or short coloured lines for people. */
import { ConfigError } from '@understudy/data-dir';
import pino from 'pino';
import type { Config } from '../config/config.js';
import { isJournal, withPriority } from './journal.js';
import { LogOutput, openLogDestination, type WriteBytes } from './log-output.js';
import { jsonLine, type LineFormat, prettyLines } from './log-text.js';
import { withSourceLines } from './source-lines.js';

export type Logger = pino.Logger;

/** `outputs` are those of `--log-outputs`. Throws ConfigError if a file cannot be written. */
export function createLogger(
  name: string,
  level: Config['logLevel'],
  format: 'json' | 'pretty',
  outputs: readonly string[] = ['stderr'],
): Logger {
  const options = optionsOf(name, format);
  const streams = outputs.map((output) => {
    const textOf = format === 'json' ? jsonLine : prettyLines(hasColours(output));
    const formatLine = isJournal(output) ? (json: string) => withPriority(levelOf(json), textOf(json)) : textOf;
    const out = new LogOutput(destinationOf(output), noticeOf(options, formatLine));
    return { write: (json: string) => out.write(formatLine(json)) };
  });
  const write = (json: string): void => {
    for (const stream of streams) stream.write(json);
  };
  return pino({ ...options, level }, { write });
}

function optionsOf(name: string, format: 'json' | 'pretty'): pino.LoggerOptions {
  // Not `member`, which many lines have for another one.
  const base = { node: name };
  if (format === 'pretty') return { base, timestamp: pino.stdTimeFunctions.isoTime, serializers: { err: errorFields } };
  return {
    ...{ base, errorKey: 'err', timestamp: () => `,"ts":"${new Date().toISOString()}"` },
    formatters: { level: (label) => ({ level: label }), log: withErrorText },
  };
}

/** The pretty format has pino's numbers. */
function levelOf(json: string): string {
  const { level } = JSON.parse(json) as { level: string | number };
  return typeof level === 'string' ? level : (pino.levels.labels[level] ?? '');
}

function hasColours(output: string): boolean {
  return process.env['NO_COLOR'] === undefined && output === 'stderr' && process.stderr.isTTY === true;
}

function destinationOf(output: string): WriteBytes {
  try {
    return openLogDestination(output);
  } catch (error) {
    throw ConfigError.forFlag('log-outputs', `${output}: ${(error as Error).message}`);
  }
}

/** The notice goes to one output only, and whatever the level is. */
function noticeOf(options: pino.LoggerOptions, formatLine: LineFormat): (dropped: number) => string {
  let line = '';
  const write = (json: string): void => {
    line = formatLine(json);
  };
  const logger = pino(options, { write });
  return (dropped) => {
    logger.warn({ dropped }, 'lines of the log were dropped, since they could not be written');
    return line;
  };
}

/** In etcd's lines, an error is its text. */
function withErrorText(fields: Record<string, unknown>): Record<string, unknown> {
  if (!(fields['err'] instanceof Error)) return fields;
  const { err, ...others } = fields;
  const { message, stack } = errorFields(err as Error);
  return { ...others, error: message, stacktrace: stack };
}

function errorFields(error: Error): pino.SerializedError {
  const fields = pino.stdSerializers.err(error);
  if (error instanceof Error) fields.stack = withSourceLines(fields.stack);
  return fields;
}
