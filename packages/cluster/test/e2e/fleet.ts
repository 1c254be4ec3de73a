/** The job queue and the apps of `fixtures` as a user installs them, on machines that are real processes. */
import { execFile } from 'node:child_process';
import { copyFile, cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expectSafe, freePorts, ServerProcess, waitUntil } from '@understudy/testbed';
import { onTestFinished } from 'vitest';
import type { DetailedStatus, MachineInfo, Role } from '../../src/index.js';
import { SECRET } from '../machines.js';
import { call, EXAMPLE } from './job-queue.js';

const ROOT = join(EXAMPLE, '../..');
/** For the install and one round of a test. */
export const TIMEOUT_MS = 15 * 60_000;
const SETTLE_MS = 120_000;
const POLL_MS = 250;
/** Added to the example's options, so that a light load needs snapshots, and the output shows them. */
const TEST_OPTIONS = `snapshotEntries: 200,
  logger: { ...console, debug() {}, info: (fields, text) => console.log(text, JSON.stringify(fields)) },`;

const run = promisify(execFile);

/** Resolves with the folder. No install script runs, so nothing is compiled or downloaded from elsewhere. */
export async function installApps(): Promise<string> {
  const cwd = await mkdtemp(join(tmpdir(), 'understudy-queue-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  const pack = [
    '--filter-prod=@understudy/cluster...',
    'pack',
    '--config.ignore-scripts=true',
    '--pack-destination',
    cwd,
  ];
  await run(join(ROOT, 'node_modules/.bin/pnpm'), pack, { cwd: ROOT });
  const { libsql } = JSON.parse(await readFile(join(EXAMPLE, 'package.json'), 'utf8')).dependencies;
  const tarballs = (await readdir(cwd)).map((file) => `./${file}`);
  await writeFile(join(cwd, 'package.json'), '{ "type": "module" }');
  await run('npm', ['install', '--no-audit', '--no-fund', '--ignore-scripts', ...tarballs, `libsql@${libsql}`], {
    cwd,
  });
  for (const file of ['queue.js', 'serve.js']) await copyFile(join(EXAMPLE, file), join(cwd, file));
  await cp(join(import.meta.dirname, 'fixtures'), cwd, { recursive: true });
  const app = await readFile(join(EXAMPLE, 'app.js'), 'utf8');
  await writeFile(join(cwd, 'app.js'), app.replace('startReplica({', `$& ${TEST_OPTIONS}`));
  return cwd;
}

export interface FleetMachine {
  readonly port: number;
  readonly url: string;
  readonly directory: string;
  readonly process: ServerProcess;
}

export type Roles = Record<Role, FleetMachine[]> & { readonly leader: FleetMachine };

export type Environment = Record<string, string>;

export const statusOf = ({ port }: FleetMachine) => call<DetailedStatus>(port, 'GET /status');

export class Fleet {
  /** Those that are not lost for good. */
  readonly machines = new Set<FleetMachine>();
  /** For each later start of a machine. */
  env: Environment;
  readonly #folder: string;
  readonly #app: string;

  constructor(folder: string, app: string, env: Environment = {}) {
    this.env = env;
    this.#folder = folder;
    this.#app = app;
    onTestFinished(async ({ task }) => {
      for (const { url, process } of this.machines) {
        if (task.result?.state === 'fail') console.error(`${url}\n${process.output.slice(-4000)}`);
        await process.stop();
      }
    });
  }

  /** The machine is not started yet. */
  async add(): Promise<FleetMachine> {
    const [port, clusterPort] = (await freePorts(2)) as [number, number];
    const machine = {
      port,
      url: `http://127.0.0.1:${clusterPort}`,
      directory: join(this.#folder, `data-${port}`),
      process: new ServerProcess(process.execPath, [join(this.#folder, this.#app)]),
    };
    this.machines.add(machine);
    return machine;
  }

  start({ port, url, directory, process }: FleetMachine, env = this.env): void {
    const peers = [...this.machines].map((peer) => peer.url).join();
    process.start([], {
      PORT: String(port),
      CLUSTER_URL: url,
      DIRECTORY: directory,
      PEERS: peers,
      CLUSTER_SECRET: SECRET,
      ...env,
    });
  }

  async bootstrap(): Promise<Roles> {
    for (const machine of [await this.add(), await this.add(), await this.add()]) this.start(machine);
    return this.settle();
  }

  async addStandby(): Promise<FleetMachine> {
    const machine = await this.add();
    this.start(machine);
    await this.settle(({ standby }) => standby.includes(machine));
    return machine;
  }

  async restart(machines: readonly FleetMachine[], signal: NodeJS.Signals): Promise<void> {
    await Promise.all(machines.map(({ process }) => process.end(signal)));
    for (const machine of machines) this.start(machine);
  }

  async keepOnlyVoters(): Promise<void> {
    const { leader, learner, standby } = await this.settle();
    for (const machine of [...learner, ...standby]) await this.lose(machine);
    await waitUntil('the learners are removed', async () => {
      const listed = await call<MachineInfo[]>(leader.port, 'GET /members');
      for (const { url, role } of listed) if (role === 'learner') await call(leader.port, 'DELETE /members', { url });
      return true;
    });
  }

  async lose(machine: FleetMachine): Promise<void> {
    await machine.process.end('SIGKILL');
    this.machines.delete(machine);
  }

  /** Waits until three voters run, every machine is ready in the role that the leader lists, and `isDone` holds. */
  settle(isDone: (roles: Roles) => boolean = () => true): Promise<Roles> {
    const probe = async () => {
      const roles = await this.#roles();
      return roles?.voter.length === 3 && isDone(roles) && roles;
    };
    return waitUntil('the cluster has settled', probe, SETTLE_MS, POLL_MS);
  }

  async #roles(): Promise<Roles | null> {
    const machines = [...this.machines];
    const exited = machines.filter(({ process }) => !process.running).map(({ url }) => url);
    expectSafe('machines have exited by themselves', exited);
    const listed = await call<MachineInfo[]>((machines[0] as FleetMachine).port, 'GET /members');
    if (listed.some(({ role, isReachable }) => role === 'voter' && !isReachable)) return null;
    const roles: Record<Role, FleetMachine[]> = { voter: [], learner: [], standby: [] };
    let leader: FleetMachine | null = null;
    for (const machine of machines) {
      const { role, waitsFor, isLeader } = await statusOf(machine);
      if (role === null || waitsFor !== null) throw new Error(`${machine.url}: ${waitsFor}`);
      if (!listed.some((one) => one.url === machine.url && one.role === role)) return null;
      roles[role].push(machine);
      if (isLeader) leader = machine;
    }
    return leader && { ...roles, leader };
  }
}
