/** The standbys that have become unreachable, for the status and for events. Pure. */

import { listed } from '@understudy/cluster/internal';
import type { StandbyView } from '@understudy/membership';

/** After an election or a restart, a standby needs a moment to find the leader. */
export const RECONNECT_MS = 5000;
const MAX_NAMED = 3;

/** A drained standby is expected to be turned off. */
export function unreachableStandbys(standbys: readonly StandbyView[], nowMs: number): StandbyView[] {
  return standbys.filter(
    ({ connected, drained, lastSeenMs }) => !connected && !drained && nowMs - lastSeenMs >= RECONNECT_MS,
  );
}

/** `standby s1 is unreachable`, `16 standbys are unreachable (s1, s2, s3 and 13 more)` */
export function describeStandbys(standbys: readonly StandbyView[], state: string): string {
  const names = standbys.map(({ name }) => name).sort();
  if (names.length === 1) return `standby ${names[0]} is ${state}`;
  const more = names.length > MAX_NAMED ? [`${names.length - MAX_NAMED} more`] : [];
  return `${names.length} standbys are ${state} (${listed([...names.slice(0, MAX_NAMED), ...more])})`;
}
