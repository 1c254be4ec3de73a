/** Measures what idle standbys cost the leader, compared with two more voters and with neither. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { TestCluster } from '@understudy/testbed';
import { cpuPercent } from './idle.js';
import { print } from './print.js';
import { QUIET } from './server-flags.js';

const HOST = fileURLToPath(new URL('./standby-host.ts', import.meta.url));
const REGISTER_TIMEOUT_MS = 300_000;

export interface StandbysOptions {
  readonly count: number;
  readonly seconds: number;
}

export async function benchStandbys({ count, seconds }: StandbysOptions): Promise<void> {
  const [none, many] = await threeVoters(count, seconds);
  const five = await leaderOf(await TestCluster.start({ voters: 5, flags: QUIET }), seconds);
  print();
  print(
    `the leader, idle for ${seconds} s each: alone with two followers ${none.toFixed(2)} % of a core; with ${count} standbys ${many.toFixed(2)} % (${signed(many - none)}); with two more voters ${five.toFixed(2)} % (${signed(five - none)})`,
  );
}

async function threeVoters(count: number, seconds: number): Promise<[none: number, many: number]> {
  const cluster = await TestCluster.start({ voters: 3, flags: QUIET });
  try {
    const { process: leader } = await cluster.leader();
    const [none = 0] = await cpuPercent([leader.pid], seconds);
    const directory = await mkdtemp(join(tmpdir(), 'understudy-standbys-'));
    const args = [...process.execArgv, HOST, String(count), cluster.endpoints.join(','), directory];
    const host = spawn(process.execPath, args, {
      stdio: ['pipe', 'pipe', 'inherit'],
      timeout: REGISTER_TIMEOUT_MS + 2000 * seconds,
    });
    const exited = once(host, 'exit');
    try {
      // The process prints a line when all standbys are registered.
      const [line] = await Promise.race([once(createInterface({ input: host.stdout }), 'line'), exited]);
      if (line !== `registered ${count}`) throw new Error(`the standbys did not register: ${line}`);
      // The work that follows the registrations is no idle cost.
      await delay((seconds * 1000) / 4);
      const [many = 0] = await cpuPercent([leader.pid], seconds);
      return [none, many];
    } finally {
      host.kill();
      await exited;
      await rm(directory, { recursive: true, force: true });
    }
  } finally {
    await cluster.stop();
  }
}

async function leaderOf(cluster: TestCluster, seconds: number): Promise<number> {
  try {
    const { process: leader } = await cluster.leader();
    const [percent = 0] = await cpuPercent([leader.pid], seconds);
    return percent;
  } finally {
    await cluster.stop();
  }
}

const signed = (value: number): string => `${value < 0 ? '' : '+'}${value.toFixed(2)}`;
