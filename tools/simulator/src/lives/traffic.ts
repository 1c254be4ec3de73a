/**
 * Decides when clients ask, and whom. No request waits for an earlier one. Requests cost much of the time of a life, so
 * there are few, except in a rush and at the members that are most likely to give an old answer.
 */

import type { ClientOutcome } from '../clients/request.js';
import { keyName, type Step, Workload } from '../clients/workload.js';
import { Writes } from '../guarantees/writes.js';
import { DirectClient } from '../machines/direct-client.js';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import { Random } from '../random.js';
import type { Caller } from './caller.js';
import type { Referee } from './referee.js';
import { Renewals } from './renewals.js';
import type { LifeSetup } from './setup.js';

/** Of one client. */
const MEAN_PAUSE_MS = 500;
const DEADLINES_MS = [300, 1_000, 3_000, 5_000, 30_000];
const READ: Step = { kind: 'read', key: keyName(0), end: '' };
/** The share of writes that are followed at once by a read at any member. */
const READ_BACK = 0.15;
/** The share of a rush that goes to its machine. */
const AIMED = 0.8;
const LASTING_WRITE_EVERY_MS = 10_000;

export class Traffic {
  readonly writes: Writes;
  private readonly random: Random;
  private readonly workload: Workload;
  private readonly renewals: Renewals;
  private stopped = false;

  constructor(
    private readonly fleet: Fleet,
    private readonly caller: Caller,
    private readonly referee: Referee,
    private readonly setup: LifeSetup,
  ) {
    const { history, linearizable, moments, operations } = referee;
    this.writes = new Writes(fleet, new DirectClient(fleet));
    this.renewals = new Renewals(fleet, referee);
    this.random = Random.of(setup.seed, 'traffic');
    this.workload = new Workload(this.random, {
      keys: setup.keys,
      newOp: () => operations.newOp(),
      get known() {
        return linearizable.told;
      },
      seenModRevision: (key) => history.reference.at(key, linearizable.told)?.revision ?? 0,
    });
    moments.on('elected', (id) => fleet.clock.after(0, () => this.greet(fleet.member(id))));
  }

  start(): void {
    this.fleet.clock.after(this.random.between(0, (2 * MEAN_PAUSE_MS) / this.setup.clients), () => {
      this.send(this.anyMember(), this.workload.next());
      if (!this.stopped) this.start();
    });
  }

  /** The workload deletes its keys, so `writes-readable` needs others. They go through the caller, for the reference. */
  async writeLastingKeys(): Promise<void> {
    const { caller, fleet, workload, writes } = this;
    while (!this.stopped) {
      const machine = this.anyMember();
      if (machine !== null) {
        const key = writes.newKey();
        void writes.verifyAt(machine);
        const outcome = await caller.ask(machine, workload.put(key, false), this.random.pick(DEADLINES_MS));
        if (outcome.kind === 'done') writes.record(key, outcome.revision);
      }
      await fleet.pause(LASTING_WRITE_EVERY_MS);
    }
  }

  stop(): void {
    this.stopped = true;
  }

  /** So many more requests within `ms`, most of them to this machine. */
  rush(machine: Machine | null, requests: number, ms: number): void {
    const { random } = this;
    for (let left = requests; left > 0; left--) {
      const send = (): void => this.send(random.chance(AIMED) ? machine : this.anyMember(), this.workload.next());
      this.fleet.clock.after(random.between(0, ms), send);
    }
  }

  put(machine: Machine, timeoutMs: number): Promise<ClientOutcome> {
    return this.caller.ask(machine, this.workload.put(keyName(0), false), timeoutMs);
  }

  takeLease(ttl: number, renewsAfterMs: number | null): void {
    const { clock, leader } = this.fleet;
    const op = this.referee.operations.newOp();
    this.send(leader, { kind: 'write', operation: { kind: 'grant', op, lease: op, ttl } });
    if (renewsAfterMs !== null) clock.after(renewsAfterMs, () => this.send(leader, { kind: 'renew', lease: op }));
  }

  /** A new leader may not know yet what is committed, and the former one may not know of this write. */
  private greet(leader: Machine | null): void {
    if (leader !== null) this.renewals.connect(leader);
    this.send(leader, READ);
    this.send(leader, this.workload.put(keyName(0)));
  }

  private send(machine: Machine | null, step: Step): void {
    if (machine === null || this.stopped) return;
    if (step.kind === 'renew') {
      this.renewals.renew(machine, step.lease);
      return;
    }
    void this.caller.ask(machine, step, this.random.pick(DEADLINES_MS)).then((outcome) => {
      if (outcome.kind === 'done' && outcome.changed) this.readBack();
    });
  }

  /** A leader that does not know of its successor must neither read nor renew. */
  private readBack(): void {
    const { leader, machines } = this.fleet;
    for (const former of machines.filter((machine) => machine !== leader && machine.peer?.node.isLeader)) {
      this.send(former, READ);
      // A paused one would pass most of them on to its successor when it wakes up, and so hide what it did with the first.
      if (!former.serves) continue;
      for (const lease of this.referee.history.reference.leases.keys()) this.send(former, { kind: 'renew', lease });
    }
    if (this.random.chance(READ_BACK)) this.send(this.anyMember(), READ);
  }

  private anyMember(): Machine | null {
    const members = this.fleet.machines.filter(({ peer }) => peer !== null);
    return members.length === 0 ? null : this.random.pick(members);
  }
}
