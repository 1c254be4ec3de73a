/** What all runs of replicas share: the options of their machines, and calls that may get no answer. */
import { ClusterError, type ReplicaLogger } from '@understudy/cluster';
import { Mishaps } from '../lives/mishaps.js';
import { HungUp } from '../machines/base-machine.js';
import { expectWithin, type WhyNot } from '../machines/poll.js';
import type { AnyPlan } from '../runs/simulator.js';
import { FleetSite, type Totals } from '../runs/site.js';
import { Violation } from '../violation.js';
import { type AnyReplica, type App, ReplicaFleet, type ReplicaMachine } from './fleet.js';
import type { ReplicasSetup } from './plan.js';

/** A run has far more failures than the default budget of removals is meant for. */
const POLICY = {
  failoverAfterMs: 4_000,
  stabilizationTimeMs: 1_000,
  removeDelayMs: 20_000,
  learnerStallMs: 20_000,
  maxAutoRemovals: 9,
  removalWindowMs: 10_000,
};
/** A machine that has failed repeatedly is not promoted for a minute. */
const WITHIN_MS = 180_000;
/** Longer than the default timeout of a call. */
const ANSWER_WITHIN_MS = 10_000;

type BasePlan = AnyPlan & { readonly setup: ReplicasSetup };

export class ReplicaSite<Plan extends BasePlan = BasePlan, Replica extends AnyReplica = AnyReplica> extends FleetSite<
  Plan,
  ReplicaFleet
> {
  readonly mishaps = new Mishaps(this.fleet);
  /** Set while a release with a slip runs. */
  allowsDifference = false;
  protected answered = 0;

  constructor(plan: Plan) {
    super(plan, new ReplicaFleet(plan.setup.seed));
  }

  get totals(): Totals {
    return { operations: this.answered, asked: this.answered };
  }

  /** Resolves with the answer, or with the error. An error that the library does not document fails the run. */
  call<T>(machine: ReplicaMachine, work: (replica: Replica) => Promise<T>): Promise<T | Error> {
    return machine
      .call((replica) => work(replica as Replica))
      .catch((error: Error) => {
        if (!(error instanceof ClusterError || error instanceof HungUp)) this.fleet.failed(machine, error);
        return error;
      });
  }

  /** Like `call`, and advances the time. A call to a machine that loses power is never answered. */
  ask<T>(machine: ReplicaMachine, work: (replica: Replica) => Promise<T>): Promise<T | Error> {
    const givenUp = this.fleet.pause(ANSWER_WITHIN_MS).then(() => new HungUp(machine.name));
    return this.fleet.done(Promise.race([this.call(machine, work), givenUp]));
  }

  expect(invariant: string, whyNot: WhyNot): Promise<void> {
    return expectWithin(this.fleet, invariant, WITHIN_MS, whyNot);
  }

  protected optionsOf(name: string, spareLearners: boolean): Omit<App['options'], 'state'> {
    return {
      name,
      directory: '/data',
      secret: 'the secret of the simulation',
      policy: { ...POLICY, activeSize: this.setup.voters, spareLearners },
      // Fewer heartbeats make a run cheaper.
      heartbeatIntervalMs: 200,
      electionTimeoutMs: 1_000,
      snapshotEntries: this.setup.snapshotEntries,
      logger: this.loggerOf(name),
    };
  }

  private loggerOf(name: string): ReplicaLogger {
    const tell = (fields: object, text: string): void => {
      this.tell(`${name}: ${text} ${JSON.stringify(fields)}`);
      if ('code' in fields && fields.code === 'states-differ' && !this.allowsDifference)
        this.fleet.violated(new Violation('no-false-difference', `${name}: ${text}`));
    };
    return { debug() {}, info: tell, warn: tell, error: tell };
  }
}
