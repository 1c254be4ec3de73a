/** The errors for damage that a start cannot repair: each describes it, and says what to do. */

import { ConfigError } from './config-error.js';

/** The error for a damaged log, if there is no quorum to refetch it from. */
export function damagedLogError(dataDir: string, damage: string): ConfigError {
  const finding = `the log in ${dataDir} is damaged, and no quorum of other voters is known to refetch it from: ${damage}`;
  return ConfigError.forFlag(
    'data-dir',
    `${finding}. Restore the directory from a copy. Or keep what is intact with "ctl recover", which lists first what is lost (or with --force-new-cluster, which does not). Or, if the cluster runs without this member, remove it there and add it again with an empty directory. "ctl wal verify ${dataDir}" prints the details`,
    { finding },
  );
}

/** The error for a damaged state, if the log does not begin at entry 1 and there is no other member. */
export function damagedStateError(dataDir: string, damage: string): ConfigError {
  const finding = `the state in ${dataDir} is damaged, the log does not go back far enough to rebuild it, and no other member is known to get it from: ${damage}`;
  return ConfigError.forFlag(
    'data-dir',
    `${finding}. Restore the directory from a copy. Or keep the intact records with "ctl recover --salvage", which lists the lost keys. Or, if the cluster runs without this member, remove it there and add it again with an empty directory`,
    { finding },
  );
}

/** The error if both copies of the identity are lost: peers cannot help, since it is unknown which member this was. */
export function identityLostError(dataDir: string, detail: string): ConfigError {
  const finding = `it is not known which member the log in ${dataDir} is of: ${detail}`;
  return ConfigError.forFlag(
    'data-dir',
    `${finding}. Remove the member from its cluster, add it again, and start it with an empty directory. For a cluster of one, restore the directory from a copy`,
    { finding },
  );
}
