// Follows the pages of docs/ as an operator would: each block of commands is typed, as it stands, on the machines that its
// first line names.
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SERVER_BIN, ServerProcess, waitUntil } from '@understudy/testbed';
import { expect, onTestFinished } from 'vitest';
import { Machines } from './machines.js';
import { type Ended, runProgram } from './processes.js';

const CTL = fileURLToPath(new URL('../../bin/understudyctl.js', import.meta.url));
/** A block has several commands, and the machine may be busy. */
const BLOCK_MS = 180_000;
const READY = 'ready to serve client requests';

/** The blocks of a page, or of one section, that begin with `# on n1`, or with other machines. */
export function blocksOf(page: string, heading?: string): string[] {
  const text = readFileSync(new URL(`../../../../docs/${page}`, import.meta.url), 'utf8');
  const section = heading === undefined ? text : text.split(/^## /m).find((part) => part.startsWith(`${heading}\n`));
  if (section === undefined) throw new Error(`${page} has no section "${heading}"`);
  return [...section.matchAll(/```sh\n(# on [^`]*)```/g)].map(([, block]) => block as string);
}

/** Returns those blocks one at a time. The test fails if it leaves one out. */
export function read(page: string, heading?: string): () => string {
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
  private readonly folder = mkdtempSync(join(tmpdir(), 'manual-'));

  private constructor(readonly machines: Machines) {}

  /** With machines n1 to n`count`, which end with the test. */
  static async of(count: number): Promise<Operator> {
    const operator = new Operator(await Machines.create(count));
    onTestFinished(() => operator.close());
    for (let n = 1; n <= count; n++) mkdirSync(operator.home(n));
    return operator;
  }

  /** Types the block on its machines, and returns what it prints. If it starts servers, waits until they are ready. */
  async follow(block: string, on: readonly number[] = machinesOf(block)): Promise<string> {
    const printed = on.map((n) => {
      const own = block
        .replace(/^name=n\d/m, `name=n${n}`)
        .replace(/ address=[\d.]+/, ` address=10.0.0.${n}`)
        .replace(' zone=a', ` zone=${'abc'[(n - 1) % 3]}`);
      return /^understudy\b/m.test(block) ? this.serve(n, own) : this.run(n, own);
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

  server(n: number): ServerProcess {
    return this.servers.get(n) ?? expect.fail(`n${n} was never started`);
  }

  private async serve(n: number, script: string): Promise<string> {
    const server = new ServerProcess('nsenter', this.shellOn(n, script));
    this.servers.set(n, server);
    server.start();
    await waitUntil(`n${n} is ready`, () => server.output.includes(READY) || !server.running);
    expect(server.output).toContain(READY);
    expect(server.output).not.toContain('this machine publishes');
    return '';
  }

  /** A shell in the machine's home, with the programs that the manual installs. */
  private shellOn(n: number, script: string): string[] {
    const programs = `
      understudy() { exec '${process.execPath}' '${this.installed.get(n) ?? SERVER_BIN}' "$@"; }
      ctl() { '${process.execPath}' '${CTL}' "$@"; }
      scp() { for to; do :; done; while [ $# -gt 1 ]; do cp "$1" "../\${to%:}/"; shift; done; }`;
    return [...this.machines.on(n), 'sh', '-ec', `${programs}\ncd '${this.home(n)}'\n${script}`];
  }

  private home(n: number): string {
    return join(this.folder, `10.0.0.${n}`);
  }

  private async close(): Promise<void> {
    await Promise.all([...this.servers.values()].map((server) => server.end('SIGKILL')));
    this.machines.close();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

function machinesOf(block: string): number[] {
  return [...block.slice(0, block.indexOf('\n')).matchAll(/n(\d)/g)].map(([, n]) => Number(n));
}
