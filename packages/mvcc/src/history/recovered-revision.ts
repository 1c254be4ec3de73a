/**
 * The one rule by which every restore and recovery chooses its revision. Lost writes are unknown, and so are earlier
 * restores of the same data. But no cluster writes as fast as a floor from the clock rises, so that floor is above them.
 */

export interface RevisionRaise {
  /** The least that is added to the revision; 0 keeps it. Default: the rule alone decides. */
  readonly bumpRevision?: number | undefined;
  /** The highest revision of the backups, if they were read. */
  readonly highestRevision?: number | undefined;
}

const FLOOR_EPOCH_MS = Date.UTC(2026, 0, 1);
/** The floor stays under 10^14 until 2089. Lua prints larger numbers inexactly. */
const REVISIONS_PER_MS = 50;
/** For lost writes, if the clock is of no use. */
const DEFAULT_BUMP = 1e9;
/** Half of all safe integers. The other half is left for later writes. */
export const MAX_RAISED_REVISION = 2 ** 52;

/** The floor at `nowMs`, in milliseconds since 1970. */
export function revisionFloor(nowMs: number): number {
  return Math.max(0, Math.floor(nowMs - FLOOR_EPOCH_MS)) * REVISIONS_PER_MS;
}

/** The revision with which data of `revision` goes on at `nowMs`. Throws a RangeError if that is above 2^52. */
export function recoveredRevision(revision: number, raise: RevisionRaise, nowMs: number): number {
  const { bumpRevision: bump, highestRevision = 0 } = raise;
  if (bump === 0) return revision;
  if (bump !== undefined && !(Number.isInteger(bump) && bump > 0)) {
    throw new RangeError(`the revision cannot go up by ${bump}`);
  }
  const known = Math.max(revision, highestRevision);
  const floor = revisionFloor(nowMs);
  // A revision above the floor is out of the next restore's reach, so nothing is added without need.
  const isFloorEnough = floor > known && floor >= revision + (bump ?? 0);
  const raised = isFloorEnough ? floor : Math.max(known, floor) + (bump ?? DEFAULT_BUMP);
  if (raised <= MAX_RAISED_REVISION) return raised;
  throw new RangeError(
    `the revision is ${revision}, and cannot be raised to ${raised}, which is above ${MAX_RAISED_REVISION}`,
  );
}
