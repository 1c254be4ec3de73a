/** Commands for leases: clients grant and revoke them, the leader expires and checkpoints them. */
import { LeaseGrantRequest, LeaseRevokeRequest, LeaseService } from '@understudy/protocol';
import { decodeCheckpoints, encodeCheckpoints } from '../records/lease-checkpoints.js';
import { decodeExpiry, encodeExpiry } from '../records/lease-expiry.js';
import { command } from './command.js';

const LEASE_BYTES = 64;
const { methods } = LeaseService;

export const leaseGrant = command({
  kind: 5,
  since: 1,
  codec: LeaseGrantRequest,
  permission: methods.leaseGrant.permission,
  needsSpace: LEASE_BYTES,
  apply: ({ id, ttl }, { mvcc }) => mvcc.leaseGrant(id, ttl),
  observe: (result, { counts }) => {
    if (!result.ok) return;
    counts.leasesGranted += 1;
    counts.onGranted(result.ttl);
  },
});

export const leaseRevoke = command({
  kind: 6,
  since: 1,
  codec: LeaseRevokeRequest,
  permission: methods.leaseRevoke.permission,
  needsSpace: 0,
  apply: ({ id }, { mvcc }) => mvcc.startLeaseRevoke(id),
  observe: (result, { counts }) => {
    if (result.ok) counts.leasesRevoked += 1;
  },
});

export interface StaleExpiry {
  readonly ok: false;
  readonly reason: 'stale-term';
}

const STALE: StaleExpiry = { ok: false, reason: 'stale-term' };

/** Ends a lease whose time is over. Proposed by the leader. */
export const expireLease = command({
  kind: 8,
  since: 1,
  codec: { encode: encodeExpiry, decode: decodeExpiry },
  permission: null,
  needsSpace: 0,
  // A leader that was replaced must not end a lease that the new leader has extended.
  apply: ({ lease, term }, { mvcc }, entry) => (term === entry.term ? mvcc.startLeaseRevoke(lease) : STALE),
  observe: (result, { counts }) => {
    if (!result.ok) return;
    counts.leasesRevoked += 1;
    counts.leasesExpired += 1;
  },
});

/** Stores the remaining time of leases. */
export const checkpointLeases = command({
  kind: 9,
  since: 2,
  codec: { encode: encodeCheckpoints, decode: decodeCheckpoints },
  permission: null,
  needsSpace: 'exempt',
  apply: (checkpoints, { mvcc }) => {
    // Leases that no longer exist are skipped.
    for (const { id, remainingTtl } of checkpoints) mvcc.leaseCheckpoint(id, remainingTtl);
    return { ok: true as const };
  },
});
