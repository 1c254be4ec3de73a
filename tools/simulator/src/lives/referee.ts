/** The invariants of one life, with the ledger and the history that they read. The runs of clusters have the same. */
import type { Check } from '../checks/check.js';
import { Checks } from '../checks/checks.js';
import { History } from '../checks/history.js';
import { LeaseKept } from '../checks/lease-kept.js';
import { Ledger } from '../checks/ledger.js';
import { Linearizable } from '../checks/linearizable.js';
import { memberChecks } from '../checks/member-checks.js';
import type { Origin } from '../checks/origin.js';
import { WatchOrder } from '../checks/watch-order.js';
import type { Fleet } from '../machines/fleet.js';
import { Violation } from '../violation.js';
import { LeaseEnds } from './lease-ends.js';
import { Losses } from './losses.js';
import { Moments } from './moments.js';
import { Operations } from './operations.js';
import { VersionGate } from './version-gate.js';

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
  readonly ledger: Ledger;
  readonly history: History;
  readonly operations = new Operations();
  readonly linearizable: Linearizable;
  readonly watchOrder: WatchOrder;
  readonly losses: Losses;
  readonly moments: Moments;
  readonly versionGate: VersionGate;
  readonly leaseKept: LeaseKept;
  readonly leaseEnds: LeaseEnds;
  readonly checks: Checks;
  /** How often things happened, for the summary. */
  readonly counted = new Map<string, number>();

  constructor(
    private readonly fleet: Fleet,
    origin: Origin,
  ) {
    const [ledger, history] = [new Ledger(origin), new History(origin)];
    this.ledger = ledger;
    this.history = history;
    this.linearizable = new Linearizable(history);
    this.watchOrder = new WatchOrder(history);
    this.losses = new Losses(ledger);
    this.moments = new Moments(ledger);
    this.versionGate = new VersionGate(fleet);
    this.leaseKept = new LeaseKept(history, () => fleet.clock.now);
    this.leaseEnds = new LeaseEnds(history);
    const all: Check[] = [...memberChecks(ledger, history), this.linearizable, this.losses, this.moments];
    this.checks = new QuietChecks(ledger, all);
  }

  fail(invariant: string, text: string): void {
    this.checks.violation ??= new Violation(invariant, `${text}, at ${Math.round(this.fleet.clock.now)} ms`);
  }

  count(what: string): void {
    this.counted.set(what, (this.counted.get(what) ?? 0) + 1);
  }
}
