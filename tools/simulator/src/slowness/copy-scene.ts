/** The machines, links and data of a round with copies, and the invariants that hold in all such rounds. */
import {
  AddedRole,
  ClusterService,
  KVService,
  LadderService,
  type MethodDescriptor,
  ObserverService,
} from '@understudy/protocol';
import type { Client } from '../machines/client.js';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import { Link } from '../machines/net/link.js';
import { expectWithin } from '../machines/poll.js';
import type { Random } from '../random.js';
import { Violation } from '../violation.js';

export const KB = 1_000;
/** Shorter than the copies. */
export const LEARNER_STALL_MS = 20_000;
const VALUE_BYTES = 100 * KB;
const LOOK_MS = 500;
/** A copy advances if its link has been this busy for `ADVANCES_FOR_MS`. That is longer than the leader needs to notice. */
const BUSY_SHARE = 0.5;
const ADVANCES_FOR_MS = 8_000;

export class CopyScene {
  readonly leader: Machine;
  readonly standby: Machine;
  /** The size of the data. */
  bytes = 0;

  constructor(
    readonly fleet: Fleet,
    readonly random: Random,
    private readonly client: Client,
  ) {
    this.leader = fleet.leader as Machine;
    this.standby = fleet.machine(fleet.standbys[0] as string);
  }

  get voters(): Machine[] {
    return this.fleet.voters.map((name) => this.fleet.machine(name));
  }

  /** From now on, the run fails with `copy-keeps-leader` if the leader changes. */
  async begin(bytes: number, from: 'log' | 'snapshot'): Promise<void> {
    const { fleet, leader } = this;
    await fleet.set(`learnerStall=${LEARNER_STALL_MS}ms`, 'promoteMaxLag=20', 'maxLearners=4');
    for (; this.bytes < bytes; this.bytes += VALUE_BYTES) await fleet.done(this.put(`data/${this.bytes}`, VALUE_BYTES));
    if (from === 'snapshot') await fleet.done(leader.call(({ node }) => node.snapshot({ keepEntries: 0 })));
    fleet.on('leader', () => {
      if (fleet.leader !== leader) fleet.violated(new Violation('copy-keeps-leader', `${leader.name} no longer leads`));
    });
  }

  /** Writes at this rate until the returned function is called. */
  write(bytesPerSecond: number): () => void {
    let isOver = false;
    const next = (): void => {
      if (isOver) return;
      void this.put('load', bytesPerSecond / 10);
      this.fleet.clock.after(100, next);
    };
    next();
    return () => {
      isOver = true;
    };
  }

  narrow(way: 'from' | 'to', { name }: Machine, bytesPerSecond: number, queueMs: number): Link {
    const link = new Link((from, to) => (way === 'from' ? from : to) === name, bytesPerSecond, queueMs, this.random);
    this.fleet.net.links.push(link);
    return link;
  }

  /** Drops all packets between the machine and `others`. */
  drop(machine: Machine, others: readonly Machine[], afterMs: number, forMs: number): void {
    const { clock, net } = this.fleet;
    clock.after(afterMs, () => this.fleet.cutOff([machine], others));
    clock.after(afterMs + forMs, () => net.heal());
  }

  /** Adds a member on a new machine, and starts it. */
  async add(role: 'learner' | 'reader'): Promise<Machine> {
    const [machine] = this.fleet.add(1) as [Machine];
    const peerUrls = [...machine.config.advertisePeerUrls];
    if (role === 'learner') await this.call(ClusterService.methods.memberAdd, { peerUrls, isLearner: true });
    else await this.call(LadderService.methods.memberAdd, { peerUrls, role: AddedRole.READER });
    machine.start();
    return machine;
  }

  /** Kills a follower. Returns the time after which the leader had said that the failure tolerance would be back. */
  async loseFollower(follower: Machine): Promise<number> {
    const { steps } = await this.call(ObserverService.methods.whatIf, { fail: [follower.name] });
    const whole = steps[0]?.failureTolerance;
    const regained = steps.slice(1).find(({ failureTolerance }) => failureTolerance === whole);
    if (regained === undefined) throw new Violation('tolerance-in-time', 'the forecast does not use the standby');
    follower.kill();
    return regained.afterMs;
  }

  expectVoter(invariant: string, machine: Machine, withinMs: number): Promise<void> {
    return this.expect(invariant, withinMs, `${machine.name} does not vote`, () => this.voters.includes(machine));
  }

  expectCopied(machine: Machine, withinMs: number): Promise<void> {
    const isClose = () => this.fleet.view.members.some((one) => one.id === machine.memberId && one.track.closeSinceMs);
    return this.expect('copy-finishes', withinMs, `${machine.name} has not caught up`, isClose);
  }

  expect(invariant: string, withinMs: number, what: string, holds: () => boolean): Promise<void> {
    return expectWithin(this.fleet, invariant, withinMs, async () => (holds() ? null : what));
  }

  isCalledStalled({ memberId }: Machine): boolean {
    return this.fleet.view.alarms.some((one) => one.alarm === 'stalled' && one.memberId === memberId);
  }

  /** From now on, the run fails if the machine is called stalled, or is removed, while its link carries a copy. */
  protect(machine: Machine, link: Link): void {
    const { fleet } = this;
    const carried: number[] = [];
    let id = 0;
    const look = (): void => {
      const before = carried.at(-ADVANCES_FOR_MS / LOOK_MS) ?? link.carriedBytes;
      const advances = link.carriedBytes - before >= (BUSY_SHARE * link.bytesPerSecond * ADVANCES_FOR_MS) / 1000;
      const isRemoved = id !== 0 && fleet.leading.state.members.get(id) === undefined;
      if (advances && (isRemoved || this.isCalledStalled(machine))) {
        const text = `${machine.name} is ${isRemoved ? 'removed' : 'called stalled'} while its copy advances`;
        fleet.violated(new Violation('copy-not-given-up', text));
      }
      id = machine.memberId;
      carried.push(link.carriedBytes);
    };
    fleet.watch('the copy is protected', () => {
      look();
      return true;
    });
  }

  private put(key: string, bytes: number): Promise<unknown> {
    return this.client.call(this.leader, KVService.methods.put, {
      key: Buffer.from(key),
      value: Buffer.alloc(bytes, key),
    });
  }

  private async call<I extends object, O extends object>(
    method: MethodDescriptor<I, O>,
    fields: Partial<I>,
  ): Promise<O> {
    const answer = await this.fleet.done(this.client.call(this.leader, method, fields));
    if (answer === null) throw new Error(`${method.path} fails; ${this.fleet.describe()}`);
    return answer;
  }
}
