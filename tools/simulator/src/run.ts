/**
 * One run: a cluster from a setup and a schedule of faults while clients work. Then all faults end, and the cluster
 * must elect a leader, converge and serve. The same setup and faults give the same run, to the last bit of its hash.
 */

import { Client } from './clients/client.js';
import { Watching } from './clients/watching.js';
import type { Fault } from './faults/fault.js';
import { Injector } from './faults/injector.js';
import { scheduleOf } from './faults/schedule.js';
import { withForbiddenGlobals } from './forbidden-globals.js';
import { Operator } from './operator.js';
import type { Process } from './process.js';
import type { Simulator, Trace } from './runs/simulator.js';
import { type Setup, setupOf } from './setup.js';
import { type Broken, Violation } from './violation.js';
import { World } from './world.js';

/** Everything that a run depends on. */
export interface Plan {
  readonly setup: Setup;
  readonly faults: readonly Fault[];
}

export interface RunResult {
  readonly seed: number;
  readonly violation: Broken | null;
  readonly hash: number;
  readonly simulatedMs: number;
  readonly events: number;
  /** Client requests that were answered and checked. */
  readonly operations: number;
  /** How often an invariant was checked. */
  readonly asked: number;
  readonly faults: ReadonlyMap<string, number>;
  readonly counted: ReadonlyMap<string, number>;
}

const LIVENESS_MS = 40_000;
const LOOK_MS = 100;
/** A hundred times the events of the longest phase; more of them mean an endless loop. */
const MAX_EVENTS_A_PHASE = 5_000_000;

export const simulator: Simulator<Plan> = { planOf, run };

export function planOf(seed: number): Plan {
  const setup = setupOf(seed);
  return { setup, faults: scheduleOf(setup) };
}

export function run(plan: Plan, trace: Trace | null = null): RunResult {
  return runWith(plan, trace, () => {});
}

/** `prepare` may plan more than the faults, before time begins. */
export function runWith(plan: Plan, trace: Trace | null, prepare: (world: World) => void): RunResult {
  return withForbiddenGlobals(() => new Run(plan, trace).go(prepare));
}

class Run {
  private readonly world: World;
  private readonly operator: Operator;
  private readonly injector: Injector;
  private readonly clients: Client[] = [];
  private readonly watching: Watching[] = [];

  constructor(
    private readonly plan: Plan,
    trace: Trace | null,
  ) {
    this.world = new World(plan.setup, trace);
    this.operator = new Operator(this.world);
    this.injector = new Injector(this.world, this.operator);
  }

  go(prepare: (world: World) => void): RunResult {
    const { world } = this;
    const { setup } = this.plan;
    try {
      world.bootstrap();
      for (let number = 0; number < setup.clients; number++) this.clients.push(new Client(world, number));
      for (let number = 0; number < setup.watchers; number++) this.watching.push(new Watching(world, number));
      for (const actor of [...this.clients, ...this.watching, this.operator]) actor.start();
      this.injector.plan(this.plan.faults);
      prepare(world);
      this.runUntil(setup.safetyMs);
      this.injector.heal();
      world.trace(() => 'everything heals');
      this.converge();
    } catch (error) {
      // An exception of the code under test would end its process.
      world.checks.violation ??=
        error instanceof Violation ? error : new Violation('member-runs', `a member throws: ${(error as Error).stack}`);
    }
    return this.result();
  }

  private runUntil(untilMs: number): void {
    const { checks, clock } = this.world;
    const limit = clock.events + MAX_EVENTS_A_PHASE;
    while (clock.step(untilMs)) {
      if (checks.violation !== null) throw checks.violation;
      if (clock.events > limit)
        checks.fail('liveness', `time stands still: ${MAX_EVENTS_A_PHASE} events up to ${clock.now} ms`);
    }
  }

  /** The liveness phase. Dissertation, section 3.9: its only condition is that the faults have ended. */
  private converge(): void {
    const { clock } = this.world;
    const until = clock.now + LIVENESS_MS;
    this.await(until, 'no leader was elected', () => this.world.leader() !== null);
    this.await(until, 'the configuration did not become what was wanted', () => this.settled());
    for (const client of this.clients) client.stopped = true;
    this.serve(until);
    this.await(until, 'the members did not converge', () => this.converged());
    this.await(until, 'the watches did not get every change', () => this.watchesTold());
    this.judgeStates();
  }

  private await(untilMs: number, what: string, holds: () => boolean): void {
    const { checks, clock } = this.world;
    while (!holds()) {
      if (clock.now >= untilMs)
        checks.fail('liveness', `${what} within ${LIVENESS_MS} ms of healing: ${this.describe()}`);
      this.runUntil(clock.now + LOOK_MS);
    }
  }

  private settled(): boolean {
    for (const host of this.world.hosts) {
      if (!host.running && !host.broken && host.id !== 0) host.start();
      if (!this.operator.isMember(host.id) || host.broken) continue;
      if (host.process?.serves !== true || !host.disk.whole) return false;
    }
    return this.operator.satisfied;
  }

  /** Every member must answer a write and a linearizable read. */
  private serve(untilMs: number): void {
    for (const host of this.world.hosts) {
      if (!this.operator.isMember(host.id)) continue;
      let served = false;
      // A process that ends gives no answer, so its successor is asked again.
      let asked: Process | null = null;
      this.await(untilMs, `member ${host.id} did not serve`, () => {
        const { process } = host;
        // An entry from before the end of the faults may have made it a member, and the operator may have undone that.
        if (!this.operator.isMember(host.id)) return true;
        if (served || process === null || process === asked || !process.serves) return served;
        asked = process;
        const op = this.world.newOp();
        const over = (error: Error | null): void => {
          served ||= error === null;
          asked = null;
        };
        process.propose({ kind: 'put', op, key: 'k00', value: String(op), lease: 0 }, (error) => {
          if (error !== null) over(error);
          else process.core?.readBarrier(2_000, over);
        });
        return false;
      });
    }
  }

  private converged(): boolean {
    const { commit } = this.world.ledger;
    return this.members().every((process) => process.seen.applied === commit && process.seen.commit === commit);
  }

  private watchesTold(): boolean {
    return this.watching.every(({ range }) => this.world.watchOrder.missing(range) === null);
  }

  private judgeStates(): void {
    const { checks } = this.world;
    for (const process of this.members()) checks.onEnd(process);
  }

  private members() {
    return this.world.serving().filter(({ id }) => this.operator.isMember(id));
  }

  private describe(): string {
    const { conf, hosts } = this.world;
    const text = hosts.map(({ broken, id, process, wanted }) => {
      const seen = process?.serves
        ? `term ${process.seen.term} applied ${process.seen.applied}`
        : broken
          ? 'broken'
          : 'down';
      return `${id} (${wanted}) ${seen}${process?.core?.isLeader ? ' leads' : ''}`;
    });
    return `voters [${conf.confState.voters.join(' ')}]; ${text.join('; ')}`;
  }

  private result(): RunResult {
    const { checks, clock, counted, hash, network, setup } = this.world;
    const faults = new Map<string, number>(this.injector.injected);
    for (const [kind, count] of Object.entries(network.statistics)) {
      if (kind !== 'sent' && count > 0) faults.set(`frames ${kind}`, count);
    }
    for (const [what, count] of this.world.diskCounts) faults.set(`disk ${what}`, count);
    const { violation } = checks;
    return {
      seed: setup.seed,
      violation: violation === null ? null : { invariant: violation.invariant, message: violation.message },
      hash: (hash ^ clock.events) >>> 0,
      simulatedMs: clock.now,
      events: clock.events,
      operations: this.clients.reduce((sum, client) => sum + client.answered, 0),
      asked: checks.asked,
      faults,
      counted,
    };
  }
}
