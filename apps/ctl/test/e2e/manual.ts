// Follows the pages of docs/ as an operator would: each block of commands is typed, as it stands, on the machines that its
// first line names, and must print the output that the page shows.
import { execFileSync } from 'node:child_process';
import { chownSync, existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type Block,
  expectOutput,
  Machines,
  readBlocks,
  SERVER_BIN,
  ServerProcess,
  type Variation,
  waitUntil,
  whyNoMachines,
} from '@understudy/testbed';
import { afterAll, describe, expect, onTestFinished, TestRunner } from 'vitest';
import { ADMIN_ID, Host, Image, lacksHosts } from './hosts.js';
import { type Ended, runProgram } from './processes.js';

const CTL = fileURLToPath(new URL('../../bin/understudyctl.js', import.meta.url));
/** A block has several commands, and the machine may be busy. */
const BLOCK_MS = 180_000;
const READY = 'ready to serve client requests';
const STARTS_SERVICE = /^sudo (ctl .*service install(?!.*--(no-start|dry-run))|systemctl (re)?start)/m;
/** The last lines of a block, if they only look at the cluster and can therefore be repeated. */
const OBSERVATIONS = /(?<!.)(ctl (--\S+ (\S+ )?)*(status|get|endpoint|(member|standby|alarm|backup) list)\b.*\n)+$/;

/** The manual's backup volume is mounted below this. */
const BACKUPS = '/var/backups';

const reason = existsSync(BACKUPS) ? await whyNoMachines() : `there is no ${BACKUPS}`;

/** The first test of a file that boots hosts makes it. */
let image: Promise<Image> | undefined;

/** What a test does to a server, whether systemd runs it or not. */
interface Server {
  readonly output: string;
  stop(): Promise<void>;
  end(signal: NodeJS.Signals): Promise<unknown>;
}

interface FollowOptions extends Variation {
  /** The machines, if not those that the block names. The page shows the output of the first. */
  readonly on?: readonly number[];
  /** The block shows a refusal, so it must exit with an error. */
  readonly fails?: boolean;
  /** The whole block is safe to repeat until it prints what the page shows. */
  readonly repeat?: boolean;
  /** The service that the block starts will not become ready yet. */
  readonly waits?: boolean;
}

/** Skips the tests if this system cannot give the machines their network. */
export function describeManual(subject: string, tests: () => void): void {
  const title = `the manual on ${subject}${reason === undefined ? '' : ` (NOT TESTED: ${reason})`}`;
  describe.skipIf(reason !== undefined)(title, { timeout: 600_000 }, () => {
    afterAll(async () => {
      const made = image;
      image = undefined;
      (await made)?.remove();
    });
    tests();
  });
}

/** The blocks of a page, or of one section, that begin with `# on n1`, or with other machines. */
export function blocksOf(page: string, heading?: string): Block[] {
  const blocks = readBlocks(fileURLToPath(new URL(`../../../../docs/${page}`, import.meta.url))).filter(
    (block) => block.commands.startsWith('# on ') && (heading === undefined || block.heading === heading),
  );
  if (blocks.length === 0) throw new Error(`${page} has no commands${heading ? ` under "${heading}"` : ''}`);
  return blocks;
}

const firstCommands = (page: string, heading: string): string => (blocksOf(page, heading)[0] as Block).commands;

/** The commands that start n1, n2 and n3: from the folder under systemd, and by hand with flags but no TLS. */
export const START_VOTERS = firstCommands('machines.md', 'Start three voters');
export const START_PLAIN = firstCommands('reference/own-setup.md', 'Start without TLS');

/** Prints the names of the voters in order. */
export const VOTER_NAMES = `ctl member list | awk -F', ' '$6 == "false" { print $3 }' | sort | xargs`;

/** Hosts that have the guide's folder, and run nothing yet. */
export async function withFolder(machines: number, { backups = false } = {}): Promise<Operator> {
  const operator = await Operator.ofHosts(machines);
  const [, init = ''] = firstCommands('machines.md', 'Make the cluster folder').split('\n');
  await operator.run(1, backups ? init : init.replace(/ --backup-url .*/, ''));
  await operator.copyFolder();
  return operator;
}

/** Starts the services of a new cluster, creates it, and waits until all of them are ready. */
export async function deploy(operator: Operator, hosts: readonly number[] = [1, 2, 3]): Promise<void> {
  await operator.follow(START_VOTERS, { on: hosts, waits: true });
  await operator.follow(firstCommands('machines.md', 'Create the cluster'));
  await Promise.all(hosts.map((n) => operator.isReady(n)));
}

/** Three voters with one key, and further machines that run nothing yet. */
export async function threeVoters(machines = 3, start = START_VOTERS): Promise<Operator> {
  const operator = await (start === START_VOTERS ? withFolder(machines) : Operator.of(machines));
  await (start === START_VOTERS ? deploy(operator) : operator.follow(start));
  await operator.run(1, 'ctl put hello world');
  return operator;
}

/** Returns those blocks one at a time. The test fails if it leaves one out. */
export function read(page: string, heading?: string): () => Block {
  const left = blocksOf(page, heading);
  onTestFinished(({ task }) => {
    if (task.result?.state !== 'fail') expect(left).toEqual([]);
  });
  return () => left.shift() ?? expect.fail(`${page} has no more commands`);
}

export class Operator {
  /** The server that each machine runs at its next start, if it is not that of this checkout. */
  readonly installed = new Map<number, string>();
  private readonly servers = new Map<number, ServerProcess>();
  private readonly hosts = new Map<number, Host>();
  private readonly folder = mkdtempSync(join(tmpdir(), 'manual-'));

  private constructor(private readonly machines: Machines) {}

  /** With machines n1 to n`count`, on which servers are started by hand. They end with the test. */
  static async of(count: number): Promise<Operator> {
    const operator = new Operator(await Machines.create(count));
    onTestFinished(() => operator.close());
    for (let n = 1; n <= count; n++) {
      mkdirSync(operator.home(n));
      await operator.run(n, `mkdir -p ../volume/understudy; mount --bind ../volume ${BACKUPS}`);
    }
    return operator;
  }

  /** Like `of`, with booted hosts, on which a user other than root types. Skips the test if this system cannot boot them. */
  static async ofHosts(count: number): Promise<Operator> {
    TestRunner.getCurrentTest()?.context.skip(lacksHosts(), 'no hosts can be booted');
    image ??= Image.create();
    const installed = await image;
    const operator = new Operator(await Machines.create(count));
    onTestFinished(() => operator.close());
    const mounts = { '/home': join(operator.folder, 'homes'), [BACKUPS]: join(operator.folder, 'volume') };
    for (const source of Object.values(mounts)) mkdirSync(source);
    for (let n = 1; n <= count; n++) {
      operator.hosts.set(n, new Host(installed, operator.machines, n, mounts));
      mkdirSync(operator.home(n), { mode: 0o700 });
      chownSync(operator.home(n), ADMIN_ID, ADMIN_ID);
    }
    await Promise.all([...operator.hosts.values()].map((host) => host.boot()));
    return operator;
  }

  /** Gives every other machine the cluster folder of n1. */
  async copyFolder(): Promise<void> {
    await this.run(1, 'for home in ../10.0.0.[2-9]; do cp -rp cluster $home; done');
  }

  /**
   * Types the block on its machines, compares the output with the page, and returns it. If the block starts servers,
   * waits until they are ready; their output is the log.
   */
  async follow(block: Block | string, options: FollowOptions = {}): Promise<string> {
    const commands = typeof block === 'string' ? block : block.commands;
    const printed = (options.on ?? machinesOf(commands)).map(async (n, position) => {
      const script = adapted(commands, n);
      const shown = typeof block !== 'string' && block.output !== undefined && position === 0 ? block : null;
      if (/^(sudo (-u \w+ )?)?understudy\b/m.test(script) && !options.fails) {
        await this.serve(n, script);
        if (shown !== null) await expectOutput(shown, () => this.server(n).output, options);
        return '';
      }
      const output = await (shown === null ? this.type(n, script, options) : this.compare(n, script, shown, options));
      if (STARTS_SERVICE.test(script) && !options.fails && !options.waits) await this.isReady(n);
      return output;
    });
    return (await Promise.all(printed)).join('');
  }

  /** Every line must succeed. */
  async run(n: number, script: string): Promise<string> {
    const { code, stdout, stderr } = await this.attempt(n, script);
    expect(code, `${script}\n${stdout}${stderr}`).toBe(0);
    return stdout + stderr;
  }

  attempt(n: number, script: string): Promise<Ended> {
    return runProgram('nsenter', this.shellOn(n, script), {}, '', BLOCK_MS);
  }

  /** Repeats the script until it prints that. */
  async sees(n: number, pattern: RegExp, script = 'ctl status'): Promise<void> {
    await waitUntil(`${script} prints ${pattern}`, async () => {
      expect((await this.attempt(n, script)).stdout).toMatch(pattern);
    });
  }

  /** Waits until the service of host `n` has joined its cluster. */
  async isReady(n: number): Promise<void> {
    await waitUntil(`n${n} is ready`, async () => {
      const { stdout } = await this.attempt(n, 'systemctl is-active understudy');
      if (stdout !== 'active\n') expect.fail(`n${n} is ${stdout}${this.server(n).output}`);
    });
    expect(this.server(n).output).not.toContain('this machine publishes');
  }

  /** The server that was started by hand, or else the service. Its output is that of its latest start. */
  server(n: number): Server {
    if (this.servers.has(n) || !this.hosts.has(n)) return this.process(n);
    const log = 'journalctl --output=cat _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID understudy)';
    const readLog = (): string =>
      execFileSync('nsenter', [...this.host(n).entering(0), 'sh', '-c', log], {
        encoding: 'utf8',
        maxBuffer: Infinity,
      });
    return {
      get output() {
        return readLog();
      },
      stop: async () => void (await this.run(n, 'sudo systemctl stop understudy')),
      end: (signal) =>
        this.run(n, `sudo sh -ec 'systemctl kill --signal=${signal} understudy; systemctl stop understudy'`),
    };
  }

  /** The server that was started by hand. */
  process(n: number): ServerProcess {
    return this.servers.get(n) ?? expect.fail(`n${n} was never started`);
  }

  host(n: number): Host {
    return this.hosts.get(n) ?? expect.fail(`n${n} is no booted host`);
  }

  /** Runs commands of `ip`, also while the host is off. */
  async configureNetwork(n: number, script: string): Promise<void> {
    expect(await runProgram('nsenter', [...this.on(n), 'sh', '-ec', script])).toMatchObject({ code: 0 });
  }

  /** The arguments with which `nsenter` runs a program of the test in the network of machine `n`. */
  on(n: number): string[] {
    return this.hosts.has(n) ? [`--net=${this.machines.networkOf(n)}`] : this.machines.on(n);
  }

  /** The directory in which the commands of machine `n` run, as the test sees it. */
  home(n: number): string {
    return join(this.folder, this.hosts.has(n) ? 'homes' : '', `10.0.0.${n}`);
  }

  /** Changes the cluster once, and then looks at it until it has settled. */
  private async compare(n: number, script: string, shown: Block, options: FollowOptions): Promise<string> {
    const split = options.repeat ? 0 : script.search(OBSERVATIONS);
    if (split < 0) return expectOutput(shown, await this.type(n, script, options), options);
    const [changes, observations] = [script.slice(0, split), script.slice(split)];
    const changed = await this.type(n, changes, {});
    const exports = changes.match(/^export (.*\\\n)*.*\n/gm)?.join('') ?? '';
    const observe = async () => changed + (await this.attempt(n, `exec 2>&1\n${exports}${observations}`)).stdout;
    return expectOutput(shown, observe, options);
  }

  /** Returns both streams in the order in which a terminal shows them. */
  private async type(n: number, script: string, { fails = false }: FollowOptions): Promise<string> {
    const { code, stdout } = await this.attempt(n, `exec 2>&1\n${script}`);
    expect(code !== 0, `${script}\n${stdout}\nexit code ${code}`).toBe(fails);
    return stdout;
  }

  private async serve(n: number, script: string): Promise<void> {
    const server = new ServerProcess('nsenter', this.shellOn(n, script));
    this.servers.set(n, server);
    server.start();
    await waitUntil(`n${n} is ready`, () => {
      expect(server.output.includes(READY) || !server.running, server.output).toBe(true);
    });
    expect(server.output).toContain(READY);
    expect(server.output).not.toContain('this machine publishes');
  }

  /** A shell in the machine's home, with the programs and the variable that the manual sets up. */
  private shellOn(n: number, script: string): string[] {
    const setUp = `
      scp() { for to; do :; done; while [ $# -gt 1 ]; do [ "$1" = -rp ] || cp -rp "$1" "../\${to%:}/"; shift; done; }
      [ ! -d cluster ] || export UNDERSTUDYCTL_CLUSTER_DIR=cluster`;
    const host = this.hosts.get(n);
    if (host) return [...host.entering(), `HOME=/home/10.0.0.${n}`, 'sh', '-ec', `cd${setUp}\n${script}`];
    const programs = `
      understudy() { exec '${process.execPath}' '${this.installed.get(n) ?? SERVER_BIN}' "$@"; }
      ctl() { '${process.execPath}' '${CTL}' "$@"; }`;
    return [...this.machines.on(n), 'sh', '-ec', `${programs}\ncd '${this.home(n)}'${setUp}\n${script}`];
  }

  private async close(): Promise<void> {
    await Promise.all([...this.hosts.values()].map((host) => host.erase()));
    await Promise.all([...this.servers.values()].map((server) => server.end('SIGKILL')));
    this.machines.close();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

function machinesOf(block: string): number[] {
  return [...block.slice(0, block.indexOf('\n')).matchAll(/n(\d)/g)].map(([, n]) => Number(n));
}

/** A block for several machines has the name, address and zone of the first. */
function adapted(commands: string, n: number): string {
  return commands
    .replace(/^name=n\d/m, `name=n${n}`)
    .replace(/ address=[\d.]+/, ` address=10.0.0.${n}`)
    .replace(/(?<=^# on .* and [\s\S]*zone[= ])[a-c]\b/m, 'abc'.charAt((n - 1) % 3));
}
