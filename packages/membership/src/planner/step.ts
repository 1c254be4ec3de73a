/** The result of one part of the planner: at most one action, and the reasons for what it holds back. */
import type { Action } from './action.js';
import type { Hold } from './hold.js';
import { holdMember, type Situation } from './situation.js';

export interface Candidate {
  readonly action: Action;
  /** The members that it concerns; they are held with `next` if another action goes first. */
  readonly memberIds: readonly number[];
  readonly registrationId: number;
}

export interface Step {
  readonly candidate: Candidate | null;
  readonly holds: readonly Hold[];
}

export const NOTHING: Step = { candidate: null, holds: [] };

export function hold(...holds: Hold[]): Step {
  return { candidate: null, holds };
}

export function act(
  action: Action,
  memberIds: readonly number[],
  holds: readonly Hold[] = [],
  registrationId = 0,
): Step {
  return { candidate: { action, memberIds, registrationId }, holds };
}

/** The fields of every action that tie it to the cluster for which it was planned. */
export function stamp({ view }: Situation, text: string): { term: number; configIndex: number; text: string } {
  return { term: view.term, configIndex: view.configIndex, text };
}

/**
 * Combines steps: all holds, and the first action. The members of the later actions are held, since only one action
 * goes at a time.
 */
export function firstOf(steps: readonly Step[]): Step {
  const holds = steps.flatMap((step) => step.holds);
  let first: Candidate | null = null;
  for (const { candidate } of steps) {
    if (first === null) first = candidate;
    else if (candidate !== null) holds.push(...holdBack(candidate));
  }
  return { candidate: first, holds };
}

function holdBack({ action, memberIds, registrationId }: Candidate): Hold[] {
  const text = `${action.text}; another change goes first`;
  if (registrationId !== 0) return [{ memberId: 0, registrationId, reason: 'next', text, untilMs: null }];
  return memberIds.map((id) => holdMember({ id }, 'next', text));
}
