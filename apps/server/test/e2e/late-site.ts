/** Servers on machines whose addresses, routes and names come and go. Machine N is nN, and has 10.0.0.N on eth0. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expectEventually, Machines, SERVER_BIN, ServerProcess, waitUntil } from '@understudy/testbed';
import { expect, onTestFailed, onTestFinished } from 'vitest';

const CTL_BIN = fileURLToPath(new URL('../../../ctl/bin/understudyctl.js', import.meta.url));
const ENV = { ...process.env, PATH: `${process.env['PATH']}:/usr/sbin:/sbin` };
/** Longer than a machine waits for its former address. */
const MOVE_TIMEOUT_MS = 120_000;

export class LateMachine {
  #server: ServerProcess | undefined;

  constructor(
    readonly n: number,
    private readonly entering: readonly string[],
    private readonly directory: string,
  ) {}

  get server(): ServerProcess {
    if (this.#server === undefined) throw new Error(`n${this.n} was never started`);
    return this.#server;
  }

  /** The log of the last start. */
  get output(): string {
    return this.#server?.output ?? '';
  }

  async run(...words: string[]): Promise<string> {
    return (await promisify(execFile)('nsenter', [...this.entering, ...words], { env: ENV })).stdout;
  }

  shell(script: string): Promise<string> {
    return this.run('sh', '-ec', script);
  }

  /** Adds or removes its address in the cluster's network. */
  address(change: 'add' | 'delete'): Promise<string> {
    return this.shell(`ip address ${change} 10.0.0.${this.n}/24 dev eth0`);
  }

  /** Adds an interface at 192.168.0.N with the default route, whose gateway never answers. */
  addPublicInterface(): Promise<string> {
    return this.shell(`ip link add wan type veth peer name gateway; ip link set gateway up; ip link set wan up
      ip address add 192.168.0.${this.n}/24 dev wan; ip route add default via 192.168.0.254`);
  }

  /** From now on, it resolves these lines of /etc/hosts, and nothing else. */
  resolves(...lines: string[]): void {
    writeFileSync(join(this.directory, `hosts${this.n}`), ['127.0.0.1 localhost', ...lines, ''].join('\n'));
  }

  start(...flags: string[]): void {
    const own = [`--data-dir=${join(this.directory, `n${this.n}`)}`, '--ballast-bytes=0', '--bcrypt-cost=4'];
    this.#server = new ServerProcess('nsenter', [...this.entering, process.execPath, SERVER_BIN, ...own, ...flags]);
    this.#server.start();
  }

  async stop(): Promise<void> {
    if (this.#server?.running) await this.#server.end('SIGKILL');
  }

  async logs(text: RegExp): Promise<void> {
    await waitUntil(`n${this.n} logs ${text}`, () => text.test(this.output), MOVE_TIMEOUT_MS);
  }

  /** Resolves when a leader knows it, as a member or a standby. */
  joined(): Promise<void> {
    return this.logs(/ready to serve client requests/);
  }

  /** Resolves when it has said why it waits. It must have no port open then. */
  async waits(reason: RegExp): Promise<void> {
    await this.logs(/waiting for the network|"serving"/);
    expect(this.output).toMatch(reason);
    expect(await this.listening()).toEqual([]);
  }

  /** The addresses at which it has ports open. */
  async listening(): Promise<string[]> {
    const sockets = await this.run('ss', '--listening', '--tcp', '--numeric', '--no-header');
    return [...new Set(sockets.match(/\S+(?=:\d+ )/g))].sort();
  }
}

export class LateSite {
  readonly folder: string;
  readonly folderFlag: string;

  private constructor(
    readonly machines: readonly LateMachine[],
    directory: string,
  ) {
    this.folder = join(directory, 'cluster');
    this.folderFlag = `--cluster-dir=${this.folder}`;
  }

  /** It ends with the test. */
  static async open(count: number): Promise<LateSite> {
    const directory = mkdtempSync(join(tmpdir(), 'understudy-late-'));
    const network = await Machines.create(count);
    const machines = Array.from({ length: count }, (_, at) => new LateMachine(at + 1, network.on(at + 1), directory));
    onTestFailed(() => console.error(machines.map(({ output }) => output).join('\n\n')));
    onTestFinished(async () => {
      await Promise.all(machines.map((one) => one.stop()));
      network.close();
      rmSync(directory, { recursive: true, force: true });
    });
    writeFileSync(join(directory, 'resolv.conf'), 'nameserver 127.0.0.1\n');
    for (const one of machines) {
      one.resolves();
      await one.run('mount', '--bind', join(directory, `hosts${one.n}`), '/etc/hosts');
      await one.run('mount', '--bind', join(directory, 'resolv.conf'), '/etc/resolv.conf');
    }
    return new LateSite(machines, directory);
  }

  at(n: number): LateMachine {
    return this.machines[n - 1] as LateMachine;
  }

  async each(act: (machine: LateMachine) => unknown): Promise<void> {
    await Promise.all(this.machines.map(act));
  }

  /** Runs on n1. */
  ctl(...args: string[]): Promise<string> {
    return this.at(1).run(process.execPath, CTL_BIN, ...args);
  }

  init(machines: string, ...flags: string[]): Promise<string> {
    return this.ctl('init', this.folder, `--machines=${machines}`, ...flags);
  }

  /** Starts all machines from the folder, and writes a key. */
  async deploy(): Promise<void> {
    await this.each((one) => one.start(this.folderFlag));
    await this.ctl(this.folderFlag, 'bootstrap');
    await this.each((one) => one.joined());
    await waitUntil('the key is written', () => this.ctl(this.folderFlag, 'put', 'hello', 'world'));
  }

  /** Resolves when the key is there, and the machines have published exactly these hosts. */
  async serves(hosts: readonly string[]): Promise<void> {
    await expectEventually('the key is there', async () =>
      /world/.test(await this.ctl(this.folderFlag, 'get', 'hello')),
    );
    const published = async (): Promise<string[]> => {
      const lists = await Promise.all(['member', 'standby'].map((kind) => this.ctl(this.folderFlag, kind, 'list')));
      return [...new Set(lists.join().match(/(?<=https:\/\/)[^\s,]+(?=:23\d\d)/g))].sort();
    };
    await expect.poll(published, { timeout: MOVE_TIMEOUT_MS }).toEqual(hosts.toSorted());
  }

  /** Verifies the certificate of the server at `host`, from n1. */
  call(host: string): Promise<string> {
    return this.at(1).run(
      'curl',
      '-sS',
      '--noproxy',
      '*',
      '--cacert',
      join(this.folder, 'ca.crt'),
      `https://${host}:2379/version`,
    );
  }
}
