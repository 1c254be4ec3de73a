/**
 * A member that has a log restarts with the identity in it, whatever the flags say: members are added, removed and moved,
 * while flags stay as they were. It is refused only if all machines that answer belong to another cluster.
 */
import { ConfigError } from '@understudy/data-dir';
import { type ClusterReport, formatId } from '@understudy/state-machine';
import type { Config } from '../config/config.js';
import { describeOther, explainOther } from '../peers/own-cluster.js';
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
export async function verifyRestart(
  ask: AskMembers,
  config: Config,
  stored: StoredIdentity,
  known: MemberPlan['contacts'] = [],
): Promise<MemberPlan> {
  if (config.join.length > 0) return restart(config, stored, []);
  const lastKnown = known.filter(({ id }) => id !== stored.memberId).flatMap(({ peerUrls }) => peerUrls);
  return restart(config, stored, await ask([...new Set([...otherUrls(config), ...lastKnown])]));
}

function restart(config: Config, stored: StoredIdentity, reports: readonly ClusterReport[]): MemberPlan {
  // After a forced new cluster, the flags may still name members of the former one: that is no error.
  const own = [stored.clusterId, stored.formerClusterId].map(formatId);
  const [first] = reports;
  if (first !== undefined && !reports.some(({ clusterId }) => own.includes(clusterId))) {
    throw ConfigError.forFlag(
      'data-dir',
      `${config.dataDir}: ${explainOther({ clusterId: formatId(stored.clusterId) }, first, 'member')}`,
      { finding: describeOther({ clusterId: formatId(stored.clusterId) }, first) },
    );
  }
  // Needed if the replicated state, which contains the members, has to be rebuilt.
  const report = reports.find(({ clusterId }) => clusterId === formatId(stored.clusterId));
  const contacts = report === undefined ? [] : contactsIn(report);
  const { memberId, clusterId } = stored;
  return { kind: 'restart', memberId, clusterId, bootstrap: [], contacts };
}
