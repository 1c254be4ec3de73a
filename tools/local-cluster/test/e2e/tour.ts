// The quick tour of the README, from its own text, on the cluster of `npm start`. Only the ports are others.
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expectOutput, freePorts, readBlocks, waitUntil } from '@understudy/testbed';
import { expect, onTestFinished } from 'vitest';

const ROOT = fileURLToPath(new URL('../../../../', import.meta.url));
const CLUSTER = new URL('../../cluster.ts', import.meta.url).href;
const CTL = join(ROOT, 'apps/ctl/bin/understudyctl.js');

const README = join(ROOT, 'README.md');
const STEPS = readBlocks(README).filter(({ heading }) => heading === 'Quick tour');
const [ADD = '', PROMOTE = ''] = STEPS.pop()?.commands.split('\n') ?? [];
/** Any voter may lead, so any may be killed. */
const VARIATION = { varies: [/\bn\d\b/, /127\.0\.0\.1:\d+/] };

/** Takes the tour so many times, on the same data. */
export async function takeTour(times: number): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'understudy-tour-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const ports = await freePorts(11);
  expect(readFileSync(README, 'utf8')).toContain('```sh\nnpm start ');
  for (let round = 0; round < times; round++) {
    const tour = new Tour(folder, ports);
    try {
      await tour.take(round === 0);
    } finally {
      await tour.end();
    }
  }
}

class Tour {
  private readonly children: ChildProcess[] = [];
  /** Of the first terminal. */
  private output = '';

  constructor(
    private readonly folder: string,
    private readonly ports: readonly number[],
  ) {}

  async take(isFirst: boolean): Promise<void> {
    this.npmStart();
    await this.seen('the commands to try', () => this.output.includes('try in a second terminal'));
    // After a slow start, the first table is printed before all machines have joined.
    await this.seen('five machines', () => this.table().filter(({ name }) => name !== '-').length === 5);
    expect(this.table().map(({ name }) => name)).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
    expect(readFileSync(join(this.folder, 'data', 'n1.log'), 'utf8')).not.toMatch(/"0{16}"|earlier releases no longer/);
    const killed: string[] = [];
    let printed = '';
    for (const step of STEPS) {
      // The first line changes something. The others only read, so they can be repeated.
      const [change = '', ...reads] = step.commands.split('\n');
      const leader = this.table().find(({ role }) => role === 'leader')?.name as string;
      const answer = await this.type(change.replace(/; sleep \d+/, ''));
      const print = async () => answer + (await this.type(reads.join('\n')));
      printed = await print();
      if (change.startsWith('kill')) {
        killed.push(leader);
        await this.seeReplaced(leader);
        if (killed.length === 1) await this.seeHeadline(leader, isFirst);
      }
      // Used data has other revisions and roles than the README shows.
      if (isFirst) await expectOutput(step, print, VARIATION);
    }
    expect(killed).toHaveLength(2);
    expect(printed).toMatch(/^hello\nworld\n.*"value":"d29ybGQ="/s);
    await this.addLearner();
    await this.restart(killed[0] as string);
    expect(this.output).not.toMatch(/0{16}|"level"/);
  }

  private async seeReplaced(lost: string): Promise<void> {
    await this.seen(`three voters without ${lost}`, () => {
      const voters = this.table().filter(({ role }) => role === 'voter' || role === 'leader');
      return (
        voters.length === 3 && voters.some(({ role }) => role === 'leader') && !voters.some(({ name }) => name === lost)
      );
    });
    expect(this.output).toContain(`${lost} was killed by SIGKILL`);
  }

  private async seeHeadline(lost: string, isFirst: boolean): Promise<void> {
    const replaced = `Degraded\\. n\\d replaced ${lost}, which is down`;
    // On used data the leader may be a former standby, which is removed once it is replaced.
    const removed = `Healthy\\..*becomes a voter in place of ${lost} .*remove ${lost} `;
    const headline = new RegExp(isFirst ? replaced : `${replaced}|${removed}`, 's');
    await expect.poll(() => this.type('npx ctl status'), { timeout: 60_000 }).toMatch(headline);
  }

  /** The last two commands of the tour. */
  private async addLearner(): Promise<void> {
    expect(await this.type(`exec 2>&1; ${ADD.replace(/:\d+/, ':1')}`)).not.toContain('Warning');
    await expect(this.type(PROMOTE)).rejects.toThrow('has not started');
    await this.type(PROMOTE.replace('promote', 'remove'));
  }

  /** By the command that the first terminal has for it. */
  private async restart(name: string): Promise<void> {
    const command = new RegExp(`^ {4}(node .* --name=${name} .*)$`, 'm').exec(this.output)?.[1] as string;
    this.children.push(spawn('sh', ['-c', `exec ${command}`], { cwd: ROOT, stdio: 'ignore' }));
    await this.seen(`${name} as a learner or standby`, () =>
      this.table().some((row) => row.name === name && ['learner', 'standby'].includes(row.role)),
    );
    const port = this.ports[Number(name.slice(1))];
    expect(await this.type(`npx ctl --endpoints=127.0.0.1:${port} get hello`)).toBe('hello\nworld\n');
  }

  async end(): Promise<void> {
    for (const child of this.children.reverse().filter(({ exitCode }) => exitCode === null)) {
      child.kill('SIGTERM');
      await once(child, 'close');
    }
  }

  private npmStart(): void {
    const args = [
      `--data-dir=${join(this.folder, 'data')}`,
      `--port=${this.ports[0]}`,
      `--client-ports=${this.ports.slice(1, 6).join(',')}`,
      `--peer-ports=${this.ports.slice(6).join(',')}`,
    ];
    const script = `process.exitCode = await (await import(${JSON.stringify(CLUSTER)})).main(${JSON.stringify(args)});`;
    const child = spawn(process.execPath, ['--import', 'tsx', '--input-type=module', '-e', script], { cwd: ROOT });
    this.children.push(child);
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk: Buffer) => {
        this.output += chunk.toString();
      });
    }
  }

  /** In the second terminal; every line must succeed. */
  private async type(lines: string): Promise<string> {
    const endpoint = `127.0.0.1:${this.ports[0]}`;
    // A system with Node may have no curl.
    const post =
      'fetch(process.argv[1], { method: "POST", body: process.argv[2] }).then((r) => r.text()).then(console.log)';
    const programs = `npx() { shift; "$NODE" "$CTL" "$@"; }; curl() { "$NODE" -e '${post}' "$2" "$4"; }`;
    const script = `${programs}\n${lines.replaceAll('127.0.0.1:2379/', `${endpoint}/`)}`;
    const env = { ...process.env, NODE: process.execPath, CTL, UNDERSTUDYCTL_ENDPOINTS: endpoint };
    return (await promisify(execFile)('sh', ['-ec', script], { cwd: this.folder, env })).stdout;
  }

  /** The last one that was printed. */
  private table(): { name: string; role: string }[] {
    const last = this.output.slice(this.output.lastIndexOf('  member  '));
    return [...last.matchAll(/^ {2}(\S+) +[0-9a-f]{16} +(\S+)/gm)].map(([, name = '', role = '']) => ({ name, role }));
  }

  private async seen(what: string, isThere: () => boolean): Promise<void> {
    await waitUntil(what, async () => isThere()).catch((cause: unknown) => {
      throw new Error(`not seen: ${what}\n${this.output.slice(-6000)}`, { cause });
    });
  }
}
