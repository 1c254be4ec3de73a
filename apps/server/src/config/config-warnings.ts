/** Settings that are valid, but probably not what the operator meant. */
import { addressWarnings } from './address-warnings.js';
import { LIST_HEADER, lacksListHeader } from './cluster-secret.js';
import type { Config } from './config.js';

interface ConfigWarning {
  readonly code: string;
  readonly text: string;
}

/** Never rejects. */
export async function configWarnings(config: Config): Promise<ConfigWarning[]> {
  return [...secretWarnings(config), ...(await addressWarnings(config))];
}

export function* secretWarnings({
  clusterSecret,
  initialRootPassword,
}: Pick<Config, 'clusterSecret' | 'initialRootPassword'>): Generator<ConfigWarning> {
  if (clusterSecret && lacksListHeader(clusterSecret)) {
    yield {
      code: 'multiline-secret',
      text: `--cluster-secret-file: all lines are one secret; a list of secrets begins with "${LIST_HEADER}"`,
    };
  }
  if (initialRootPassword && initialRootPassword !== initialRootPassword.trim()) {
    yield {
      code: 'padded-password',
      text: '--initial-root-password-file: the line begins or ends with white space, which is part of the password',
    };
  }
}
