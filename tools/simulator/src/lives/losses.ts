/** A server finds entries or a part of its state missing only if its files were damaged. */
import type { SnapshotMeta } from '@understudy/raft-core';
import type { Check, LoadedFacts } from '../checks/check.js';
import type { Ledger } from '../checks/ledger.js';
import type { Observed } from '../checks/observed.js';
import { Violation } from '../violation.js';

export class Losses implements Check {
  readonly name = 'no-loss-without-damage';
  /** Members whose log was damaged, until it opens intact or has recovered. */
  readonly logs = new Set<number>();
  /** Members whose state was damaged, until it is durable up to the index here, which it had reached before. */
  private readonly states = new Map<number, number>();
  /** When the disks of members were wiped. A later process with such an id is not that member. */
  readonly wipedAtMs = new Map<number, number>();
  /** Of these, the members that the cluster still has. */
  readonly absent = new Set<number>();

  constructor(private readonly ledger: Ledger) {}

  stateDamaged(id: number): void {
    this.states.set(id, this.ledger.member(id).stateIndex);
  }

  has(id: number): boolean {
    return this.logs.has(id) || this.states.has(id);
  }

  onLoaded({ id, state }: Observed, { recovering }: LoadedFacts): void {
    if (recovering === null) this.logs.delete(id);
    else if (!this.logs.has(id)) throw new Violation(this.name, `member ${id} has lost entries: ${recovering.reason}`);
    const { stateIndex } = this.ledger.member(id);
    if (state === null || state.durable.index >= stateIndex || this.states.has(id)) return;
    throw new Violation(this.name, `member ${id} opens its state at ${state.durable.index}; ${stateIndex} was durable`);
  }

  onRecovered({ id }: Observed): void {
    this.logs.delete(id);
  }

  onStateDurable({ id }: Observed, { index }: SnapshotMeta): void {
    if (index >= (this.states.get(id) ?? 0)) this.states.delete(id);
  }
}
