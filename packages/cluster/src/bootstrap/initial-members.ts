/**
 * The identity of a cluster with random ids. All ids follow from the registrations of the initial members, which are
 * random and end with their data directories. So each bootstrap has other ids, a machine that lost its disk is not
 * taken for the one that answered, and one that starts late can verify that a report still has exactly the initial
 * members: only then may it write the first entries of the log itself. Pure.
 */
import { bootstrapClusterId, bootstrapMemberId, formatId } from '../records/member-id.js';
import { type MemberRecord, newMemberRecord } from '../records/member-record.js';
import type { ClusterReport } from '../records/member-view.js';

export type InitialMachine = Pick<MemberRecord, 'peerUrls' | 'registration'>;

export interface InitialMembers {
  readonly clusterId: number;
  /** The order is the same on every machine. */
  readonly members: readonly MemberRecord[];
}

export function initialMembers(machines: readonly InitialMachine[]): InitialMembers {
  const token = machines
    .map(({ peerUrls, registration }) => `${peerUrls.join()}=${registration}`)
    .sort()
    .join();
  const members = machines
    .map(({ peerUrls, registration }) =>
      newMemberRecord({ id: bootstrapMemberId(peerUrls, token), peerUrls, registration }),
    )
    .sort((one, other) => one.id - other.id);
  const ids = members.map(({ id }) => id);
  return { clusterId: bootstrapClusterId(ids, token), members };
}

/** Empty if the members have changed since the bootstrap, or if the cluster was bootstrapped in another way. */
export function initialMembersIn(report: ClusterReport): readonly MemberRecord[] {
  const { clusterId, members } = initialMembers(report.members);
  const isReported = ({ id }: MemberRecord): boolean => report.members.some((member) => member.id === formatId(id));
  return formatId(clusterId) === report.clusterId && members.every(isReported) ? members : [];
}
