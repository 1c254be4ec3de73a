/** The invariants of one life, with the ledger and the history that they read. The runs of clusters have the same. */
import type { Check } from '../checks/check.js';
import { Checks } from '../checks/checks.js';
import { History } from '../checks/history.js';
import { LeaseKept } from '../checks/lease-kept.js';
import { Ledger } from '../checks/ledger.js';
import { Linearizable } from '../checks/linearizable.js';
import { memberChecks } from '../checks/member-checks.js';
import { WatchOrder } from '../checks/watch-order.js';
import { Violation } from '../violation.js';
import type { VirtualClock } from '../virtual-clock.js';
import { Losses } from './losses.js';
import { Moments } from './moments.js';
import { Operations } from './operations.js';

/** Keeps the first violation and throws none: in a server it would reject a promise that nothing waits for. */
class QuietChecks extends Checks {
  override guard(work: () => void): void {
    if (this.violation !== null) return;
    try {
      work();
    } catch (error) {
      // A check that reads a state gets the errors of that state.
      this.violation = error instanceof Violation ? error : new Violation('member-runs', `${(error as Error).stack}`);
    }
  }
}

export class Referee {
  private readonly ledger = new Ledger();
  readonly history = new History();
  readonly operations = new Operations();
  readonly linearizable = new Linearizable(this.history);
  readonly watchOrder = new WatchOrder(this.history);
  readonly losses = new Losses(this.ledger);
  readonly moments = new Moments(this.ledger);
  readonly leaseKept: LeaseKept;
  readonly checks: Checks;
  /** How often things happened, for the summary. */
  readonly counted = new Map<string, number>();

  constructor(private readonly clock: VirtualClock) {
    const { history, ledger } = this;
    this.leaseKept = new LeaseKept(history, () => clock.now);
    const all: Check[] = [...memberChecks(ledger, history), this.linearizable, this.losses, this.moments];
    this.checks = new QuietChecks(ledger, all);
  }

  fail(invariant: string, text: string): void {
    this.checks.violation ??= new Violation(invariant, `${text}, at ${Math.round(this.clock.now)} ms`);
  }

  count(what: string): void {
    this.counted.set(what, (this.counted.get(what) ?? 0) + 1);
  }
}
