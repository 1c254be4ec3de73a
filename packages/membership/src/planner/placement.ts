/**
 * Whether a vote is better placed on another machine. Sets of voters are ordered by the number of undersized voters, then
 * by the pairs that may share a zone, then by their ordinals. Every move descends in that order, so moves end.
 */
import { isUndersized, isWeakest } from '../fitness/shortfall.js';
import { verdictOf } from '../fitness/verdict.js';
import { toleranceOf } from '../rules/quorum.js';
import type { MemberView } from '../view/cluster-view.js';
import { ordinalRank } from '../view/replicas.js';
import type { StandbyView } from '../view/standby-view.js';
import type { Situation } from './situation.js';

export type Machine = MemberView | StandbyView;

/** The place of one voter among the others. */
export class Placement {
  readonly voter: MemberView;
  readonly isUndersized: boolean;
  readonly #situation: Situation;
  readonly #others: readonly MemberView[];
  readonly #ownSharing: number;

  constructor(situation: Situation, voter: MemberView) {
    this.voter = voter;
    this.isUndersized = isUndersized(situation.view, voter, situation.voters);
    this.#situation = situation;
    this.#others = situation.voters.filter((other) => other !== voter);
    this.#ownSharing = this.sharingWith(voter);
  }

  /** How many of the other voters may be in this machine's zone. A machine without a zone may be in any. */
  sharingWith({ zone }: Machine): number {
    if (this.#situation.policy.spreadBy === 'none') return 0;
    return this.#others.reduce(
      (sum, other) => sum + Number(zone === '' || other.zone === '' || other.zone === zone),
      0,
    );
  }

  /** What the vote would gain, in words; undefined if nothing. This is cheap enough to ask of every standby. */
  gainOn(machine: Machine): string | undefined {
    if (this.isUndersized) return 'a machine with more capacity';
    const { view, voters } = this.#situation;
    const sharing = this.sharingWith(machine);
    if (sharing !== this.#ownSharing) {
      // Otherwise the cluster would depend on one more zone, as with two voters in each of two.
      const survivesLoss = sharing < toleranceOf(voters.length);
      return sharing < this.#ownSharing && survivesLoss ? 'a zone with fewer voters' : undefined;
    }
    if (view.replicas == null || this.voter.ordinal == null) return undefined;
    // The ordinal of a learner may be unknown until it has started.
    const isUnknown = 'started' in machine && !machine.started && machine.ordinal == null;
    return isUnknown || ordinalRank(machine) < this.voter.ordinal ? 'a lower ordinal' : undefined;
  }

  /** Compares the machine with the voters that stay: beside a small voter, an equally small machine seems large enough. */
  fits(machine: Machine): boolean {
    const { view, voters } = this.#situation;
    const { inspection } = machine;
    // No machine is activated or promoted while its inspection is awaited, which it is until it has started.
    if (inspection === null || ('started' in machine && !machine.started)) return true;
    if (verdictOf({ ...view, members: this.#others }, machine).state === 'unfit') return false;
    if (isWeakest(view, machine, this.#others)) return false;
    const count = (set: readonly Machine[]): number => set.filter((one) => isUndersized(view, one, set)).length;
    const change = count([...this.#others, machine]) - count(voters);
    return this.isUndersized ? change < 0 && inspection?.profile != null : change <= 0;
  }
}
