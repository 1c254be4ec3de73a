// Has a member leave: asks again and again until it has left, or the time is up. A caller that gives up withdraws
// the request.
import { DepartureService, type LeaveResponse } from '@understudy/protocol';
import type { Dispatcher } from '../calls/dispatcher.js';
import { type Names, wrong } from '../contracts/arguments.js';
import { CALL_OPTIONS, type CallOptions, optionsOf } from '../contracts/call-options.js';
import { ClientError } from '../contracts/client-error.js';
import { checkNumber } from '../contracts/client-options.js';

/** Options of `client.ladder.leave`; `timeoutMs` is for each of its calls. */
export interface LeaveOptions extends CallOptions {
  /**
   * Milliseconds to wait; a member that has not left by then stays. It waits for a successor for half of this time.
   * Default 60,000.
   */
  readonly waitMs?: number | undefined;
  /** Called with the reason for the wait whenever that changes, ignoring changes of numbers such as lag. */
  readonly onWait?: ((reason: string) => void) | undefined;
}

const NAMES: Names<LeaveOptions> = { ...CALL_OPTIONS, waitMs: true, onWait: true };
const MAX_WAIT_MS = 86_400_000;
const ASK_EVERY_MS = 100;
const WITHDRAW_MS = 3000;

export async function leave(dispatcher: Dispatcher, id: number, options: LeaveOptions): Promise<LeaveResponse> {
  const { waitMs = 60_000, onWait, ...call } = optionsOf(options, NAMES) as LeaveOptions;
  checkNumber('waitMs', waitMs, 1, MAX_WAIT_MS);
  if (onWait !== undefined && typeof onWait !== 'function') throw wrong('onWait', onWait, 'a function');
  const wasAborted = call.signal?.aborted === true;
  // A leader that is out of reach, or of 0.2.0, lets the request expire instead.
  const withdraw = () =>
    dispatcher.ask(DepartureService.methods.cancelLeave, { id }, { timeoutMs: WITHDRAW_MS }).catch(() => undefined);
  try {
    const answer = await follow(dispatcher, id, performance.now() + waitMs, call, onWait);
    if (answer.left || answer.stays) return answer;
    // The leader's deadline is a little later than this one.
    return (await withdraw())?.left ? { header: answer.header, left: true, waitsFor: '' } : answer;
  } catch (error) {
    if (call.signal?.aborted && !wasAborted) await withdraw();
    throw error;
  }
}

/** Makes the request, and asks about it until it has ended or the time is up. */
async function follow(
  dispatcher: Dispatcher,
  id: number,
  untilMs: number,
  call: CallOptions,
  onWait: LeaveOptions['onWait'],
): Promise<LeaveResponse> {
  let last: LeaveResponse | undefined;
  for (;;) {
    const timeoutMs = Math.max(1, Math.ceil(untilMs - performance.now()));
    const request = { id, timeoutMs, stops: false, onlyAsks: last !== undefined };
    const answer = await dispatcher.ask(DepartureService.methods.leave, request, call).catch((error: unknown) => {
      // The request stands while leaders change.
      const isPassing = error instanceof ClientError && error.retryable && performance.now() < untilMs;
      if (last === undefined || !isPassing) throw error;
      return last;
    });
    const isLate = performance.now() >= untilMs;
    // If the request has expired, the caller wants to know what it waited for.
    if (answer.stays && isLate) return last ?? answer;
    if (answer.left || answer.stays || isLate) return answer;
    if (withoutNumbers(answer.waitsFor) !== withoutNumbers(last?.waitsFor ?? '')) onWait?.(answer.waitsFor);
    last = answer;
    await new Promise((resolve) => setTimeout(resolve, Math.min(ASK_EVERY_MS, untilMs - performance.now())));
  }
}

/** Ages and lags change from one answer to the next. */
function withoutNumbers(text: string): string {
  return text.replace(/(?<= )[\d.]+\w*/g, '');
}
