/** The machines of a replicas run, and the calls that its clients and its operator make. */
import { type CallOptions, ClusterError, type ReplicaLogger } from '@understudy/cluster';
import { Mishaps } from '../lives/mishaps.js';
import { HungUp } from '../machines/base-machine.js';
import { expectWithin, type WhyNot } from '../machines/poll.js';
import { FleetSite, type Totals } from '../runs/site.js';
import { Violation } from '../violation.js';
import { type App, type ListReplica, ReplicaFleet, type ReplicaMachine } from './fleet.js';
import { CommandList, History } from './history.js';
import type { ReplicasPlan } from './plan.js';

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

export class Site extends FleetSite<ReplicasPlan, ReplicaFleet> {
  readonly history = new History((violation) => this.fleet.violated(violation));
  readonly mishaps = new Mishaps(this.fleet);
  wantedVoters = this.setup.voters;
  spareLearners = this.setup.spareLearners;
  /** The version of the app that machines get from now on. */
  version = this.setup.version;
  /** The clients in the background send nothing any more. */
  isIdle = false;
  private proposed = 0;
  private answered = 0;

  constructor(plan: ReplicasPlan) {
    super(plan, new ReplicaFleet(plan.setup.seed));
  }

  get totals(): Totals {
    return { operations: this.answered, asked: this.answered };
  }

  addMachine(): void {
    this.fleet.add((name) => this.appOf(name));
  }

  appOf(name: string): App {
    const { version, spareLearners } = this;
    const options = {
      name,
      version,
      directory: '/data',
      secret: 'the secret of the simulation',
      state: () => new CommandList(this.history, version),
      policy: { ...POLICY, activeSize: this.setup.voters, spareLearners },
      // Fewer heartbeats make a run cheaper.
      heartbeatIntervalMs: 200,
      electionTimeoutMs: 1_000,
      snapshotEntries: this.setup.snapshotEntries,
      logger: this.loggerOf(name),
    };
    const lead: App['lead'] = ({ term }) => {
      this.history.beganToLead(name, term);
      this.count('terms led');
    };
    return { options, lead };
  }

  /** Resolves with the answer, or with the error. An error that the library does not document fails the run. */
  call<T>(machine: ReplicaMachine, work: (replica: ListReplica) => Promise<T>): Promise<T | Error> {
    return machine.call(work).catch((error: Error) => {
      if (!(error instanceof ClusterError || error instanceof HungUp)) this.fleet.failed(machine, error);
      return error;
    });
  }

  /** Like `call`, and advances the time. A call to a machine that loses power is never answered. */
  ask<T>(machine: ReplicaMachine, work: (replica: ListReplica) => Promise<T>): Promise<T | Error> {
    const givenUp = this.fleet.pause(ANSWER_WITHIN_MS).then(() => new HungUp(machine.name));
    return this.fleet.done(Promise.race([this.call(machine, work), givenUp]));
  }

  /** Resolves with whether a new command was acknowledged. `options` is called in the machine's process. */
  async propose(machine: ReplicaMachine, options?: () => CallOptions): Promise<boolean> {
    const command = this.newCommand(machine);
    const role = machine.status?.role;
    const answer = await this.call(machine, (replica) => replica.propose(Buffer.from(command), options?.()));
    if (answer instanceof ClusterError) {
      this.count(`commands: ${answer.outcome}`);
      if (answer.outcome === 'not-applied') this.history.reportedNotApplied(command, answer.message);
    }
    if (answer instanceof Error) return false;
    this.history.acknowledged(command, answer);
    this.countAnswer('commands', role);
    return true;
  }

  /** Sends a new command with an id, and repeats it at `other` unless it was refused. */
  async proposeTwice(machine: ReplicaMachine, other: ReplicaMachine, options: CallOptions): Promise<void> {
    const id = this.newCommand(machine);
    const first = await this.call(machine, (replica) => replica.propose(Buffer.from(id), { ...options, id }));
    if (first instanceof ClusterError && first.outcome === 'not-applied')
      return this.history.reportedNotApplied(id, first.message);
    if (typeof first === 'number') this.history.acknowledged(id, first);
    const second = await this.call(other, (replica) => replica.propose(Buffer.from(id), { id }));
    if (second instanceof Error) return;
    this.history.acknowledged(id, second);
    this.count(`ids repeated after ${first instanceof Error ? 'an unknown outcome' : 'a result'}`);
  }

  /** Resolves with the length of the machine's list; null if the read fails. */
  async read(machine: ReplicaMachine): Promise<number | null> {
    const { observed } = this.history;
    const role = machine.status?.role;
    const answer = await this.call(machine, (replica) => replica.read(({ commands }) => commands.length));
    if (answer instanceof Error) return null;
    this.history.read(machine.name, answer, observed);
    this.countAnswer('reads', role);
    return answer;
  }

  expect(invariant: string, whyNot: WhyNot): Promise<void> {
    return expectWithin(this.fleet, invariant, WITHIN_MS, whyNot);
  }

  private newCommand({ name }: ReplicaMachine): string {
    return `command ${++this.proposed} of ${name}`;
  }

  private countAnswer(calls: string, role: string | null | undefined): void {
    this.answered++;
    if (role) this.count(`${calls} at a ${role}`);
  }

  private loggerOf(name: string): ReplicaLogger {
    const tell = (fields: object, text: string): void => {
      this.tell(`${name}: ${text} ${JSON.stringify(fields)}`);
      if ('code' in fields && fields.code === 'states-differ')
        this.fleet.violated(new Violation('no-false-difference', `${name}: ${text}`));
    };
    return { debug() {}, info: tell, warn: tell, error: tell };
  }
}
