/**
 * What a member shows before calls are forwarded to it, and when that is enough. It protects against reused addresses;
 * only TLS protects against a machine that lies. Pure.
 */
import { type ClusterReport, formatId, type MemberView } from '@understudy/state-machine';
import type { OpenMember } from '../member/open/open-member.js';
import {
  areDifferentBootstraps,
  asInitialDirectories,
  hasOtherDirectory,
  type InitialDirectories,
  initialDirectoriesIn,
} from '../peers/initial-directories.js';
import { hasGrownSince, soleVoterIndex } from '../peers/own-cluster.js';

export interface MemberIdentity {
  readonly clusterId: string;
  readonly memberId: string;
  /** It reveals a second bootstrap even before that one has committed any of `founders`. */
  readonly directoryId: string;
  readonly founders: InitialDirectories;
  /** The member's applied index if it is the only voter; else null. */
  readonly soleVoterIndex: number | null;
}

export function encodeIdentity({ id, clusterId, directoryId, founding, state }: OpenMember): string {
  const { voters } = state.confState;
  return JSON.stringify({
    clusterId: formatId(clusterId),
    memberId: formatId(id),
    directoryId,
    founders: founding.founders,
    soleVoterIndex: voters.length === 1 && voters[0] === id ? state.applied.index : null,
  } satisfies MemberIdentity);
}

/** Null if the text is not an identity. */
export function decodeIdentity(text: string): MemberIdentity | null {
  try {
    const shown = JSON.parse(text) as MemberIdentity;
    const isComplete = [shown.clusterId, shown.memberId, shown.directoryId].every((id) => typeof id === 'string');
    return isComplete ? { ...shown, founders: asInitialDirectories(shown.founders) } : null;
  } catch {
    return null;
  }
}

/** The identity of a member, from its own report. */
export function identityIn(report: ClusterReport, { id, directoryId }: MemberView): MemberIdentity {
  return {
    clusterId: report.clusterId,
    memberId: id,
    directoryId,
    founders: initialDirectoriesIn(report),
    soleVoterIndex: soleVoterIndex(report),
  };
}

/** The members that the report lists at this address. */
export function membersAt({ members }: ClusterReport, { origin }: URL): MemberView[] {
  const isThere = (url: string): boolean => URL.canParse(url) && new URL(url).origin === origin;
  return members.filter(({ clientUrls, peerUrls }) => clientUrls.some(isThere) || peerUrls.some(isThere));
}

/** Why the machine at `target` must get no calls; null if it is the member that `own` lists there. */
export function findMismatch(own: ClusterReport, target: URL, shown: MemberIdentity): string | null {
  const { founders = {} } = own;
  if (shown.clusterId !== own.clusterId) return `it belongs to cluster ${shown.clusterId}`;
  if (
    areDifferentBootstraps(founders, shown.founders) ||
    hasOtherDirectory(founders, shown.memberId, shown.directoryId)
  ) {
    return 'it belongs to another bootstrap with the same cluster id';
  }
  if (!membersAt(own, target).some(({ id }) => id === shown.memberId))
    return `member ${shown.memberId} is not listed at that address`;
  return hasGrownSince(own, shown.soleVoterIndex) ? 'its data is from a time when it was the only voter' : null;
}
