/**
 * A member that has a log restarts with the identity in it, whatever the flags say: members are added, removed and moved,
 * while flags stay as they were. Machines of other clusters that answer are ignored.
 */
import { type ClusterReport, formatId } from '@understudy/state-machine';
import type { Config } from '../config/config.js';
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
 * wait for those URLs.
 */
export async function planRestart(
  ask: AskMembers,
  config: Config,
  stored: StoredIdentity,
  known: MemberPlan['contacts'] = [],
): Promise<MemberPlan> {
  if (config.join.length > 0) return restart(stored, []);
  const lastKnown = known.filter(({ id }) => id !== stored.memberId).flatMap(({ peerUrls }) => peerUrls);
  return restart(stored, await ask([...new Set([...otherUrls(config), ...lastKnown])]));
}

function restart(stored: StoredIdentity, reports: readonly ClusterReport[]): MemberPlan {
  // Needed if the replicated state, which contains the members, has to be rebuilt.
  const report = reports.find(({ clusterId }) => clusterId === formatId(stored.clusterId));
  const contacts = report === undefined ? [] : contactsIn(report);
  const { memberId, clusterId } = stored;
  return { kind: 'restart', memberId, clusterId, bootstrap: [], contacts };
}
