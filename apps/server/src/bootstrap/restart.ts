/**
 * A member that has a log restarts with the identity in it, whatever the flags say: members are added, removed and moved,
 * while flags stay as they were. Other clusters that answer are ignored, except one that an operator has recovered in
 * this one's place: the old members must not form a quorum beside it.
 */

import { type ClusterReport, formatId } from '@understudy/state-machine';
import type { Config } from '../config/config.js';
import { ACTIONS } from '../identity/actions.js';
import { compare } from '../identity/compare.js';
import { identityIn } from '../identity/identity.js';
import { replacedRefusal } from '../peers/identity-messages.js';
import type { MemberPlan } from './decision.js';
import { contactsIn } from './existing-cluster.js';
import { otherUrls } from './sources/flags.js';

export interface StoredIdentity {
  readonly memberId: number;
  readonly clusterId: number;
  /** The cluster that the directory belonged to before it was forced into a new one; 0 if there is none. */
  readonly formerClusterId: number;
}

export type AskMembers = (urls: readonly string[]) => Promise<readonly ClusterReport[]>;

/**
 * Asks at the URLs of the flags and of `known`, the last known members. With `--join` nobody is asked: a restart must not
 * wait for those URLs. Throws ConfigError.
 */
export async function planRestart(
  ask: AskMembers,
  config: Config,
  stored: StoredIdentity,
  known: MemberPlan['contacts'] = [],
): Promise<MemberPlan> {
  if (config.join.length > 0) return restart(stored, []);
  const lastKnown = known.filter(({ id }) => id !== stored.memberId).flatMap(({ peerUrls }) => peerUrls);
  const reports = await ask([...new Set([...otherUrls(config), ...lastKnown])]);
  const own = { clusterId: formatId(stored.clusterId), lastPeerUrls: lastKnown };
  const actions = reports.map((report) => ACTIONS[compare(own, identityIn(report)).relation].restarting);
  const replacement = reports[actions.indexOf('refuse')];
  if (replacement !== undefined && !actions.includes('connect'))
    throw replacedRefusal(config.dataDir, own, replacement);
  return restart(stored, reports);
}

function restart(stored: StoredIdentity, reports: readonly ClusterReport[]): MemberPlan {
  // Needed if the replicated state, which contains the members, has to be rebuilt.
  const report = reports.find(({ clusterId }) => clusterId === formatId(stored.clusterId));
  const contacts = report === undefined ? [] : contactsIn(report);
  const { memberId, clusterId } = stored;
  return { kind: 'restart', memberId, clusterId, bootstrap: [], contacts };
}
