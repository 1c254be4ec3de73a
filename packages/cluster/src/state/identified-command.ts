/** Decides whether a command with an id is applied. The decision is the same on every member. */

import type { AppliedIds } from './applied-ids.js';
import type { CheckpointTables } from './checkpoint.js';
import { lacksCommand } from './deployed-code.js';
import type { CommandHeader } from './entries.js';

/** `index` is that of the entry that got this answer. */
export type IdentifiedAnswer = { readonly index: number } & (
  | { readonly kind: 'result'; readonly value: unknown }
  /** An earlier entry with this id was applied, and its result is no longer kept. */
  | { readonly kind: 'result-dropped' }
  | { readonly kind: 'other-command'; readonly name: string }
  /** An earlier attempt of the call may have been applied, and its id forgotten since. */
  | { readonly kind: 'expired' }
  | { readonly kind: 'not-deployed'; readonly memberName: string }
);

export function applyIdentified(
  tables: CheckpointTables,
  header: CommandHeader,
  index: number,
  apply: () => unknown,
): IdentifiedAnswer {
  const { ids, members } = tables;
  const { id, after, name, usedName = name } = header;
  if (ids.has(id)) return repeatedAnswer(ids, header, index);
  if (after < ids.forgottenIndex) return { index, kind: 'expired' };
  const lacking = name && members.list().find((member) => lacksCommand(member, name));
  if (lacking) return { index, kind: 'not-deployed', memberName: lacking.name };
  const value = apply();
  if (usedName !== undefined) tables.usedCommands.add(usedName);
  if (header.auto) tables.chosenIds ??= ids.copy();
  else tables.chosenIds?.add(id, index, value, usedName);
  ids.add(id, index, value, header.auto ? undefined : usedName);
  return { index, kind: 'result', value };
}

/** `ids` must have the header's id. */
export function repeatedAnswer(
  ids: AppliedIds,
  { id, name, usedName = name }: CommandHeader,
  index: number,
): IdentifiedAnswer {
  const firstName = ids.nameOf(id);
  if (firstName !== undefined && firstName !== usedName) return { index, kind: 'other-command', name: firstName };
  const first = ids.resultOf(id);
  return first === null ? { index, kind: 'result-dropped' } : { index, kind: 'result', value: first.value };
}
