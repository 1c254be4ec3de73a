/**
 * A member is on probation from its start until its state has been compared with the others. A rollout waits for that, so
 * that faulty code reaches no second voter. Pure: the caller passes the time.
 */

import type { Comparison } from '../state/comparison.js';

/** Stages only follow in this order. */
type Stage =
  /** The member is catching up, and takes part in no round. */
  | { readonly name: 'joining' }
  /** The code applies commands. The first round from `untilMs` on counts. */
  | { readonly name: 'running'; readonly untilMs: number }
  /** Rounds count since `firstIndex`, and none has this member's report yet. */
  | { readonly name: 'counting'; readonly firstIndex: number }
  /** One of those rounds has the report, and may still lack those of other members. */
  | { readonly name: 'reported'; readonly firstIndex: number }
  /** A second round has a report too. It has ended the first, even if a member is down. */
  | { readonly name: 'passed' };

export class Probation {
  #stage: Stage = { name: 'joining' };

  /** Whether the present round counts. */
  get isCounting(): boolean {
    return this.#stage.name === 'counting' || this.#stage.name === 'reported';
  }

  onJoined(untilMs: number): void {
    this.#stage = { name: 'running', untilMs };
  }

  onRound(index: number, nowMs: number): void {
    if (this.#stage.name === 'running' && nowMs >= this.#stage.untilMs)
      this.#stage = { name: 'counting', firstIndex: index };
  }

  /** This member's report was applied in a round that counts. */
  onReported(): void {
    if (this.#stage.name === 'counting') this.#stage = { ...this.#stage, name: 'reported' };
    else if (this.#stage.name === 'reported') this.#stage = { name: 'passed' };
  }

  /** `memberIds` are those that are expected to report. */
  isOver(comparison: Comparison, id: number, memberIds: readonly number[]): boolean {
    const stage = this.#stage;
    return stage.name === 'reported'
      ? comparison.hasResultFor(id, stage.firstIndex, memberIds)
      : stage.name === 'passed';
  }

  /** Whether a round should begin now. `isPauseOver` says whether the usual pause after the last one has passed. */
  needsRound(nowMs: number, isPauseOver: boolean): boolean {
    return this.#stage.name === 'running' ? nowMs >= this.#stage.untilMs : this.isCounting && isPauseOver;
  }
}
