/** How a machine leaves its cluster: it polls the leader until its member is removed. It votes and serves meanwhile. */

import { setTimeout } from 'node:timers/promises';
import { formatDuration } from '@understudy/membership';
import { withTimeout } from '@understudy/waiting';
import type { LocalMachine } from '../member/local-machine.js';
import { hasLeft } from '../tables/has-left.js';
import type { MemberMode } from './member-mode.js';
import type { StandbyMode } from './standby-mode.js';

const ASK_EVERY_MS = 200;
const ANSWER_TIMEOUT_MS = 2000;
const LOG_EVERY_MS = 2000;

export interface LeaveOptions {
  readonly timeoutMs: number;
  /** Asked before each request. */
  readonly whyGiveUp: () => string | null;
  /** Asked after the leader's refusal. Resolves with what to wait for, if the host expects another machine. */
  readonly whyKeepTrying?: (refusal: string, isLastVoter: boolean) => Promise<string | null>;
}

export type Departure =
  | { readonly kind: 'left' }
  /** The machine has stopped or failed as a member. */
  | { readonly kind: 'ended' }
  /** It was removed, but no other member has confirmed that in time: see `MemberRejection`. */
  | { readonly kind: 'unconfirmed'; readonly reason: string }
  | { readonly kind: 'leave-timed-out' | 'leave-refused' | 'last-voter'; readonly reason: string };

/** What the machine has to give up: `none` if it is in no cluster, `changing` between two modes. */
export type Membership = MemberMode | StandbyMode | 'none' | 'changing' | 'ended';

/** Never rejects. */
export async function leaveCluster(
  { logger, options }: LocalMachine,
  membership: () => Membership,
  { timeoutMs, whyGiveUp, whyKeepTrying }: LeaveOptions,
): Promise<Departure> {
  const untilMs = performance.now() + timeoutMs;
  let waitsFor = 'no leader has answered';
  let logged = { text: '', atMs: Number.NEGATIVE_INFINITY };
  for (;;) {
    const mode = membership();
    const leftMs = Math.ceil(untilMs - performance.now());
    const answerMs = Math.min(leftMs, Math.max(ANSWER_TIMEOUT_MS, 2 * options.electionTimeoutMs));
    if (mode === 'none') return { kind: 'left' };
    if (mode === 'ended') return { kind: 'ended' };
    if (mode !== 'changing' && mode.kind === 'standby') {
      if (await unregister(mode, answerMs)) return { kind: 'left' };
      continue;
    }
    // The mode of a removed member ends when another member confirms the removal.
    const isRemoved = mode !== 'changing' && hasLeft(mode.memberId, mode.member.state);
    if (leftMs <= 0 && isRemoved) return { kind: 'unconfirmed', reason: 'no other member has confirmed its removal' };
    if (leftMs <= 0) return { kind: 'leave-timed-out', reason: `after ${formatDuration(timeoutMs)}: ${waitsFor}` };
    const reason = whyGiveUp();
    if (reason !== null) return { kind: 'leave-refused', reason };

    const answer =
      mode !== 'changing' && !isRemoved && (await withTimeout(mode.askToLeave(leftMs, answerMs), answerMs));
    if (answer) {
      const isLast = mode.member.state.confState.voters.every((id) => id === mode.memberId);
      const text = answer.isFinal
        ? whyKeepTrying && (await withTimeout(whyKeepTrying(answer.text, isLast), leftMs))
        : answer.text;
      if (typeof text !== 'string') return { kind: isLast ? 'last-voter' : 'leave-refused', reason: answer.text };
      waitsFor = text;
      if (text !== logged.text && performance.now() - logged.atMs >= LOG_EVERY_MS) {
        logger.info(`leaving the cluster: ${text}`);
        logged = { text, atMs: performance.now() };
      }
    }
    await setTimeout(Math.min(ASK_EVERY_MS, leftMs));
  }
}

/** Resolves with false if the standby was activated meanwhile, and has to leave as a member. */
async function unregister({ loop, ended }: StandbyMode, timeoutMs: number): Promise<boolean> {
  if (!loop.registered) return true;
  loop.leave();
  return (await withTimeout(ended, timeoutMs))?.kind !== 'activated';
}
