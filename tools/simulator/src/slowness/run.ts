/**
 * A run of whole servers in which disks and links are slow for several lease TTLs, and some leaders crash. Clients write,
 * read and renew leases throughout. A standby is ready, so that a wrong verdict would replace a voter.
 */
import { expectTolerance } from '../guarantees/tolerance.js';
import { type Fleet, withFleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import { Random } from '../random.js';
import type { RunResult } from '../run.js';
import { type Violation, violationOf } from '../violation.js';
import { Clients } from './clients.js';
import type { Round, SlownessPlan, SlownessSetup } from './plan.js';
import { checkHasLeader, checkReactions } from './reactions.js';
import { machinesIn, restoreSpeed, SLOWDOWN_MS, SLOWDOWNS } from './slowdowns.js';

type Trace = ((line: string) => void) | null;

const START_WITHIN_MS = 30_000;
/** The time at full speed before and after each slowdown. */
const CALM_MS = 10_000;

export async function runSlowness({ setup, faults: rounds }: SlownessPlan, trace: Trace = null): Promise<RunResult> {
  const { seed, voters } = setup;
  const flags = [`--policy=activeSize=${voters} failoverAfter=4s stabilizationTime=1s`];
  const results: RunResult[] = [];
  await withFleet({ seed, voters, flags, founding: 'initial-cluster' }, async (fleet) => {
    const run = new SlownessRun(fleet, setup, trace);
    results.push(run.result(await run.play(rounds).then(() => null, violationOf)));
  }).catch((error: unknown) => {
    // The fleet reports its failure again at its end.
    if (results[0]?.violation == null) throw error;
  });
  return results[0] as RunResult;
}

class SlownessRun {
  private readonly clients: Clients;
  private readonly faults = new Map<string, number>();
  private phase = 'bootstrap';

  constructor(
    private readonly fleet: Fleet,
    private readonly setup: SlownessSetup,
    private readonly trace: Trace,
  ) {
    this.clients = new Clients(fleet, setup, fleet.add(setup.voters));
    fleet.add(1);
  }

  async play(rounds: readonly Round[]): Promise<void> {
    const { clients, fleet } = this;
    this.traceMembers();
    for (const machine of fleet.machines) machine.start();
    await fleet.until('one stands by', START_WITHIN_MS, () => fleet.leader !== null && fleet.standbys.length === 1);
    checkHasLeader(fleet);
    await clients.start();
    await fleet.run(CALM_MS);
    for (const round of rounds) await this.playRound(round);
  }

  result(broken: Violation | null): RunResult {
    const { now, events } = this.fleet.clock;
    const { reads, renewals, writes } = this.clients;
    const operations = writes.acknowledged.size + reads;
    return {
      seed: this.setup.seed,
      violation: broken && { invariant: broken.invariant, message: `${this.phase}: ${broken.message}` },
      hash: (events * 31 + operations) >>> 0,
      simulatedMs: now,
      events,
      operations,
      asked: operations,
      faults: this.faults,
      counted: new Map(Object.entries({ 'linearizable reads': reads, 'leases renewed': renewals })),
    };
  }

  private async playRound({ kind, seed }: Round): Promise<void> {
    const { clients, fleet } = this;
    const slowdown = SLOWDOWNS[kind];
    const random = Random.of(seed, 'round');
    const leader = fleet.leader as Machine;
    const voters = fleet.voters.map((name) => fleet.machine(name));
    const followers = random.shuffled(voters.filter((voter) => voter !== leader));
    clients.connect([...followers, leader]);

    const ended = new AbortController();
    const targets = { fleet, random, leader, follower: followers[0] as Machine, followers, signal: ended.signal };
    clients.excuse(machinesIn(slowdown.delaysReads, targets), slowdown.delaysRenewals === true);
    const stopChecking = checkReactions(targets, slowdown);
    this.phase = `${kind} (${slowdown.begin(targets)})`;
    this.faults.set(kind, (this.faults.get(kind) ?? 0) + 1);
    this.tell(this.phase);
    await fleet.run(SLOWDOWN_MS);

    ended.abort();
    restoreSpeed(fleet);
    this.tell('full speed');
    await fleet.run(CALM_MS);
    await expectTolerance(fleet, clients.client, fleet.machines);
    stopChecking();
  }

  private traceMembers(): void {
    const { fleet } = this;
    this.tell(JSON.stringify(this.setup));
    fleet.on('leader', ({ leader, term }) => {
      const observer = fleet.machines.find(({ isCurrent }) => isCurrent);
      this.tell(`${observer?.name}: ${leader === 0 ? 'nobody' : fleet.member(leader)?.name} leads in term ${term}`);
    });
    fleet.on('configuration', (machine) => {
      if (machine === fleet.leader) this.tell(`voters: ${fleet.voters}; learners: ${fleet.learners}`);
    });
  }

  private tell(line: string): void {
    this.trace?.(`${Math.round(this.fleet.clock.now)} ${line}`);
  }
}
