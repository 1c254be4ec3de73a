/** Decides whether a command with an id is applied. The decision is the same on every member. */

import type { CheckpointTables } from './checkpoint.js';
import type { CommandHeader } from './entries.js';

/** `index` is that of the entry that got this answer. */
export type IdentifiedAnswer = { readonly index: number } & (
  | { readonly kind: 'result'; readonly value: unknown }
  /** An earlier entry with this id was applied, and its result is no longer kept. */
  | { readonly kind: 'result-dropped' }
  /** An earlier attempt of the call may have been applied, and its id forgotten since. */
  | { readonly kind: 'expired' }
  | { readonly kind: 'not-deployed'; readonly memberName: string }
);

export function applyIdentified(
  { ids, members }: CheckpointTables,
  { id, after, name }: CommandHeader,
  index: number,
  apply: () => unknown,
): IdentifiedAnswer {
  if (ids.has(id)) {
    const first = ids.resultOf(id);
    return first === null ? { index, kind: 'result-dropped' } : { index, kind: 'result', value: first.value };
  }
  if (after < ids.forgottenIndex) return { index, kind: 'expired' };
  const lacking = name && members.list().find(({ protocol }) => protocol?.app?.commands?.includes(name) === false);
  if (lacking) return { index, kind: 'not-deployed', memberName: lacking.name };
  const value = apply();
  ids.add(id, index, value);
  return { index, kind: 'result', value };
}
