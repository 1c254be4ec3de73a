/** Measures what a fault costs the clients that have no part in it: their p99, and their leases. */
import type { TestMember } from '@understudy/testbed';
import { runShape } from '../measure.js';
import type { Run } from '../pairs.js';
import { SMALL_BYTES } from '../shapes.js';

export interface Bystanders {
  /** Each gets an equal share of the requests. */
  readonly members: readonly TestMember[];
  readonly leaseMember: TestMember;
  readonly leases: number;
}

/** Three lease TTLs. */
export const FAULT_SECONDS = 30;
export const STORED_KEYS = 5_000;

const REQUESTS_PER_SECOND = 100;

/** `fault` is called when the leases are granted and the servers are warm. */
export async function measureBystanders(
  run: Run,
  name: string,
  { members, leaseMember, leases }: Bystanders,
  fault: () => Promise<void>,
): Promise<void> {
  await run.fill(STORED_KEYS, SMALL_BYTES);
  const shape = {
    client: 'go',
    op: 'bystanders',
    connections: members.length,
    seconds: run.scaled(FAULT_SECONDS),
    perSecond: REQUESTS_PER_SECOND,
    keys: run.scaled(STORED_KEYS),
    valueBytes: SMALL_BYTES,
    leases: run.scaled(leases),
    leaseEndpoint: leaseMember.clientUrl,
  } as const;
  let injected = Promise.resolve();
  const {
    p99Ms,
    lostLeases = 0,
    failures,
  } = await runShape(members, shape, () => {
    injected = fault();
    // Awaited below; until then a failure must not count as unhandled.
    injected.catch(() => {});
  });
  await injected;
  run.add(`${name}: bystanders' p99`, p99Ms, 'ms');
  run.add(`${name}: lost leases of ${shape.leases.toLocaleString('en')}`, lostLeases, '');
  run.addFailures(`${name}, bystanders`, failures);
}
