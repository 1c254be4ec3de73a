/**
 * Chooses the deletions to keep, so that an app that deletes all the time displaces only its own. The users take turns,
 * and within a user the first words of the keys do; each gives its newest deletion first. Members must choose alike, so
 * this is part of the format. Pure.
 */
import type { Deletion } from '../records/deletion-record.js';

export const MAX_DELETIONS = 100;
/** With what stands before it: `jobs` of `jobs/17`, and `/registry` of `/registry/pods`. */
const FIRST_WORD = /^[^A-Za-z]*[A-Za-z]*/;

/** At most `MAX_DELETIONS`, oldest first. The newest is always among them. */
export function keptDeletions<T extends Deletion>(deletions: readonly T[]): T[] {
  const newestFirst = deletions.toSorted((a, b) => b.revision - a.revision);
  const byWord = inTurns(newestFirst, ({ user, ranges }) => `${user}/${FIRST_WORD.exec(ranges[0]?.key ?? '')}`);
  return inTurns(byWord, ({ user }) => user)
    .slice(0, MAX_DELETIONS)
    .sort((a, b) => a.revision - b.revision);
}

/** The first item of each group, then the second of each, and so on. */
function inTurns<T>(items: readonly T[], groupOf: (item: T) => string): T[] {
  const counts = new Map<string, number>();
  const turns: T[][] = [];
  for (const item of items) {
    const group = groupOf(item);
    const turn = counts.get(group) ?? 0;
    counts.set(group, turn + 1);
    turns[turn] ??= [];
    turns[turn].push(item);
  }
  return turns.flat();
}
