/**
 * The initial members of a new cluster: those that `--initial-cluster` names; with `--bootstrap-expect`, the first
 * machines of `--join`; with neither, this machine alone. A machine that only joins has none, and with `--bootstrap`
 * they are not known before the start.
 */
import { ConfigError, type InitialMember, namedMembers } from '@understudy/data-dir';
import { checkedExpect, isDnsBootstrap } from './bootstrap-flags.js';
import { conflictError } from './flag-errors.js';
import type { FlagSettings } from './flag-settings.js';
import type { ServerOptions } from './server-options.js';

export interface OwnFlags {
  readonly name: string;
  readonly advertisePeerUrls: readonly string[];
  readonly advertiseClientUrls: readonly string[];
  readonly join: readonly string[];
  /** Peer URLs from DNS. All of them become initial members, unless `--bootstrap-expect` limits the number. */
  readonly discovered: readonly string[];
  readonly role: FlagSettings['role'];
}

export function initialCluster(options: ServerOptions, own: OwnFlags): readonly InitialMember[] {
  const text = options.initialCluster?.join(',');
  const expect = options.bootstrapExpect ?? (own.discovered.length > 0 ? own.discovered.length : undefined);
  if (options.discoverySrv !== undefined) {
    if (options.join !== undefined) throw conflictError('discovery-srv', 'join');
    if (text !== undefined) throw conflictError('discovery-srv', 'initial-cluster');
    // The records are looked up at startup.
    if (own.discovered.length === 0) return [];
  }
  // The environment of `member add` bootstraps nothing, so `--join` can take the place of its list.
  const wasAdded = options.initialClusterState === 'existing' && expect === undefined;
  if (text !== undefined && own.join.length > 0 && !wasAdded) {
    throw conflictError('join', 'initial-cluster', {
      reason: 'a joining machine gets the member list from the cluster',
    });
  }
  if (expect !== undefined && !isDnsBootstrap(options)) return expectedMembers(expect, own);
  if (own.join.length > 0) return [];
  if (own.role === 'standby-only') {
    throw ConfigError.forFlag('role', 'standby-only requires --join');
  }
  if (text === undefined) return [{ name: own.name, peerUrls: own.advertisePeerUrls }];
  return namedMembers(text, options.initialClusterState === 'existing');
}

/** The result is the same on every machine. The names are not known yet: the members publish them later. */
export function expectedMembers(expect: number, own: Omit<OwnFlags, 'discovered'>): InitialMember[] {
  const { join, advertisePeerUrls, advertiseClientUrls } = own;
  checkedExpect(expect);
  const urls = [...new Set(join)];
  if (urls.length < expect) {
    throw ConfigError.forFlag('bootstrap-expect', `${expect} machines are expected, but --join names ${urls.length}`);
  }
  const ownClientUrl = urls.find((url) => advertiseClientUrls.includes(url) && !advertisePeerUrls.includes(url));
  if (ownClientUrl !== undefined) {
    throw ConfigError.forFlag(
      'join',
      `${ownClientUrl} is this machine's client URL; with --bootstrap-expect, give peer URLs`,
    );
  }
  const expected = urls.slice(0, expect);
  const mine = expected.filter((url) => advertisePeerUrls.includes(url));
  if (mine.length === 0) return [];
  if (own.role === 'standby-only') {
    throw ConfigError.forFlag('role', `this machine is one of the first ${expect} of --join, which become voters`);
  }
  if (mine.length > 1 || advertisePeerUrls.length > 1) {
    throw ConfigError.forFlag(
      'bootstrap-expect',
      'needs exactly one peer URL per machine; use --initial-cluster for more',
    );
  }
  return expected.map((url) => ({ name: '', peerUrls: [url] }));
}
