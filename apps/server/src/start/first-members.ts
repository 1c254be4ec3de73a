/**
 * The identity of a cluster that `--bootstrap-expect` or DNS founds. All ids follow from the registrations of the
 * founders, which are random and end with their data directories. So each founding has other ids, a founder that lost
 * its disk is not taken for the one that answered, and a founder that starts late can check that a report still has
 * exactly the first members: only then may it write the first entries of the log itself. Pure.
 */
import {
  bootstrapClusterId,
  bootstrapMemberId,
  type ClusterReport,
  formatId,
  type MemberRecord,
  newMemberRecord,
} from '@understudy/state-machine';

export type Founder = Pick<MemberRecord, 'peerUrls' | 'registration'>;

export interface FirstMembers {
  readonly clusterId: number;
  /** In the same order on every machine. */
  readonly members: readonly MemberRecord[];
}

export function firstMembers(founders: readonly Founder[]): FirstMembers {
  const token = founders
    .map(({ peerUrls, registration }) => `${peerUrls.join()}=${registration}`)
    .sort()
    .join();
  const members = founders
    .map(({ peerUrls, registration }) =>
      newMemberRecord({ id: bootstrapMemberId(peerUrls, token), peerUrls, registration }),
    )
    .sort((one, other) => one.id - other.id);
  const ids = members.map(({ id }) => id);
  return { clusterId: bootstrapClusterId(ids, token), members };
}

/** Empty if the members have changed since the founding, or if the cluster was founded in another way. */
export function firstMembersIn(report: ClusterReport): readonly MemberRecord[] {
  const { clusterId, members } = firstMembers(report.members);
  const isReported = ({ id }: MemberRecord): boolean => report.members.some((member) => member.id === formatId(id));
  return formatId(clusterId) === report.clusterId && members.every(isReported) ? members : [];
}
