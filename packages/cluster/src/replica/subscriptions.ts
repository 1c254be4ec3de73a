/** The calls that last, across changes of role: `watch` and `whileLeader`. */

import type { EventEmitter } from 'node:events';
import { isDeepStrictEqual } from 'node:util';
import { isAborted, onAbort } from '@understudy/waiting';
import type { ReplicaState } from '../state/contracts.js';
import { copyValue } from '../state/values.js';
import type { LeaderGuard, LeaderScope } from './leader-scope.js';
import type { ReplicaMember } from './replica-member.js';

/** Each says what may have changed. */
export type ReplicaEvents = EventEmitter<{ leader: []; status: []; state: [] }>;

interface LeadDeps {
  readonly events: ReplicaEvents;
  readonly scope: LeaderScope;
  readonly member: () => ReplicaMember<ReplicaState> | null;
}

/** Yields what `read` resolves with, first linearizably, and then after each change, unless that is the same value. */
export async function* watchValues<Value>(
  events: ReplicaEvents,
  read: (local: boolean) => Promise<Value>,
  signal: AbortSignal,
): AsyncGenerator<Value, void> {
  let last: { readonly value: Value } | undefined;
  while (!signal.aborted) {
    const changed = next(events, 'state', signal);
    let value: Value;
    try {
      value = await read(last !== undefined);
    } catch (error) {
      if (isAborted(signal)) return;
      throw error;
    }
    if (last === undefined || !isDeepStrictEqual(value, last.value)) {
      last = { value };
      yield copyValue(value);
    }
    await changed;
  }
}

/** Runs `work` once in each term in which this machine leads, one run at a time, until `signal` is aborted. */
export async function leadWhile(
  { events, scope, member }: LeadDeps,
  work: (guard: LeaderGuard, signal: AbortSignal) => unknown,
  signal: AbortSignal,
): Promise<void> {
  const ledTerm = (): number => {
    const mode = member();
    return mode?.isServing && mode.member.node.isLeader && !mode.member.state.isOutvoted ? mode.member.node.term : 0;
  };
  for (; !signal.aborted; await next(events, 'status', signal)) {
    const term = ledTerm();
    if (term === 0 || !member()?.isCurrent) continue;
    const isConfirmed = await member()
      ?.confirmLeadership()
      .then(
        () => true,
        () => false,
      );
    if (!isConfirmed || ledTerm() !== term || isAborted(signal)) continue;
    const run = new AbortController();
    let stands = true;
    const guard: LeaderGuard = {
      term,
      stands: () => (stands &&= !run.signal.aborted && !signal.aborted && ledTerm() === term),
    };
    // The listeners of the signal are part of the work.
    const end = (): void => scope.inside(guard, () => run.abort(signal.reason));
    const check = (): void => {
      if (!guard.stands()) end();
    };
    const unlisten = onAbort(signal, end);
    events.on('leader', check).on('status', check);
    try {
      await scope.inside(guard, () => work(guard, run.signal));
      // Work may have started a timer that ends with the signal.
      while (!run.signal.aborted) await next(events, 'leader', run.signal);
    } catch (error) {
      // A call of the work may learn of the loss before the signal does.
      if (guard.stands()) throw error;
    } finally {
      events.off('leader', check).off('status', check);
      unlisten();
      end();
    }
  }
}

/** Also resolves if the signal is aborted. */
function next(events: ReplicaEvents, name: 'leader' | 'status' | 'state', signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      events.off(name, end);
      unlisten();
      resolve();
    };
    const unlisten = onAbort(signal, end);
    events.on(name, end);
    if (signal.aborted) end();
  });
}
