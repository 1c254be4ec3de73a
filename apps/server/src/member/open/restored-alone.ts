/**
 * `snapshot restore` makes a cluster of one unless it is told the members. If that is done on each machine of a cluster,
 * each would serve its own copy of the keys. So the first start compares the restored member with the flags.
 */
import { sameUrls } from '@understudy/cluster/internal/peers';
import { ConfigError } from '@understudy/data-dir';
import type { ReplicatedState } from '@understudy/state-machine';
import type { WalLevel } from '@understudy/wal-level';
import { otherUrls } from '../../bootstrap/sources/flags.js';
import type { Config } from '../../config/config.js';
import type { Logger } from '../../telemetry/logger.js';

/** Throws ConfigError if the flags name other machines, and the only member was not restored for this one. */
export function checkRestoredAlone(
  { log, state }: { readonly log: WalLevel; readonly state: ReplicatedState },
  config: Config,
  logger: Logger,
): void {
  // A restored log begins after entry 1, and is empty until there is a leader.
  const isFreshlyRestored = log.firstIndex() === 2 && log.lastIndex() === 1;
  const [own, ...others] = state.members.list();
  if (!isFreshlyRestored || own === undefined || others.length > 0 || otherUrls(config).length === 0) return;
  const found = `${config.dataDir} was restored as a cluster of one member, ${own.name}=${own.peerUrls.join(',')}`;
  if (sameUrls(own.peerUrls, config.advertisePeerUrls)) {
    logger.warn(`${found}; the other machines of the flags are not members, and join it only with empty directories`);
    return;
  }
  throw ConfigError.forFlag(
    'data-dir',
    `${found}, but this is ${config.advertisePeerUrls.join(',')} and the flags name other machines. Restore it again, with --name, --initial-advertise-peer-urls and an --initial-cluster of all voters`,
  );
}
