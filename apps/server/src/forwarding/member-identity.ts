/**
 * What a member shows before calls are forwarded to it, and when that is enough. It protects against reused addresses;
 * only TLS protects against a machine that lies. Pure.
 */

import { asInitialDirectories, type Identity, whyUnexpected } from '@understudy/cluster/internal/peers';
import { type ClusterReport, formatId, type MemberView } from '@understudy/cluster/internal/tables';
import type { OpenMember } from '../member/open/open-member.js';

/** The JSON of the header. */
interface IdentityHeader {
  readonly clusterId: string;
  readonly memberId: string;
  /** It reveals a second bootstrap even before that one has committed any of `founders`. */
  readonly directoryId: string;
  readonly founders: Identity['founders'];
  /** The member's applied index if it is the only voter; else null. */
  readonly soleVoterIndex: number | null;
  /** It reads the certificate that a standby forwards for a caller. Absent in release 0.2.0. */
  readonly acceptsChains?: true;
}

export function encodeIdentity({ id, clusterId, directoryId, founding, state }: OpenMember): string {
  const { voters } = state.confState;
  return JSON.stringify({
    clusterId: formatId(clusterId),
    memberId: formatId(id),
    directoryId,
    founders: founding.founders,
    soleVoterIndex: voters.length === 1 && voters[0] === id ? state.applied.index : null,
    acceptsChains: true,
  } satisfies IdentityHeader);
}

/** Null if the text is not an identity. */
export function decodeIdentity(text: string): Identity | null {
  try {
    const { clusterId, memberId: id, directoryId, founders, soleVoterIndex } = JSON.parse(text) as IdentityHeader;
    if (![clusterId, id, directoryId].every((field) => typeof field === 'string' && field !== '')) return null;
    const position =
      typeof soleVoterIndex === 'number' ? { voterIds: [id], appliedIndex: soleVoterIndex, members: null } : null;
    return { clusterId, id, directoryId, founders: asInitialDirectories(founders), position };
  } catch {
    return null;
  }
}

/** `text` is an identity that `decodeIdentity` has accepted. */
export function acceptsChains(text: string): boolean {
  return (JSON.parse(text) as IdentityHeader).acceptsChains === true;
}

/** The members that the report lists at this address. */
export function membersAt({ members }: ClusterReport, { origin }: URL): MemberView[] {
  const isThere = (url: string): boolean => URL.canParse(url) && new URL(url).origin === origin;
  return members.filter(({ clientUrls, peerUrls }) => clientUrls.some(isThere) || peerUrls.some(isThere));
}

/** Why the machine at `target` must get no calls; null if it is the member that `own` lists there. */
export function findMismatch(own: ClusterReport, target: URL, shown: Identity): string | null {
  const reason = whyUnexpected(own, shown);
  if (reason !== null) return reason;
  const isListed = membersAt(own, target).some(({ id }) => id === shown.id);
  return isListed ? null : `member ${shown.id} is not listed at that address`;
}
