/**
 * A member that has a log restarts with the identity in it, whatever its configuration says: members are added, removed
 * and moved, while the configuration stays the same. Other clusters that answer are ignored here: `SuccessorCheck`
 * looks for one that has taken this one's place.
 */

import { formatId } from '../records/member-id.js';
import type { ClusterReport } from '../records/member-view.js';
import type { MemberPlan } from './decision.js';
import { contactsIn } from './existing-cluster.js';

export interface StoredIdentity {
  readonly memberId: number;
  readonly clusterId: number;
  /** The cluster that the directory belonged to before it was forced into a new one; 0 if there is none. */
  readonly formerClusterId: number;
}

export type AskMembers = (urls: readonly string[]) => Promise<readonly ClusterReport[]>;

export interface RestartOptions {
  /** The machines to ask beside the last known members. Null if a restart must wait for nobody. */
  readonly restartUrls: readonly string[] | null;
}

/** `known` are the last known members. */
export async function planRestart(
  ask: AskMembers,
  options: RestartOptions,
  stored: StoredIdentity,
  known: MemberPlan['contacts'] = [],
): Promise<MemberPlan> {
  if (options.restartUrls === null) return restart(stored, []);
  const lastKnown = known.filter(({ id }) => id !== stored.memberId).flatMap(({ peerUrls }) => peerUrls);
  const reports = await ask([...new Set([...options.restartUrls, ...lastKnown])]);
  return restart(stored, reports);
}

function restart(stored: StoredIdentity, reports: readonly ClusterReport[]): MemberPlan {
  // Needed if the replicated state, which contains the members, has to be rebuilt.
  const report = reports.find(({ clusterId }) => clusterId === formatId(stored.clusterId));
  const contacts = report === undefined ? [] : contactsIn(report);
  const { memberId, clusterId } = stored;
  return { kind: 'restart', memberId, clusterId, bootstrap: [], contacts };
}
