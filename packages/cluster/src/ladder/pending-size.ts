/**
 * The change of `activeSize` that belongs to an operator's command. No log entry has both, so the leader stores the size
 * as pending before the command's entry. Whoever leads afterwards applies it if that entry took effect, and drops it
 * otherwise. Pure.
 *
 * The record is stored as the name of a policy field whose value is null.
 */
import type { SizingCommand } from '@understudy/membership/internal';
import type { SetPolicy } from '../records/ladder-requests.js';
import type { AutomationTable } from '../tables/automation-table.js';
import type { MemberState } from '../tables/member-state.js';

const PREFIX = 'pendingSize:';

export interface PendingSize {
  readonly command: SizingCommand;
  readonly id: number;
  readonly size: number;
}

interface StoredSize extends PendingSize {
  /** The record is void under any other version of the policy, which a stored state of 0.1.0 may have. */
  readonly version: number;
}

type State = Pick<MemberState, 'ladder' | 'members' | 'confState'>;

const HAS_TAKEN_EFFECT: Record<SizingCommand, (id: number, state: State) => boolean> = {
  promote: (id, { confState }) => confState.voters.includes(id),
  demote: (id, { confState, members }) => !confState.voters.includes(id) && members.get(id)?.promotion === 'manual',
  remove: (id, { members }) => members.wasRemoved(id),
  drain: (id, { ladder, members }) => ladder.isDraining(id) || members.wasRemoved(id),
  'cancel-drain': (id, { ladder, confState }) => !ladder.isDraining(id) && confState.voters.includes(id),
};

export function hasPendingSize(ladder: AutomationTable): boolean {
  return fieldIn(ladder) !== undefined;
}

export function storePendingSize({ policyVersion }: AutomationTable, pending: PendingSize): SetPolicy {
  const stored: StoredSize = { ...pending, version: policyVersion + 1 };
  return { version: policyVersion, set: { [PREFIX + JSON.stringify(stored)]: null }, reset: [] };
}

/** Applies or drops the pending size; undefined if there is none. The state must have the leader's whole log. */
export function resolvePendingSize(state: State): SetPolicy | undefined {
  const { policyVersion, policyFields } = state.ladder;
  const field = fieldIn(state.ladder);
  if (field === undefined) return undefined;
  const { command, id, size, version } = JSON.parse(field.slice(PREFIX.length)) as StoredSize;
  // A restored cluster counts its versions anew.
  const isCurrent = version === policyVersion && policyFields['activeSizeBy'] === 'automation';
  const applies = isCurrent && HAS_TAKEN_EFFECT[command](id, state);
  return { version: policyVersion, set: applies ? { activeSize: size } : {}, reset: [field] };
}

function fieldIn({ policyFields }: AutomationTable): string | undefined {
  return Object.keys(policyFields).find((name) => name.startsWith(PREFIX));
}
