/** Reads the folder of `--cluster-dir`. It is the last source of flags, after the command line, variables and files. */
import { join, resolve } from 'node:path';
import { ConfigError } from '@understudy/data-dir';
import { CLUSTER_FILES } from '@understudy/data-dir/internal/cluster-dir';
import { readKeyPair, readSecretFile } from '@understudy/text-files';
import { addFromFile } from './config-file.js';
import { isSettingOfDrill } from './drill-options.js';
import type { FlagValue } from './flags/flag.js';
import { flagOf } from './flags/flag-names.js';

const MAX_FILE_BYTES = 16 * 1024 * 1024;

/** Adds the values of flags that have none yet. Returns what was ignored, and why. Throws ConfigError. */
export function addFromClusterDir(folder: string, given: Map<string, FlagValue>): readonly string[] {
  const file = join(folder, CLUSTER_FILES.settings);
  const values = new Map<string, FlagValue>();
  try {
    if (readSecretFile(file, MAX_FILE_BYTES).bytes.length === 0) throw new Error(`${file} is empty`);
    const ignored = addFromFile(file, values);
    // `ctl init` writes the token last, so a file that was cut short is noticed.
    const missing = ['machines', 'initial-cluster-token'].find((name) => !values.has(name));
    if (missing !== undefined) throw new Error(`${file} lacks the setting "${missing}"`);
    if (values.has('drill')) throw ConfigError.forFlag('config-file', `${file}: "drill" is a flag of one start`);
    readKeyPair(join(folder, CLUSTER_FILES.caCert), join(folder, CLUSTER_FILES.caKey));
    // An empty flag, as from an unset shell variable, must not switch a protection off.
    for (const [name, value] of values) {
      if (given.get('drill') === true && !isSettingOfDrill(name)) continue;
      if ((given.get(name) ?? '') === '') given.set(name, located(folder, name, value));
    }
    return ignored;
  } catch (error) {
    const { option, detail, message } = error as ConfigError;
    // Another copy would have the same mistake in its settings.
    if (option === 'config-file') throw ConfigError.forFlag('cluster-dir', detail ?? message);
    throw ConfigError.forFlag(
      'cluster-dir',
      `${detail ?? message}; this must be a complete copy of the folder that "ctl init" has made, which the server's user can read`,
    );
  }
}

/** The value with its files relative to the folder. Throws if one cannot be read. */
function located(folder: string, name: string, value: FlagValue): FlagValue {
  const locate = (path: string): string => {
    readSecretFile(resolve(folder, path), MAX_FILE_BYTES);
    return resolve(folder, path);
  };
  if (name === 'auth-token') return String(value).replace(/(?<=-key=)[^,]+/g, locate);
  return flagOf(name)?.value === 'file' ? locate(String(value)) : value;
}
