/**
 * Applies one entry of the log: decodes it, checks permissions and alarms as of this entry, applies the command and
 * counts it. The new state depends only on the old one and the entry, so that it is the same on every member. Keys and
 * values are read for the result only where somebody waits for it.
 */
import { type Caller, LongChange, NO_RESPONSE } from '@understudy/mvcc';
import type { Command as LoggedCommand } from '@understudy/raft-node';
import { type AppliedState, type Command, LimitedRequest, type Observers, type Refusal } from './command.js';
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
  const limited = entry.local instanceof LimitedRequest ? entry.local : undefined;
  const request = limited?.request ?? entry.local ?? command.codec.decode(bytes);
  const allowance = entry.isAwaited === false ? NO_RESPONSE : limited?.allowance;
  const reason =
    refuse(command, request, state.mvcc, caller) ??
    refuseDuringMigration(command, state) ??
    refuseBeforeRaise(command, state);
  const result = reason === null ? command.apply(request, state, entry, allowance) : { ok: false as const, reason };
  if (result instanceof LongChange) {
    return result.whenDone((done) => observeApplied(command, request, caller, done, observers, beganMs)) as never;
  }
  observeApplied(command, request, caller, result, observers, beganMs);
  return result as ApplyResult;
}

function observeApplied(
  command: Command,
  request: object,
  caller: Caller | null,
  result: object,
  observers: Observers,
  beganMs: number,
): void {
  observers.counts.took(command, result, beganMs);
  command.observe?.(result, observers, request, caller);
}
