/** Machines that each run a replica of `@understudy/cluster`. They use nothing of it but the public calls. */
import type { DetailedStatus, LeaderWork, ReplicaOptions, Role, RunningReplica } from '@understudy/cluster';
import { startReplicaOn } from '@understudy/cluster/internal/machine';
import { BaseFleet } from '../machines/base-fleet.js';
import { BaseMachine, RESTART_MS } from '../machines/base-machine.js';
import { environmentOf } from '../machines/virtual-environment.js';
import type { VirtualProcess } from '../machines/virtual-process.js';

export type AnyReplica = Omit<RunningReplica, 'propose' | 'read' | 'watch' | 'whileLeader'> & {
  whileLeader(work: LeaderWork): Promise<void>;
};

/** The code that is installed on a machine. */
export interface App {
  readonly options: Omit<ReplicaOptions, 'url' | 'peers'>;
  readonly lead: LeaderWork;
  /** Set if the cluster should refuse this code. It gets the error, and the process exits. */
  readonly onRefusal?: (error: Error) => void;
}

export class ReplicaFleet extends BaseFleet<ReplicaMachine> {
  private added = 0;

  /** One of those that take themselves for the leader. */
  get leader(): ReplicaMachine | undefined {
    return this.machines.find(({ status }) => status?.isLeader);
  }

  withRole(...roles: readonly Role[]): ReplicaMachine[] {
    return this.machines.filter(({ status }) => roles.some((role) => role === status?.role));
  }

  add(appOf: (name: string) => App): void {
    const name = `m${++this.added}`;
    const machine = new ReplicaMachine(this, name, appOf(name));
    this.machines.push(machine);
    machine.start();
  }

  /** Ends the machine for good. */
  retire(machine: ReplicaMachine, { power = true } = {}): void {
    machine.kill({ power });
    if (!machine.isRetired) this.machines.splice(this.machines.indexOf(machine), 1);
  }

  describe(): string {
    return this.machines.map(({ name, status }) => `${name} ${JSON.stringify(status)}`).join('; ');
  }
}

export class ReplicaMachine extends BaseMachine<AnyReplica> {
  /** It was asked to leave, so its replica may end by itself. */
  isLeaving = false;
  starts = 0;

  constructor(
    protected override readonly fleet: ReplicaFleet,
    name: string,
    /** A change takes effect at the next start. */
    public app: App,
  ) {
    super(fleet, name);
  }

  get hostName(): string {
    return this.name;
  }

  get url(): string {
    return `http://${this.hostName}:2380`;
  }

  get isRetired(): boolean {
    return !this.fleet.machines.includes(this);
  }

  /** Undefined unless its replica has started. */
  get status(): DetailedStatus | undefined {
    return this.inspect(() => this.program?.status());
  }

  override start(): void {
    if (!this.isRetired) super.start();
  }

  call<T>(work: (replica: AnyReplica) => Promise<T>): Promise<T> {
    return this.request(() => this.program && work(this.program));
  }

  protected launch(process: VirtualProcess): void {
    const { clock, machines, net } = this.fleet;
    const environment = environmentOf(process, { clock, net, drive: this.drive, files: this.files });
    const { options, lead, onRefusal } = this.app;
    this.starts++;
    this.happens(async () => {
      try {
        const peers = machines.map(({ url }) => url);
        this.program = await startReplicaOn(environment, { ...options, url: this.url, peers });
        await Promise.all([this.program.ended, this.program.whileLeader(lead)]);
        this.happens(() => this.ended());
      } catch (error) {
        if (this.drive.failedWrite) this.happens(() => this.crash(RESTART_MS));
        else if (onRefusal === undefined) this.fleet.failed(this, error);
        else {
          onRefusal(error as Error);
          this.happens(() => this.kill());
        }
      }
    });
  }

  private ended(): void {
    if (this.stopping) this.stopped();
    else if (this.isLeaving) this.fleet.retire(this);
    else this.fleet.failed(this, new Error('the replica has ended, although nobody has asked for that'));
  }
}
