/** The machines of a replicas run, and the calls that its clients and its operator make. */
import { type CallOptions, ClusterError, type RunningReplica } from '@understudy/cluster';
import type { App, ReplicaMachine } from './fleet.js';
import { CommandList, History } from './history.js';
import type { ReplicasPlan } from './plan.js';
import { ReplicaSite } from './replica-site.js';

export class Site extends ReplicaSite<ReplicasPlan, RunningReplica<CommandList>> {
  readonly history = new History((violation) => this.fleet.violated(violation));
  wantedVoters = this.setup.voters;
  spareLearners = this.setup.spareLearners;
  /** The version of the app that machines get from now on. */
  version = this.setup.version;
  /** The clients in the background send nothing any more. */
  isIdle = false;
  private proposed = 0;

  addMachine(): void {
    this.fleet.add((name) => this.appOf(name));
  }

  appOf(name: string): App {
    const { version, spareLearners } = this;
    const options = {
      ...this.optionsOf(name, spareLearners),
      version,
      state: () => new CommandList(this.history, version),
    };
    const lead: App['lead'] = ({ term }) => {
      this.history.beganToLead(name, term);
      this.count('terms led');
    };
    return { options, lead };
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

  private newCommand({ name }: ReplicaMachine): string {
    return `command ${++this.proposed} of ${name}`;
  }

  private countAnswer(calls: string, role: string | null | undefined): void {
    this.answered++;
    if (role) this.count(`${calls} at a ${role}`);
  }
}
