/**
 * A cluster from `ctl init` as its operator sees it: machines with their own networks, and a host for programs, which
 * has a standby of its own. Nobody ever edits the folder's list of machines.
 */
import { spawn } from 'node:child_process';
import { appendFileSync, closeSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Machines } from '@understudy/testbed';
import { waitUntil } from '@understudy/testbed';
import { type CommandLine, run } from '../run.js';
import { Running } from './running.js';

const CTL = fileURLToPath(new URL('../../../../apps/ctl/bin/understudyctl.js', import.meta.url));

export const FIRST_MACHINES = [1, 2, 3] as const;
/** Machines below this number are for the cluster. */
export const PROGRAM_HOST = 11;
export const BALANCER_HOST = 12;
/** A simple token ends this long after its last use at a member. */
export const TOKEN_TTL_S = 15;
/** Short timers keep the run short. */
const POLICY = 'failoverAfter=8s stabilizationTime=2s';
const POLL_MS = 500;

export const addressOf = (n: number): string => `10.0.0.${n}`;

export type Role = 'leader' | 'voter' | 'learner' | 'reader' | 'standby';

export class Site {
  readonly folder: string;
  readonly caFile: string;
  /** The server that a machine runs at its next start. */
  server: string;
  readonly #machines: Machines;
  readonly #servers = new Map<number, Running>();
  readonly #started: Running[] = [];
  #lastMachine = 0;

  /** Each process has a log in `directory`. */
  constructor(
    machines: Machines,
    readonly directory: string,
    server: string,
  ) {
    this.#machines = machines;
    this.server = server;
    this.folder = join(directory, 'cluster');
    this.caFile = join(this.folder, 'ca.crt');
  }

  /** Makes the folder, and starts the first machines, a standby, and the standby on the programs' host. */
  async bootstrap(...initFlags: readonly string[]): Promise<void> {
    const hosts = [`--machines=${FIRST_MACHINES.map(addressOf)}`, `--cert-hosts=${addressOf(BALANCER_HOST)}`];
    await this.run(PROGRAM_HOST, [process.execPath, CTL, 'init', this.folder, ...hosts, ...initFlags]);
    appendFileSync(join(this.folder, 'understudy.yaml'), `auth-token-ttl: ${TOKEN_TTL_S}\npolicy: ${POLICY}\n`);
    await Promise.all([
      ...FIRST_MACHINES.map(() => this.start(this.newMachine())),
      this.run(PROGRAM_HOST, [process.execPath, CTL, `--cluster-dir=${this.folder}`, 'bootstrap', '--wait=1m']),
    ]);
    await Promise.all([this.start(this.newMachine()), this.start(PROGRAM_HOST)]);
  }

  /** The machines whose server runs. */
  get running(): number[] {
    return [...this.#servers.keys()];
  }

  newMachine(): number {
    if (this.#lastMachine + 1 === PROGRAM_HOST) throw new Error('all machines are used');
    return ++this.#lastMachine;
  }

  /** Resolves when the server is ready. A learner that refuses clients counts as ready. */
  async start(n: number): Promise<void> {
    const role = n === PROGRAM_HOST ? ['--role=standby-only'] : [];
    // The machines share a directory, in which a first start would take a stopped machine's data for its own.
    const flags = [`--cluster-dir=${this.folder}`, `--data-dir=${join(this.directory, `n${n}.understudy`)}`, ...role];
    const server = this.spawn(n, `n${n}`, [process.execPath, this.server, ...flags]);
    this.#servers.set(n, server);
    const probe: CommandLine = ['curl', '-fsS', `http://${addressOf(n)}:2381/readyz?exclude=non_learner`];
    await waitUntil(`n${n} is ready`, () => this.run(n, probe), undefined, POLL_MS);
  }

  async stop(n: number, signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    await this.#servers.get(n)?.end(signal);
    this.#servers.delete(n);
  }

  /** An unplugged machine answers no packet, not even with a reset. */
  async plug(n: number, isPlugged: boolean): Promise<void> {
    await this.run(0, ['ip', 'link', 'set', `to${n}`, ...(isPlugged ? ['master', 'hub'] : ['nomaster'])]);
  }

  async switchOff(n: number): Promise<void> {
    await this.plug(n, false);
    await this.stop(n, 'SIGKILL');
  }

  /** Runs a command of `ctl` as root, through the standby on the programs' host. */
  ctl(...words: readonly string[]): Promise<string> {
    const connection = [`--cluster-dir=${this.folder}`, '--endpoints=https://127.0.0.1:2379'];
    return this.run(PROGRAM_HOST, [process.execPath, CTL, ...connection, ...words]);
  }

  /** Resolves with the role of each machine in the status, once those pass the test and a voter may fail. */
  roles(what: string, isWanted: (roles: ReadonlyMap<number, Role>) => boolean = () => true) {
    const look = async () => {
      const status = await this.ctl('status').catch(({ stdout }) => stdout as string);
      const rows = [...status.matchAll(/^ +n(\d+) +(leader|voter|learner|reader|standby) /gm)];
      const roles = new Map(rows.map(([, n, role]) => [Number(n), role as Role]));
      if (/survives\s+1\s+failure/.test(status) && isWanted(roles)) return roles;
      throw new Error(status);
    };
    return waitUntil(what, look, 2 * 60_000, POLL_MS);
  }

  /** Runs a program to its end on machine `n`, and resolves with its output. Machine 0 is the switch. */
  run(n: number, command: CommandLine): Promise<string> {
    return run(['nsenter', ...this.#entering(n), ...command], this.directory);
  }

  /** Starts a program on machine `n`. It ends with the site. */
  spawn(n: number, name: string, command: CommandLine): Running {
    const log = join(this.directory, `${name}.log`);
    const output = openSync(log, 'a');
    const env = { ...process.env, UNDERSTUDY_TIER: undefined };
    const args = [...this.#entering(n), ...command];
    const child = spawn('nsenter', args, { env, stdio: ['ignore', output, output] });
    closeSync(output);
    const running = new Running(child, () => readFileSync(log, 'utf8'));
    this.#started.push(running);
    return running;
  }

  async close(): Promise<void> {
    await Promise.all(this.#started.map((running) => running.end('SIGKILL')));
    this.#machines.close();
  }

  #entering(n: number): string[] {
    return [...this.#machines.on(n), `--wdns=${this.directory}`];
  }
}
