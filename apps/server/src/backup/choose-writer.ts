/**
 * Which member makes the backups: a healthy one that has the changes and whose attempts succeed; among those a learner,
 * else a follower, else the leader. Pure.
 */

/** A member that has a place for backups, and has reported a moment ago. */
export interface Candidate {
  readonly id: number;
  readonly role: 'learner' | 'follower' | 'leader';
  /** It is in step with the leader, and has all changes since the last good backup; or its backups succeed. */
  readonly isReady: boolean;
  readonly isCorrupt: boolean;
  readonly isMakingFull: boolean;
  /** It has the duty and has not failed, but the backups are late: it uploads or verifies a large object. */
  readonly isCatchingUp: boolean;
  /** When it last gave up after several failures; null if that was long ago, or never. */
  readonly failedAtMs: number | null;
}

const RANKS = { learner: 0, follower: 1, leader: 2 } as const;

/** After backups have failed for so long, a member that lacks changes may try: a gap is better than no backups. */
const PATIENCE_MS = 60_000;

/** 0 if there is no candidate. `current` keeps the duty unless another is better. `ageMs`: of the last good backup. */
export function chooseWriter(candidates: readonly Candidate[], current: number, ageMs = 0): number {
  const kept = candidates.find(({ id }) => id === current);
  // Another member would start the same long work again, and frequent handovers would never let it end.
  if (kept?.isMakingFull || kept?.isCatchingUp) return current;
  const traits = ({ id, role, isReady, isCorrupt, failedAtMs }: Candidate): number[] => [
    Number(isCorrupt),
    Number(ageMs > PATIENCE_MS && failedAtMs !== null),
    Number(!isReady),
    Number(failedAtMs !== null),
    // If all fail, they take turns.
    failedAtMs ?? 0,
    RANKS[role],
    Number(id !== current),
    id,
  ];
  const [best] = candidates.toSorted((a, b) => {
    const others = traits(b);
    return traits(a).reduce((order, trait, at) => order || trait - (others[at] as number), 0);
  });
  return best?.id ?? 0;
}
