/** Leases: their service, and their expiry on the leader. */
import type { FeatureContext } from '../dispatch/feature.js';
import { LeaseCheckpoints } from './lease-checkpoints.js';
import { LeaseExpiry } from './lease-expiry.js';
import { addLeaseService } from './lease-service.js';

export function installLeases({ table, member, leaderCalls, access, tasks }: FeatureContext): void {
  const checkpoints = new LeaseCheckpoints(member);
  addLeaseService(table, member, leaderCalls, access, checkpoints);
  const expiry = tasks.add(new LeaseExpiry(member, checkpoints));
  member.node.on('leader-change', () => expiry.leadershipChanged());
  member.state.on('installed', () => expiry.leadershipChanged());
  expiry.leadershipChanged();
}
