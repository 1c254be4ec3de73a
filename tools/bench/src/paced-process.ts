/** Runs `paced-load.ts`: puts of 256 bytes at a fixed rate, measured in phases. */
import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import type { TestCluster, TestMember } from '@understudy/testbed';
import type { Phase } from './paced-load.js';

const LOAD = fileURLToPath(new URL('./paced-load.ts', import.meta.url));
/** The load ends with its input; this limit is for the case that the bench hangs. */
const LOAD_TIMEOUT_MS = 3_600_000;

export class PacedLoad {
  readonly #child: ChildProcessByStdio<Writable, Readable, null>;
  readonly #lines: AsyncIterator<string>;

  constructor(protocol: string, leader: TestMember, cluster: TestCluster, putsPerSecond: number) {
    const others = cluster.members.filter((member) => member !== leader);
    const endpoints = [leader, ...others].map((member) => member.clientUrl).join(',');
    const args = [...process.execArgv, LOAD, protocol, endpoints, String(putsPerSecond), '256'];
    this.#child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'], timeout: LOAD_TIMEOUT_MS });
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
  }

  /** Ends a phase and returns its figures; the next one begins. */
  async mark(): Promise<Phase> {
    this.#child.stdin.write('\n');
    const { value, done } = await this.#lines.next();
    if (done === true) throw new Error('the load process has ended');
    return JSON.parse(value) as Phase;
  }

  async end(): Promise<void> {
    const ended = once(this.#child, 'close');
    this.#child.stdin.end();
    await ended;
  }
}
