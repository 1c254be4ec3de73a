// Machines that run servers by hand from their own copies of one cluster folder, as an operator who makes mistakes has them.
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expectEventually, Machines, SERVER_BIN, ServerProcess, waitUntil } from '@understudy/testbed';
import { expect, onTestFinished } from 'vitest';
import { type Ended, runProgram } from './processes.js';

const CTL = fileURLToPath(new URL('../../bin/understudyctl.js', import.meta.url));
const CTL_MS = 60_000;

export class FolderHosts {
  /** The server that each machine runs at its next start, if it is not that of this checkout. */
  readonly installed = new Map<number, string>();
  readonly #servers = new Map<number, ServerProcess>();
  readonly #root = mkdtempSync(join(tmpdir(), 'folder-hosts-'));

  private constructor(
    private readonly machines: Machines,
    readonly all: readonly number[],
  ) {}

  /** Machines n1 to n`count` with a folder that lists `listed`. They run nothing yet, and end with the test. */
  static async create(count: number, listed: readonly string[]): Promise<FolderHosts> {
    const all = Array.from({ length: count }, (_, at) => at + 1);
    const hosts = new FolderHosts(await Machines.create(count), all);
    onTestFinished(() => hosts.#close());
    const names = join(hosts.#root, 'hosts');
    writeFileSync(names, ['127.0.0.1 localhost\n', ...all.map((n) => `10.0.0.${n} n${n}\n`)].join(''));
    for (const n of all) {
      mkdirSync(hosts.pathOn(n));
      expect(await hosts.run(n, 'mount', '--bind', names, '/etc/hosts')).toMatchObject({ code: 0 });
    }
    await hosts.run(1, process.execPath, CTL, 'init', 'cluster', `--machines=${listed}`);
    for (const n of all.slice(1)) cpSync(hosts.pathOn(1, 'cluster'), hosts.pathOn(n, 'cluster'), { recursive: true });
    return hosts;
  }

  /** Starts the machines as a cluster of so many voters with quick failovers, and writes one key. */
  async deploy(machines = this.all, voters = 3): Promise<void> {
    for (const n of machines) this.start(n);
    await this.sees(1, 'bootstrap', /The cluster (has started|runs already)/);
    await this.sees(1, 'put hello world', /OK/);
    await this.sees(1, `policy set activeSize=${voters} failoverAfter=2s stabilizationTime=1s`, /activeSize=/);
    await this.sees(
      1,
      'status',
      new RegExp(`${voters} of ${voters} voters(.*? (in sync|ready) ){${machines.length}}`, 's'),
    );
  }

  pathOn(n: number, ...names: string[]): string {
    return join(this.#root, `n${n}`, ...names);
  }

  start(n: number, flags = ['--cluster-dir=cluster']): void {
    const words = [process.execPath, this.installed.get(n) ?? SERVER_BIN, ...flags, '--ballast-bytes=0'];
    const server = new ServerProcess('nsenter', this.#on(n, words));
    this.#servers.set(n, server);
    server.start();
  }

  server(n: number): ServerProcess {
    return this.#servers.get(n) ?? expect.fail(`n${n} was never started`);
  }

  async kill(...machines: number[]): Promise<void> {
    await Promise.all(machines.map((n) => this.server(n).end('SIGKILL')));
  }

  /** The machines lose their data, and keep their folders. */
  async wipe(...machines: number[]): Promise<void> {
    await this.kill(...machines);
    for (const n of machines) rmSync(this.pathOn(n, `n${n}.understudy`), { recursive: true });
  }

  /** The machine gets another host name, which its next server uses. */
  async rename(n: number, name: string): Promise<void> {
    expect(await this.run(n, 'hostname', name)).toMatchObject({ code: 0 });
  }

  /** Kills a voter, and waits until another machine has its vote. Resolves with the voters. */
  async failOver(n: number, observer: number): Promise<number[]> {
    await this.kill(n);
    return waitUntil(`n${n} is replaced`, async () => {
      const voters = await this.voters(observer);
      return voters.length === 3 && !voters.includes(n) && voters;
    });
  }

  async voters(observer: number): Promise<number[]> {
    const { stdout } = await this.ctl(observer, 'status');
    return [...stdout.matchAll(/^ {2}n(\d) +(?:voter|leader) /gm)].map(([, n]) => Number(n));
  }

  /** Replaces the line `machines` in the folders of these machines. */
  writeList(line: string, machines = this.all): void {
    for (const n of machines) {
      const file = this.pathOn(n, 'cluster', 'understudy.yaml');
      writeFileSync(file, readFileSync(file, 'utf8').replace(/^machines:.*/m, line));
    }
  }

  run(n: number, ...words: string[]): Promise<Ended> {
    return this.runWithin(CTL_MS, n, words);
  }

  runWithin(timeoutMs: number, n: number, words: readonly string[]): Promise<Ended> {
    return runProgram('nsenter', this.#on(n, words), {}, '', timeoutMs);
  }

  ctl(n: number, line: string): Promise<Ended> {
    return this.run(n, process.execPath, CTL, '--cluster-dir=cluster', ...line.split(' '));
  }

  /** Repeats the command until it prints that. Resolves with its output. */
  sees(n: number, line: string, pattern: RegExp): Promise<string> {
    return waitUntil(`"ctl ${line}" on n${n} prints ${pattern}`, async () => {
      const { stdout, stderr } = await this.ctl(n, line);
      expect(stdout + stderr).toMatch(pattern);
      return stdout + stderr;
    });
  }

  /** Like `sees`, for a `ctl` that has no folder. */
  async seesWithoutFolder(n: number, line: string, pattern: RegExp): Promise<void> {
    await waitUntil(`"ctl ${line}" on n${n} prints ${pattern}`, async () => {
      const { stdout, stderr } = await this.run(n, process.execPath, CTL, ...line.split(' '));
      expect(stdout + stderr).toMatch(pattern);
    });
  }

  async logs(n: number, pattern: RegExp): Promise<void> {
    await waitUntil(`n${n} logs ${pattern}`, () => expect(this.server(n).output).toMatch(pattern));
  }

  /** Each of the machines gives its own clients the key that `deploy` has written. */
  async expectOldData(machines: readonly number[]): Promise<void> {
    for (const n of machines) {
      const read = async () => (await this.ctl(n, '--endpoints=127.0.0.1:2379 get hello')).stdout;
      await expectEventually(`n${n} serves the old data`, async () => expect(await read()).toBe('hello\nworld\n'));
    }
  }

  #on(n: number, words: readonly string[]): string[] {
    return [...this.machines.on(n), 'env', `--chdir=${this.pathOn(n)}`, ...words];
  }

  async #close(): Promise<void> {
    await this.kill(...this.#servers.keys());
    this.machines.close();
    rmSync(this.#root, { recursive: true, force: true });
  }
}
