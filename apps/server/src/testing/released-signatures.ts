/** Functions that were also released without a Raft configuration among their arguments. The server always passes one. */
import { type ConfChange, type ConfState, EMPTY_CONF_STATE } from '@understudy/raft-core';
import type { PeerAddress } from '@understudy/raft-node';
import { applyChange as applyToTables, type KnownMembership, type Tables } from '@understudy/state-machine';
import { knownPeers as peersOf } from '../peers/known-peers.js';

/** `confState` is the configuration that the change led to. Without it, a removal takes effect at once. */
export function applyChange(change: ConfChange, tables: Tables, confState: ConfState = EMPTY_CONF_STATE): void {
  applyToTables(change, tables, confState);
}

/** The peers of a member, from its membership state or from the member table alone. */
export function knownPeers(
  known: Parameters<typeof peersOf>[0],
  state: KnownMembership | KnownMembership['members'],
): PeerAddress[] {
  return peersOf(known, 'confState' in state ? state : { members: state, confState: EMPTY_CONF_STATE });
}
