/** The flags of the log, with etcd's words and those that this server had before. */
import { resolve } from 'node:path';
import { ConfigError } from '@understudy/data-dir';
import type { ParsedFlags } from './command-line.js';
import type { Config, LogLevel } from './config.js';
import { listOf, oneOf } from './flag-values.js';

/** Ours, by the names that etcd takes in any case. Above "error", the process ends. */
const LEVELS: ReadonlyMap<string, LogLevel> = new Map([
  ...(['debug', 'info', 'warn', 'error', 'fatal', 'silent'] as const).map((level) => [level, level] as const),
  ['warning', 'warn'],
  ['dpanic', 'fatal'],
  ['panic', 'fatal'],
]);
/** systemd takes standard error to its journal. */
const STANDARD_ERROR: ReadonlySet<string> = new Set(['default', 'stderr', 'systemd/journal']);

export function logFlags(flags: ParsedFlags, terminal: boolean): Pick<Config, 'logLevel' | 'logFormat' | 'logOutputs'> {
  const level = flags.text('log-level') ?? 'info';
  const logLevel = LEVELS.get(level.toLowerCase());
  if (logLevel === undefined) {
    throw new ConfigError(`--log-level: "${level}" is not one of ${[...new Set(LEVELS.values())].join(', ')}`);
  }
  const format = oneOf(flags, 'log-format', ['json', 'console', 'pretty'], terminal ? 'console' : 'json');
  const outputs = listOf(flags.text('log-outputs') ?? 'default');
  if (outputs.length > 1 && outputs.includes('default')) {
    throw new ConfigError('--log-outputs: "default" goes without others');
  }
  return {
    logLevel,
    logFormat: format === 'json' ? 'json' : 'pretty',
    logOutputs: [...new Set(outputs.map(outputOf))],
  };
}

function outputOf(text: string): string {
  if (STANDARD_ERROR.has(text)) return 'stderr';
  return text === 'stdout' ? text : resolve(text);
}
