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
import { Fleet } from '../machines/fleet.js';
import { HttpClient, METRICS_PORT } from '../machines/http-client.js';
import type { Machine } from '../machines/machine.js';
import { expectWithin, type WhyNot } from '../machines/poll.js';
import { FleetSite, type Totals } from '../runs/site.js';
import { Inventory } from './inventory.js';
import type { ClaimsPlan } from './plan.js';

export const CLAIMS = [
  'failure-tolerance',
  'healthy',
  'zone-loss',
  'takeover',
  'removal',
  'rollout-readiness',
  'restart-advice',
  'recover-advice',
  'cloned-disk',
  'cloned-standby',
  'address-reuse',
] as const;
export type Claim = (typeof CLAIMS)[number];

/** Several elections, and requests that time out at machines which have not noticed the failure yet. */
const SERVES_WITHIN_MS = 20_000;

export class Site extends FleetSite<ClaimsPlan> {
  readonly client: HttpClient;
  readonly inventory: Inventory;
  readonly writes: Writes;
  /** Nothing is wrong in this round but what its trial does. */
  isCalm = true;

  constructor(plan: ClaimsPlan) {
    const { deployment, seed, startsAlone, voters } = plan.setup;
    const flags = [...plan.setup.flags, `--listen-metrics-urls=http://0.0.0.0:${METRICS_PORT}`];
    super(plan, new Fleet({ seed, voters: startsAlone ? 1 : voters, flags, numbered: deployment === 'replicas' }));
    this.client = new HttpClient(this.fleet);
    this.inventory = new Inventory(this.fleet, plan.setup);
    this.writes = new Writes(this.fleet, this.client);
  }

  get totals(): Totals {
    return { operations: this.writes.acknowledged.size, asked: this.counted.get('claims') ?? 0 };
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
    this.count('claims');
    this.note(`claims: ${claim}`);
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
