/**
 * The areas of the memory budget, and their limits as parts of its size. Each area has memory that no other can take
 * from it, so none waits for another in a circle. Beyond that, an area grows only while the whole budget has free space.
 */

export const Area = {
  /** The reserve for calls that hold little, with their answers. */
  small: 0,
  /** Requests that are arriving, queued or being served. */
  requests: 1,
  /** Answers and events that are not handed to a connection yet. The limits include `unsent`. */
  answers: 2,
  /** Bytes that a connection has not sent yet. They leave when the client reads, whatever else waits. */
  unsent: 3,
  /** What stays while a client is idle: connections, streams, watches and calls that wait for a lock. */
  kept: 4,
  /** What was read from sockets that wait for `requests`. Nothing waits for it. */
  paused: 5,
} as const;
export type Area = (typeof Area)[keyof typeof Area];

/** Bytes by area. */
export type AreaBytes = [
  small: number,
  requests: number,
  answers: number,
  unsent: number,
  kept: number,
  paused: number,
];

/** What an area can always have. */
export const GUARANTEED: Readonly<AreaBytes> = [1 / 8, 3 / 8, 9 / 16, 1 / 8, 3 / 4, 1 / 8];
/** What an area can have at most. */
export const MOST: Readonly<AreaBytes> = [1 / 8, 1 / 2, 3 / 4, 1 / 8, 3 / 4, 1 / 2];
/** What one connection can have of an area. For calls, it is less than the guarantee, which leaves some to others. */
export const SHARE: Readonly<AreaBytes> = [1 / 16, 1 / 4, 17 / 32, 1 / 4, 9 / 16, 1 / 2];
/** Beyond this part in one area, whatever is large also needs memory that the process really has. */
export const UNCHECKED = 1 / 8;
/** The largest answer. It fits into the share of a connection that has a few streams stalled. */
export const LARGEST_ANSWER = 1 / 2;

/** What stalled connections may hold together while others wait. The largest answer fits beside it. */
export const STALLED = 1 / 16;

/** How full `Area.kept` may get by each of its users. So watches lock out no connection, and those no lease renewal. */
export const KeptUpTo = { calls: 5 / 8, connections: 11 / 16, renewals: 3 / 4 } as const;

/** The use that the limits of an area apply to. */
export function usedOf(used: Readonly<AreaBytes>, area: Area): number {
  return area === Area.answers ? used[Area.answers] + used[Area.unsent] : used[area];
}
