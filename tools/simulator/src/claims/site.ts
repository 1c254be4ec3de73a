/** What an operator has: machines, and the public API. Claims are read only here, never from the inside of a server. */
import {
  type ClusterState,
  type ClusterStatusResponse,
  LadderService,
  type MethodDescriptor,
  ObserverService,
  type StandbyEntry,
} from '@understudy/protocol';
import { Writes } from '../guarantees/writes.js';
import type { Fleet } from '../machines/fleet.js';
import { HttpClient } from '../machines/http-client.js';
import type { Machine } from '../machines/machine.js';
import { expectWithin, type WhyNot } from '../machines/poll.js';
import { Random } from '../random.js';
import { Inventory } from './inventory.js';
import type { ClaimsSetup } from './plan.js';

export const CLAIMS = [
  'failure-tolerance',
  'healthy',
  'zone-loss',
  'takeover',
  'rollout-readiness',
  'restart-advice',
  'recover-advice',
  'cloned-disk',
  'cloned-standby',
  'address-reuse',
] as const;
export type Claim = (typeof CLAIMS)[number];

export type Trace = ((line: string) => void) | null;

/** Several elections, and requests that time out at machines which have not noticed the failure yet. */
const SERVES_WITHIN_MS = 20_000;

export class Site {
  readonly client: HttpClient;
  readonly inventory: Inventory;
  readonly writes: Writes;
  readonly faults = new Map<string, number>();
  readonly counted = new Map<string, number>();
  /** Each round has its own, so that a failing run can be shrunk. */
  random: Random;
  /** Nothing is wrong in this round but what its trial does. */
  isCalm = true;

  constructor(
    readonly fleet: Fleet,
    readonly setup: ClaimsSetup,
    private readonly trace: Trace,
  ) {
    this.client = new HttpClient(fleet);
    this.inventory = new Inventory(fleet, setup);
    this.writes = new Writes(fleet, this.client);
    this.random = Random.of(setup.seed, 'start');
  }

  /** Null if no leader answers. */
  status(): Promise<ClusterStatusResponse | null> {
    return this.ask(LadderService.methods.clusterStatus);
  }

  async standbys(): Promise<StandbyEntry[]> {
    return (await this.ask(LadderService.methods.standbyList))?.standbys ?? [];
  }

  /** The state as the console and `ctl status` show it. */
  async observe(): Promise<ClusterState | undefined> {
    return (await this.ask(ObserverService.methods.observe))?.state;
  }

  /** The standbys and learners that have this verdict. */
  async candidates(state: 'fit' | 'unverified'): Promise<Pick<StandbyEntry, 'name' | 'verdict'>[]> {
    const learners = (await this.status())?.members.filter(({ role }) => role === 'learner') ?? [];
    return [...learners, ...(await this.standbys())].filter(({ verdict }) => verdict?.state === state);
  }

  /** The voters that run, in random order; often the leader is first. */
  victims({ members }: ClusterStatusResponse): Machine[] {
    const voters = this.random.shuffled(members.filter(({ role }) => role === 'voter'));
    if (this.random.chance(0.5)) voters.sort((a, b) => Number(b.isLeader) - Number(a.isLeader));
    return voters.flatMap((voter) => this.inventory.named([voter])).filter(({ running }) => running);
  }

  /** Tries one machine after the other; null if none answers. */
  ask<Input extends object, Output extends object>(
    method: MethodDescriptor<Input, Output>,
    fields: Partial<Input> = {},
  ): Promise<Output | null> {
    return this.atAny((machine) => this.client.call(machine, method, fields));
  }

  /** Kills the processes, or cuts the power of their hosts. */
  fail(machines: readonly Machine[]): void {
    const power = this.random.chance(0.5);
    for (const machine of machines) machine.kill({ power });
    this.injected(power ? 'kill' : 'power-cut', namesOf(machines));
  }

  expect(invariant: string, withinMs: number, whyNot: WhyNot): Promise<void> {
    return expectWithin(this.fleet, invariant, withinMs, whyNot);
  }

  /** The cluster takes a write, and has all that it has acknowledged. `promise` is why that is expected. */
  async expectService(invariant: string, promise: string): Promise<void> {
    const { writes } = this;
    await this.expect(invariant, SERVES_WITHIN_MS, async () => {
      const serving = await this.atAny(async (machine) =>
        (await writes.put(machine)) && (await writes.verifyAt(machine)) ? machine : null,
      );
      return serving === null ? `${promise}, but no write succeeds` : null;
    });
  }

  /** Counts a claim that was tested, and is true. */
  confirmed(claim: Claim): void {
    increment(this.counted, 'claims');
    this.note(`claims: ${claim}`);
  }

  note(what: string): void {
    increment(this.counted, what);
    this.tell(what);
  }

  injected(fault: string, where: string): void {
    increment(this.faults, fault);
    this.tell(`${fault}: ${where}`);
  }

  tell(line: string): void {
    this.trace?.(`${Math.round(this.fleet.clock.now)} ${line}`);
  }

  private async atAny<T>(call: (machine: Machine) => Promise<T | null>): Promise<T | null> {
    for (const machine of this.random.shuffled(this.inventory.running)) {
      const answer = await this.fleet.done(call(machine));
      if (answer !== null) return answer;
    }
    return null;
  }
}

export function namesOf(machines: readonly { readonly name: string }[]): string {
  return machines
    .map(({ name }) => name)
    .sort()
    .join(', ');
}

function increment(counts: Map<string, number>, name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}
