/** The clients of a slowness run: a writer, lease holders, and a reader that checks the invariant `reads-succeed`. */
import { Writes } from '../guarantees/writes.js';
import { DirectClient } from '../machines/direct-client.js';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import { Random } from '../random.js';
import { Violation } from '../violation.js';
import { LeaseHolder } from './lease-holder.js';
import type { SlownessSetup } from './plan.js';

/** The default of etcdctl. */
const TIMEOUT_MS = 5_000;
const READ_EVERY_MS = 1_000;
const FEW_LEASES = 5;

export class Clients {
  readonly client: DirectClient;
  readonly writes: Writes;
  reads = 0;
  /** The machines whose reads may fail. */
  private excused: readonly Machine[] = [];
  private readonly holders: LeaseHolder[] = [];
  private readonly random: Random;

  constructor(
    private readonly fleet: Fleet,
    private readonly setup: SlownessSetup,
    private voters: readonly Machine[],
  ) {
    this.client = new DirectClient(fleet, TIMEOUT_MS);
    this.writes = new Writes(fleet, this.client);
    this.random = Random.of(setup.seed, 'traffic');
  }

  get renewals(): number {
    return this.holders.reduce((sum, { renewals }) => sum + renewals, 0);
  }

  async start(): Promise<void> {
    for (const [at, voter] of this.voters.entries()) {
      const holder = new LeaseHolder(this.fleet, voter);
      this.holders.push(holder);
      await holder.start(this.client, at === 0 ? this.setup.leases : FEW_LEASES);
    }
    this.repeat(this.setup.putEveryMs, (machine) => this.writes.put(machine));
    this.repeat(READ_EVERY_MS, (machine) => this.read(machine));
  }

  /** Each voter gets one lease holder, and the first gets the largest. */
  connect(voters: readonly Machine[]): void {
    this.voters = voters;
    for (const [at, holder] of this.holders.entries()) holder.machine = voters[at] as Machine;
  }

  /** Says what may be late from now on. Wrong answers and expired leases are never excused. */
  excuse(readsAt: readonly Machine[], renewals: boolean): void {
    this.excused = readsAt;
    for (const holder of this.holders) holder.isPatient = renewals;
  }

  private repeat(everyMs: number, send: (machine: Machine) => Promise<unknown>): void {
    void send(this.random.pick(this.voters));
    this.fleet.clock.after(this.random.between(0.5, 1.5) * everyMs, () => this.repeat(everyMs, send));
  }

  private async read(machine: Machine): Promise<void> {
    const { clock } = this.fleet;
    const sentAtMs = clock.now;
    const wasExcused = this.excused.includes(machine);
    if (await this.writes.verifyAt(machine)) this.reads++;
    else if (!wasExcused && !this.excused.includes(machine)) {
      const text = `a linearizable read at ${machine.name} fails after ${Math.round(clock.now - sentAtMs)} ms`;
      this.fleet.violated(new Violation('reads-succeed', text));
    }
  }
}
