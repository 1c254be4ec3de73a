/** What large states cost, ours alone: each step of an operator's work under a steady load, as a table in Markdown. */
import { setTimeout as delay } from 'node:timers/promises';
import { Client } from '@understudy/client';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { addLearner, startLearner } from './add-learner.js';
import { fillKeys } from './load-process.js';
import { leaderFirst } from './measure.js';
import { PacedLoad } from './paced-process.js';
import { print } from './print.js';
import { processUsage } from './process-usage.js';
import { HUGE } from './server-flags.js';
import { shown } from './table.js';

const LARGE_VALUE_BYTES = 3400;
const PUTS_A_SECOND = 1000;
const STEP_TIMEOUT_MS = 1_800_000;
/** Puts that a step has delayed are answered in this time after it. */
const AFTER_STEP_MS = 3000;
const SAMPLE_MS = 200;

export async function benchLargeState(keys: number): Promise<void> {
  const values = { to: keys, valueBytes: LARGE_VALUE_BYTES };
  const patient = { timeoutMs: STEP_TIMEOUT_MS };
  printHeading();
  await withSteps(async (steps, cluster, client) => {
    await steps.measure(`fill ${shown((keys * LARGE_VALUE_BYTES) / 1e9, 'GB')}`, () => fillKeys(cluster, values));
    await steps.measure('replace every tenth value', () => fillKeys(cluster, { ...values, step: 10 }));
    await steps.beginLoad();
    const [leader, follower] = await leaderFirst(cluster);
    await steps.measure('only the load', () => delay(10_000));
    const { revision } = await cluster.status(leader);
    await steps.measure('compact', () => client.compact(revision, { physical: true, ...patient }));
    await steps.measure('kill and restart a follower', () => restart(follower as TestMember));
    await steps.measure('defragment the leader', () => client.maintenance.defragment(leader.clientUrl, patient));
    await steps.measure('feed a learner', async () => startLearner(cluster, leader, await addLearner(cluster, leader)));
  });
}

async function restart({ process, clientUrl }: TestMember): Promise<void> {
  await process.end('SIGKILL');
  process.start();
  await waitUntil(`${clientUrl} answers`, async () => (await fetch(`${clientUrl}/health`)).ok, STEP_TIMEOUT_MS);
}

async function withSteps(work: (steps: Steps, cluster: TestCluster, client: Client) => Promise<void>): Promise<void> {
  const cluster = await TestCluster.start({ flags: HUGE });
  const client = new Client({ endpoints: cluster.endpoints });
  const steps = new Steps(cluster);
  try {
    await work(steps, cluster, client);
  } finally {
    await steps.endLoad();
    await client.close();
    await cluster.stop();
  }
}

function printHeading(): void {
  print('| step | time | p99 of puts | longest put | failed puts | elections | most memory of a member |');
  print('|---|---|---|---|---|---|---|');
}

class Steps {
  #load: PacedLoad | null = null;

  constructor(private readonly cluster: TestCluster) {}

  async beginLoad(): Promise<void> {
    this.#load = new PacedLoad('native', await this.cluster.leader(), this.cluster, PUTS_A_SECOND);
    await delay(2 * AFTER_STEP_MS);
    await this.#load.mark();
  }

  async endLoad(): Promise<void> {
    await this.#load?.end();
  }

  /** Prints the row of a step. */
  async measure(name: string, step: () => Promise<unknown>): Promise<void> {
    const termBefore = await this.#term();
    let mostBytes = 0;
    const samples = setInterval(() => {
      mostBytes = Math.max(mostBytes, ...this.cluster.members.map(residentBytes));
    }, SAMPLE_MS).unref();
    const beganMs = performance.now();
    await step();
    const seconds = (performance.now() - beganMs) / 1000;
    await delay(AFTER_STEP_MS);
    clearInterval(samples);
    const puts = await this.#load?.mark();
    const ofPuts = puts ? [shown(puts.p99Ms, 'ms'), shown(puts.maxMs, 'ms'), puts.failures] : ['', '', ''];
    const elections = (await this.#term()) - termBefore;
    print(`| ${[name, shown(seconds, 's'), ...ofPuts, elections, shown(mostBytes / 1e6, 'MB')].join(' | ')} |`);
  }

  async #term(): Promise<number> {
    return (await this.cluster.status(await this.cluster.leader())).term;
  }
}

/** 0 while the member does not run. */
function residentBytes({ process }: TestMember): number {
  try {
    return processUsage(process.pid).rssBytes;
  } catch {
    return 0;
  }
}
