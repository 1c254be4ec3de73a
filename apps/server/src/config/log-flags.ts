/** The format and outputs of the log. */
import { resolve } from 'node:path';
import { ConfigError } from '@understudy/data-dir';
import type { Config } from './config.js';
import type { FilledOptions } from './defaults.js';

/** systemd takes standard error to its journal. */
const STANDARD_ERROR: ReadonlySet<string> = new Set(['default', 'stderr', 'systemd/journal']);

export function logFlags(options: FilledOptions, terminal: boolean): Pick<Config, 'logFormat' | 'logOutputs'> {
  const { logFormat: format = terminal ? 'console' : 'json', logOutputs: outputs } = options;
  if (outputs.length > 1 && outputs.includes('default')) {
    throw ConfigError.forFlag('log-outputs', '"default" cannot be combined with other outputs');
  }
  return {
    logFormat: format === 'json' ? 'json' : 'pretty',
    logOutputs: [...new Set(outputs.map(outputOf))],
  };
}

function outputOf(text: string): string {
  if (STANDARD_ERROR.has(text)) return 'stderr';
  return text === 'stdout' ? text : resolve(text);
}
