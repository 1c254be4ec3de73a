/**
 * Finds the initial members of a new cluster through a running one, by the keys of etcd's v3 discovery, below
 * `/_etcd/registry/TOKEN/`: whoever wants the cluster puts the number of members into `_config/size`, and each member puts
 * `NAME=URL` into `members/ID`. Those that come first make the cluster.
 */

import { bootstrapMemberId, formatId } from '@understudy/cluster/internal/tables';
import { ConfigError, type InitialMember, namedMembers } from '@understudy/data-dir';
import type { Config } from '../../config/config.js';
import type { DiscoveryConfig } from '../../config/discovery-flags.js';
import { DiscoveryRegistry, type StoredKey } from './discovery-registry.js';
import { Waiting, type WaitingDeps } from './waiting.js';

/**
 * Registers this machine, and resolves with all members once they are there. A service that does not answer is asked
 * again. Throws ConfigError if the token is unknown, if the password is wrong, or if the cluster is complete without this machine.
 */
export async function discoverMembers(
  deps: WaitingDeps,
  { name, advertisePeerUrls }: Pick<Config, 'name' | 'advertisePeerUrls'>,
  discovery: DiscoveryConfig,
): Promise<readonly InitialMember[]> {
  const { token } = discovery;
  const registry = new DiscoveryRegistry(discovery, new Waiting(deps, 'the discovery service'));
  const [stored] = await registry.range('_config/size');
  const size = Number(stored?.value);
  if (!Number.isInteger(size) || size < 1) {
    const key = `${registry.prefix}_config/size`;
    throw ConfigError.forFlag('discovery-token', `the number of members is not in the key ${key} of the service`);
  }
  const ownKey = `members/${formatId(bootstrapMemberId(advertisePeerUrls, token))}`;
  const initialMembers = async (): Promise<readonly StoredKey[]> => {
    const all = await registry.range('members/', 'members0');
    // As in etcd, a value that names no member is skipped.
    const named = all.filter(({ value }) => value.includes('='));
    return named.sort((one, other) => one.createRevision - other.createRevision).slice(0, size);
  };
  const refuseIfFull = (members: readonly StoredKey[]): void => {
    if (members.length < size || members.some(({ key }) => key === ownKey)) return;
    throw ConfigError.forFlag(
      'discovery-token',
      `the cluster has its ${size} members already; with --join, this machine takes part in it`,
    );
  };
  refuseIfFull(await initialMembers());
  await registry.put(ownKey, advertisePeerUrls.map((url) => `${name}=${url}`).join(','));
  const waiting = new Waiting(deps, 'the other members');
  for (;;) {
    const members = await initialMembers();
    refuseIfFull(members);
    if (members.length === size) return membersOf(members);
    await waiting.pause(`${members.length} of ${size} have registered at the discovery service`, 'info');
  }
}

/** Members with one name would be taken for one member with several URLs. */
function membersOf(keys: readonly StoredKey[]): readonly InitialMember[] {
  const members = namedMembers(keys.map(({ value }) => value).join(','), false);
  if (members.length === keys.length) return members;
  const names = keys.map(({ value }) => value.slice(0, value.indexOf('='))).join(', ');
  throw ConfigError.forFlag(
    'discovery-token',
    `the members need different names, but are called ${names}; set --name on each, and use a new token`,
  );
}
