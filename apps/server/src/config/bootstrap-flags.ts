/** Whether the machines of `--join` bootstrap a cluster among themselves, without a list of initial members. */
import { isIP } from 'node:net';
import { canonicalUrl, hostOf } from '@understudy/cluster/internal/peers';
import { ConfigError } from '@understudy/data-dir';
import type { PolicySettings } from '@understudy/membership';
import { conflictError } from './flag-errors.js';
import type { ServerOptions } from './server-options.js';
import { urlsOf } from './url-flags.js';

export interface BootstrapConfig {
  /** `--bootstrap-expect`: the number of initial voters to wait for. Undefined: one is enough. */
  readonly expect: number | undefined;
}

/** The number of initial voters, if there are enough machines. */
export const INITIAL_VOTERS = 3;

const MAX_EXPECTED = 9;

export function checkedExpect(expect: number): number {
  if (expect >= 1 && expect <= MAX_EXPECTED) return expect;
  throw ConfigError.forFlag('bootstrap-expect', `${expect} is outside 1..${MAX_EXPECTED}`);
}

/** `--bootstrap-expect` with a single name counts the addresses of that name, unless it is a URL of this machine. */
export function isDnsBootstrap(options: ServerOptions): boolean {
  const { bootstrap, bootstrapExpect, join = [] } = options;
  if (bootstrap !== undefined || bootstrapExpect === undefined || join.length !== 1) return bootstrap === true;
  const [url = ''] = urlsOf(join, 'join') ?? [];
  const { initialAdvertisePeerUrls, listenPeerUrls = [], advertiseClientUrls, listenClientUrls = [] } = options;
  const own = [...(initialAdvertisePeerUrls ?? listenPeerUrls), ...(advertiseClientUrls ?? listenClientUrls)];
  return isIP(hostOf(url)) === 0 && !own.some((each) => URL.canParse(each) && canonicalUrl(new URL(each)) === url);
}

/** A cluster that one machine has bootstrapped would otherwise keep that size. */
export function bootstrapPolicy({ bootstrap, bootstrapExpect = 0 }: ServerOptions): PolicySettings {
  return bootstrap === true ? { activeSize: Math.max(INITIAL_VOTERS, bootstrapExpect) } : {};
}

/** Null unless this machine takes part in such a bootstrap. Throws ConfigError. */
export function bootstrapFlags(options: ServerOptions, advertisePeerUrls: readonly string[]): BootstrapConfig | null {
  if (!isDnsBootstrap(options)) return null;
  if (options.join === undefined) {
    throw ConfigError.forFlag('bootstrap', 'needs --join, with a name or a list that resolves to all machines');
  }
  if (options.initialClusterState === 'existing') {
    throw conflictError('bootstrap', 'initial-cluster-state', { value: 'existing' });
  }
  const expect = options.bootstrapExpect === undefined ? undefined : checkedExpect(options.bootstrapExpect);
  if (options.role === 'standby-only') return null;
  if (advertisePeerUrls.length > 1) throw ConfigError.forFlag('bootstrap', 'needs exactly one peer URL per machine');
  return { expect };
}
