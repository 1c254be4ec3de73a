/** Released signatures of functions that the server itself calls with other arguments. */

import type { ReplicaSet } from '@understudy/cluster/internal/ladder';
import {
  CurrentPolicy,
  type KnownMembership,
  knownPeers as peersOf,
  type StandbyRegistry,
  startAutomation,
} from '@understudy/cluster/internal/released';
import { applyChange as applyToTables } from '@understudy/cluster/internal/tables';
import { type ConfChange, type ConfState, EMPTY_CONF_STATE } from '@understudy/raft-core';
import type { PeerAddress } from '@understudy/raft-node';
import type { Tables } from '@understudy/state-machine';
import { type Ladder, ladderOf } from '../../ladder/ladder.js';
import type { Member } from '../../member/member.js';
import type { LadderMetrics } from '../../telemetry/ladder-metrics.js';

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

/** Throws ConfigError if the flags have an invalid policy. */
export function openLadder(
  member: Member,
  standbys: StandbyRegistry,
  metrics: LadderMetrics,
  replicaSet?: ReplicaSet,
): Ladder {
  return ladderOf(
    member,
    startAutomation({ member, policy: new CurrentPolicy(member), standbys, metrics, replicaSet }),
  );
}
