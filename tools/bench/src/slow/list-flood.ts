/** One client keeps 1,000 lists in flight at the leader. The bystanders use all members, and renew at a follower. */
import type { TestMember } from '@understudy/testbed';
import { leaderFirst } from '../measure.js';
import type { Run } from '../pairs.js';
import { FAULT_SECONDS, measureBystanders, STORED_KEYS } from './bystanders.js';

const NAME = 'flood of lists';
const FLOOD = { op: 'list', clients: 1_000, leaderOnly: true, keys: STORED_KEYS, seconds: FAULT_SECONDS } as const;
const LEASES = 600;

export async function listFlood(run: Run): Promise<void> {
  const members = await leaderFirst(run.cluster);
  await measureBystanders(run, NAME, { members, leaseMember: members[1] as TestMember, leases: LEASES }, async () => {
    // Shows whether a server protects the bystanders by starving the flood.
    const { perSecond } = await run.load(NAME, FLOOD);
    run.add(`${NAME}: pages a second`, perSecond, '', 'more');
  });
}
