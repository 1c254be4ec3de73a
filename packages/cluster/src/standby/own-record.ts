/**
 * Finds out if the cluster has made this machine a member. Only a committed configuration counts: its record has the
 * registration of this machine or, if an operator added the member, its peer URLs.
 */
import { sameUrls } from '../net/urls.js';
import type { ClusterReport, MemberView } from '../records/member-view.js';

export interface OwnRegistration {
  readonly registration: string;
  readonly peerUrls: readonly string[];
  /** Its ids as a member before: a member that lags behind may still list one. */
  readonly formerIds: readonly string[];
}

/** Null if this machine is not a member. */
export function findOwnRecord({ members }: ClusterReport, own: OwnRegistration): MemberView | null {
  const candidates = members.filter(({ id, directoryId }) => directoryId === '' && !own.formerIds.includes(id));
  return (
    candidates.find(({ registration }) => registration === own.registration) ??
    candidates.find(({ registration, peerUrls }) => registration === '' && sameUrls(peerUrls, own.peerUrls)) ??
    null
  );
}
