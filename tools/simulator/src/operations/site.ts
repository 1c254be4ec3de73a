/** The steps that operations are made of. The operator learns about the cluster only through its public API. */

import { type LadderMember, LadderService, type MethodDescriptor } from '@understudy/protocol';
import { expectTolerance, machinesOf } from '../guarantees/tolerance.js';
import { Writes } from '../guarantees/writes.js';
import { Fleet } from '../machines/fleet.js';
import { HttpClient } from '../machines/http-client.js';
import type { Machine } from '../machines/machine.js';
import { expectWithin, type WhyNot } from '../machines/poll.js';
import { FleetSite, type Totals } from '../runs/site.js';
import { Inventory } from './inventory.js';
import type { OperationsPlan } from './plan.js';

/** Longer than a fault and `--leave-timeout` together. */
const STEP_WITHIN_MS = 60_000;

export class Site extends FleetSite<OperationsPlan> {
  readonly client: HttpClient;
  readonly inventory: Inventory;
  readonly writes: Writes;

  constructor(plan: OperationsPlan) {
    super(plan, new Fleet({ seed: plan.setup.seed, voters: plan.setup.voters }));
    this.client = new HttpClient(this.fleet);
    this.inventory = new Inventory(this.fleet, plan.setup);
    this.writes = new Writes(this.fleet, this.client);
  }

  get totals(): Totals {
    return { operations: this.writes.acknowledged.size, asked: this.counted.get('operations') ?? 0 };
  }

  /** Retries a command until it succeeds or the member is gone: an earlier attempt or a failover may have removed it. */
  changeMember<Input extends { id: number }, Output extends object>(
    method: MethodDescriptor<Input, Output>,
    fields: Partial<Input>,
  ): Promise<void> {
    return this.expect('liveness', async () => {
      if ((await this.callAny(method, fields)) !== null) return null;
      return (await this.members()).some(({ id }) => id === fields.id) ? `${method.name} fails` : null;
    });
  }

  /** In random order. */
  async voters(): Promise<Machine[]> {
    const voters = (await this.members()).filter(({ role }) => role === 'voter');
    return this.random.shuffled(machinesOf(voters, this.inventory.machines));
  }

  /** Sends SIGTERM, and waits for the exit. */
  async terminate(machine: Machine): Promise<void> {
    this.tell(`${machine.name} is stopped`);
    machine.stop();
    await this.fleet.until(`${machine.name} has stopped`, STEP_WITHIN_MS, () => !machine.running);
    // If it has crashed meanwhile, its service manager must not restart it.
    machine.kill();
  }

  /** Stops a machine that is to return with its data, so it must not leave the cluster. */
  async stop(machine: Machine): Promise<void> {
    if (this.setup.leavesOnStop) machine.kill();
    else await this.terminate(machine);
  }

  /** Restarts the machine with up-to-date flags. */
  async restart(machine: Machine): Promise<void> {
    await this.stop(machine);
    this.inventory.configure(machine);
    machine.start();
  }

  /** Starts all machines in any order, at once or with gaps. */
  async startAll(): Promise<void> {
    const maxGapMs = this.random.pick([0, 2_000, 8_000]);
    for (const machine of this.random.shuffled(this.inventory.machines)) {
      this.tell(`${machine.name} starts at ${machine.hostName}`);
      machine.start();
      await this.fleet.run(this.random.below(maxGapMs));
    }
  }

  /** Waits until the machine takes a write, and returns all acknowledged ones. */
  expectService(machine: Machine, writes = this.writes): Promise<void> {
    return this.expect('liveness', async () => {
      const serves = (await this.fleet.done(writes.put(machine))) && (await this.fleet.done(writes.verifyAt(machine)));
      return serves ? null : `${machine.name} does not serve`;
    });
  }

  /** Every machine of the deployment can hold the state, so all are usable. */
  expectTolerance(): Promise<void> {
    return expectTolerance(this.fleet, this.client, this.inventory.machines);
  }

  expect(invariant: string, whyNot: WhyNot): Promise<void> {
    return expectWithin(this.fleet, invariant, STEP_WITHIN_MS, whyNot);
  }

  /** The acknowledged writes of a machine that has just got a copy of the data, and may go its own way. */
  forkWrites({ name }: Machine, inherited = this.writes.acknowledged): Writes {
    return new Writes(this.fleet, this.client, inherited, name);
  }

  private async members(): Promise<LadderMember[]> {
    let members: LadderMember[] = [];
    await this.expect('liveness', async () => {
      members = (await this.callAny(LadderService.methods.clusterStatus, {}))?.members ?? [];
      return members.length > 0 ? null : 'no leader answers';
    });
    return members;
  }

  private callAny<Input extends object, Output extends object>(
    method: MethodDescriptor<Input, Output>,
    fields: Partial<Input>,
  ): Promise<Output | null> {
    return this.fleet.done(this.client.call(this.random.pick(this.inventory.machines), method, fields));
  }
}
