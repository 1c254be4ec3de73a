// Five copies with temporary data, each on a machine of its own, which find each other by a name in their hosts files.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Machines, waitUntil } from '@understudy/testbed';
import { run } from './installed.js';
import { Journal, journalTime } from './journal.js';

const MACHINES = 10;
export const THIS_RELEASE = '@understudy/embedded';
const OPTIONS = { peers: 'dns:app.internal', expectedCopies: 5, secret: 'the secret of this test' };
/** The last release does this by default, and takes any `dir` for a path. */
const TEMPORARY = { dir: 'temporary', autoRecover: true };
const ENV = { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin:/sbin` };
/** Longer than a new generation takes if the name has dropped the lost voters. */
export const RECOVERY_MS = 150_000;

export interface Copy {
  readonly name: string;
  readonly machine: number;
  /** What the app imports, and so its release. */
  readonly entry: string;
  /** It leads a process group, in which its member is too. */
  readonly app: ChildProcess;
}

export class Fleet {
  readonly copies = new Set<Copy>();
  readonly journal: Journal;
  readonly #machines: Machines;
  readonly #folder: string;
  #started = 0;
  #hidden: readonly number[] = [];

  private constructor(machines: Machines, folder: string) {
    this.#machines = machines;
    this.#folder = folder;
    this.journal = new Journal(join(folder, 'journal'));
  }

  /** `folder` has the installed package. */
  static async create(folder: string): Promise<Fleet> {
    const fleet = new Fleet(await Machines.create(MACHINES), folder);
    for (let machine = 1; machine <= MACHINES; machine++) {
      writeFileSync(fleet.#hostsFile(machine), '');
      await fleet.#run(machine, 'mount', '--bind', fleet.#hostsFile(machine), '/etc/hosts');
    }
    return fleet;
  }

  /** The next machine without a copy, so that addresses change. */
  machineAfter(machine: number): number {
    const next = (machine % MACHINES) + 1;
    return [...this.copies].some((copy) => copy.machine === next) ? this.machineAfter(next) : next;
  }

  /** With an empty disk. */
  start(machine: number, entry = THIS_RELEASE): Copy {
    const name = `c${++this.#started}@${machine}`;
    const disk = join(this.#folder, name);
    mkdirSync(disk);
    const options = JSON.stringify(entry === THIS_RELEASE ? { ...OPTIONS, ...TEMPORARY } : OPTIONS);
    const program = [join(this.#folder, 'loaded-copy.mjs'), name, join(this.#folder, 'journal'), options, entry];
    const app = spawn('nsenter', [...this.#machines.on(machine), process.execPath, ...program], {
      detached: true,
      env: { ...ENV, TMPDIR: disk },
      stdio: ['pipe', 'inherit', 'inherit'],
    });
    const copy = { name, machine, entry, app };
    this.copies.add(copy);
    this.#publish();
    return copy;
  }

  /** `whom` is the app alone, or all of its machine. Resolves when the app has ended. */
  async end(copy: Copy, signal: NodeJS.Signals, whom: 'app' | 'machine'): Promise<void> {
    const ended = once(copy.app, 'exit');
    this.signal(copy, signal, whom);
    await ended;
    this.copies.delete(copy);
    this.#publish();
  }

  signal({ app, name }: Copy, signal: NodeJS.Signals, whom: 'app' | 'member' | 'machine'): void {
    const pids = { app: app.pid, member: this.journal.last('status', name)?.pid, machine: -(app.pid as number) };
    if (!pids[whom]) throw new Error(`${name} has no ${whom}`);
    process.kill(pids[whom], signal);
  }

  /** Moves these machines to a network of their own, or back. */
  async connect(copies: readonly Copy[], network: 'hub' | 'island'): Promise<void> {
    const moves = copies.map(({ machine }) => `ip link set to${machine} master ${network}`);
    const island = 'ip link show island || ip link add island up type bridge';
    await this.#run(0, 'sh', '-ec', [island, ...moves].join(';'));
  }

  /** Cuts these copies off until `during` has resolved. Meanwhile the name lists only the copies that a machine can reach. */
  async hide(copies: readonly Copy[], during: () => Promise<unknown>): Promise<void> {
    await this.connect(copies, 'island');
    this.#hidden = copies.map(({ machine }) => machine);
    this.#publish();
    await during();
    await this.connect(copies, 'hub');
    this.#hidden = [];
    this.#publish();
  }

  async ready(...copies: readonly Copy[]): Promise<void> {
    for (const { name } of copies)
      await waitUntil(`${name} is ready`, () => this.journal.last('status', name)?.ready ?? false);
  }

  /** Resolves when each copy is ready, and has made an update from now on. */
  async working(): Promise<void> {
    const nowMs = journalTime();
    for (const { name } of this.copies) {
      await waitUntil(
        `${name} makes updates`,
        () => (this.journal.last('updated', name)?.at ?? 0) > nowMs,
        RECOVERY_MS,
      );
    }
    await this.ready(...this.copies);
  }

  /** Their addresses, once there are three. */
  voters(): Promise<string[]> {
    const before = this.journal.all('voters').length;
    return waitUntil('three copies vote', () => {
      const { hosts = [] } = this.journal.all('voters').slice(before).at(-1) ?? {};
      return hosts.length === 3 && hosts;
    });
  }

  async close(): Promise<void> {
    const alive = [...this.copies].filter(({ app }) => app.exitCode === null && app.signalCode === null);
    await Promise.all(alive.map((copy) => this.end(copy, 'SIGKILL', 'machine')));
    this.#machines.close();
  }

  /** In place and at one size, since the machines have these very files mounted. */
  #publish(): void {
    for (let asker = 1; asker <= MACHINES; asker++) {
      const listed = [...this.copies].filter(
        ({ machine }) => this.#hidden.includes(machine) === this.#hidden.includes(asker),
      );
      const lines = listed.map(({ machine }) => `10.0.0.${machine} app.internal\n`);
      writeFileSync(this.#hostsFile(asker), lines.join('').padEnd(1000, '\n'), { flag: 'r+' });
    }
  }

  #hostsFile(machine: number): string {
    return join(this.#folder, `hosts-${machine}`);
  }

  #run(machine: number, ...command: readonly string[]): Promise<unknown> {
    return run('nsenter', [...this.#machines.on(machine), ...command], { env: ENV });
  }
}
