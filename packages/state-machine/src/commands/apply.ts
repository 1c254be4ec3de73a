/**
 * Applies one entry of the log: decodes it, checks permissions and alarms as of this entry, applies the command and
 * counts it. The result depends on nothing but the state and the entry, so that it is the same on every member.
 */
import { LongChange } from '@understudy/mvcc';
import type { Command as LoggedCommand } from '@understudy/raft-node';
import type { AppliedState, Command, Observers, Refusal } from './command.js';
import { decodeEntry } from './entry.js';
import { refuseDuringMigration } from './migration.js';
import { refuse } from './refusal.js';
import { refuseBeforeRaise } from './restored-revision.js';
import type { commands, ResultOf } from './table.js';

export type ApplyResult = ResultOf<(typeof commands)[keyof typeof commands]> | Refusal;

/** A change of very many keys is applied in steps. Throws UnknownCommandError. */
export function applyCommand(
  entry: LoggedCommand<object>,
  state: AppliedState,
  observers: Observers,
): ApplyResult | LongChange<ApplyResult> {
  const beganMs = performance.now();
  const { command, caller, request: bytes } = decodeEntry(entry.data);
  const request = entry.local ?? command.codec.decode(bytes);
  const reason =
    refuse(command, request, state.mvcc, caller) ??
    refuseDuringMigration(command, state) ??
    refuseBeforeRaise(command, state);
  const result = reason === null ? command.apply(request, state, entry) : { ok: false as const, reason };
  if (result instanceof LongChange) {
    return result.whenDone((done) => observeApplied(command, request, done, observers, beganMs)) as never;
  }
  observeApplied(command, request, result, observers, beganMs);
  return result as ApplyResult;
}

function observeApplied(
  command: Command,
  request: object,
  result: object,
  observers: Observers,
  beganMs: number,
): void {
  observers.counts.took(command, result, beganMs);
  command.observe?.(result, observers, request);
}
