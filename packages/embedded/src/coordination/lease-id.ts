/**
 * The ids of the leases of locks. They begin with a tag, since a copy of 0.2.0 does not raise the epoch while locks are
 * taken under a lease without it.
 */
import { randomBytes } from 'node:crypto';

const LEASE_TAG = 0x75e3n;
const RANDOM_BITS = 48n;

export function newLeaseId(): bigint {
  return (LEASE_TAG << RANDOM_BITS) | BigInt.asUintN(Number(RANDOM_BITS), randomBytes(8).readBigUInt64BE());
}
