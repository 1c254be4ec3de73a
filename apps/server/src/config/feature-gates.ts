/**
 * `--feature-gates`, with the gates of etcd 3.6 and 3.7: `Name=true,Other=false`. A gate is implemented, accepted without
 * effect, or refused with a reason.
 */
import { ConfigError } from '@understudy/data-dir';
import { parseBoolean } from './flags/flag.js';
import type { ServerOptions } from './server-options.js';

/** What a gate may not be set to, and why; null if either value is fine. */
type Refusal = { readonly value: boolean; readonly reason: string } | null;

const GATES: Readonly<Record<string, Refusal>> = {
  // These gates are implemented.
  InitialCorruptCheck: null,
  CompactHashCheck: null,
  // The remaining time of leases is always stored for the next leader.
  LeaseCheckpoint: null,
  LeaseCheckpointPersist: null,
  // A defragmentation never stops the service.
  StopGRPCServiceOnDefrag: null,
  // These gates control etcd internals that clients cannot observe.
  TxnModeWriteWithSharedBuffer: null,
  FastLeaseKeepAlive: null,
  PriorityRequest: { value: true, reason: 'request priorities are not supported' },
  SetMemberLocalAddr: { value: true, reason: 'the system chooses the address from which a member dials the others' },
  AllAlpha: { value: true, reason: 'name the features that you need' },
  AllBeta: null,
};

/** The options that the gates turn on. Throws ConfigError. */
export function parseFeatureGates(
  text: string,
): Pick<ServerOptions, 'initialCorruptCheck' | 'compactHashCheckEnabled'> {
  const given = new Map<string, boolean>();
  for (const part of text.split(',').map((piece) => piece.trim())) {
    if (part === '') continue;
    const [name = '', value = '', ...more] = part.split('=').map((piece) => piece.trim());
    const refusal = Object.hasOwn(GATES, name) ? GATES[name] : undefined;
    if (refusal === undefined) {
      throw ConfigError.forFlag('feature-gates', `"${name}" is not one of ${Object.keys(GATES).sort().join(', ')}`);
    }
    const on = more.length === 0 ? parseBoolean(value) : null;
    if (on === null) throw ConfigError.forFlag('feature-gates', `"${part}" is neither ${name}=true nor ${name}=false`);
    if (refusal?.value === on) throw ConfigError.forFlag('feature-gates', `${name}=${on}: ${refusal.reason}`);
    given.set(name, on);
  }
  return {
    ...(given.get('InitialCorruptCheck') === true ? { initialCorruptCheck: true } : {}),
    ...(given.get('CompactHashCheck') === true ? { compactHashCheckEnabled: true } : {}),
  };
}
