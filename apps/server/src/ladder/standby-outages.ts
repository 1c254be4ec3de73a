/** The standbys that have become unreachable, for the status and for events. Pure. */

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
  const names = standbys.map(({ name }) => name);
  if (names.length === 1) return `standby ${names[0]} is ${state}`;
  return `${names.length} standbys are ${state} (${listed(names, MAX_NAMED)})`;
}

/** Sorts the names, and counts those beyond `max`: `a`, `a and b`, `a, b and 3 more`. */
export function listed(names: readonly string[], max: number): string {
  const words = names.toSorted().slice(0, max);
  if (names.length > max) words.push(`${names.length - max} more`);
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
}
