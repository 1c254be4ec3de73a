/** The name, the data directory and the log. They do not depend on this machine's address, which it may have to wait for. */

import { resolve } from 'node:path';
import { ConfigError } from '@understudy/data-dir';
import { machineName } from '@understudy/data-dir/internal/cluster-dir';
import { withDefaults } from './defaults.js';
import type { FlagSettings } from './flag-settings.js';
import type { ServerOptions } from './server-options.js';

export interface ProcessSettings extends Pick<FlagSettings, 'name' | 'logLevel'> {
  /** The absolute path of the data directory. */
  readonly dataDir: string;
  readonly logFormat: 'json' | 'pretty';
  /** `stderr`, `stdout`, or absolute paths of files. */
  readonly logOutputs: readonly string[];
}

/** systemd takes standard error to its journal. */
const STANDARD_ERROR: ReadonlySet<string> = new Set(['default', 'stderr', 'systemd/journal']);

/** `terminal`: whether standard error is one. Throws ConfigError. */
export function processSettings(given: ServerOptions, terminal = false): ProcessSettings {
  const options = withDefaults({ ...(given.clusterDir !== undefined && { name: machineName() }), ...given });
  const { name, logLevel, logFormat = terminal ? 'console' : 'json', logOutputs } = options;
  if (logOutputs.length > 1 && logOutputs.includes('default')) {
    throw ConfigError.forFlag('log-outputs', '"default" cannot be combined with other outputs');
  }
  return {
    name,
    dataDir: resolve(options.dataDir ?? `${name}.understudy`),
    logLevel,
    logFormat: logFormat === 'json' ? 'json' : 'pretty',
    logOutputs: [...new Set(logOutputs.map(outputOf))],
  };
}

function outputOf(text: string): string {
  if (STANDARD_ERROR.has(text)) return 'stderr';
  return text === 'stdout' ? text : resolve(text);
}
