/** Runs `clients/go/writer`, and keeps what became of each of its puts. */
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';

export interface Put {
  readonly key: string;
  readonly endedMs: number;
  /** If it was acknowledged. */
  readonly revision?: number;
  readonly error?: string;
}

export interface Credentials {
  /** The CA, as PEM. */
  readonly ca: string;
  readonly password: string;
}

const NOTED_GAP_MS = 500;

export class Writer {
  readonly #program: string;
  #env: NodeJS.ProcessEnv = {};
  readonly #logFile: string;
  #process: ChildProcess | null = null;
  /** Both in the order of their ends. */
  readonly acknowledged: Put[] = [];
  readonly failed: Put[] = [];

  /** `logFile` gets the puts that fail, the pauses of writes, and the states of the connection. */
  constructor(program: string, logFile: string) {
    this.#program = program;
    this.#logFile = logFile;
  }

  get isRunning(): boolean {
    return this.#process !== null;
  }

  /** 0 before the first. */
  get lastWriteMs(): number {
    return this.acknowledged.at(-1)?.endedMs ?? 0;
  }

  /** Later reads use the same credentials. */
  start(endpoint: string, { ca, password }: Credentials): void {
    this.#env = { WRITER_CA: ca, WRITER_PASSWORD: password };
    const child = spawn(this.#program, ['put', endpoint, `${Date.now()}/`], { env: this.#env });
    this.#process = child;
    child.stderr.on('data', (bytes: Buffer) => appendFileSync(this.#logFile, bytes));
    createInterface({ input: child.stdout }).on('line', (line) => {
      const put = JSON.parse(line) as Put;
      const gapMs = put.endedMs - (this.lastWriteMs || put.endedMs);
      const note = put.error ?? (gapMs >= NOTED_GAP_MS ? `the first write for ${gapMs} ms` : null);
      if (note !== null) appendFileSync(this.#logFile, `${new Date(put.endedMs).toISOString()} ${note}\n`);
      (put.error === undefined ? this.acknowledged : this.failed).push(put);
    });
  }

  /** Resolves when the open puts have ended. */
  async stop(): Promise<void> {
    const child = this.#process;
    this.#process = null;
    child?.stdin?.end();
    if (child?.exitCode === null) await once(child, 'close');
  }

  /** The longest time without an acknowledged put, from the last one before `sinceMs` until now. */
  longestGapMs(sinceMs: number): number {
    const times = [...this.acknowledged.map(({ endedMs }) => endedMs), Date.now()];
    return times.reduce((most, at, index) => (at < sinceMs ? most : Math.max(most, at - (times[index - 1] ?? at))), 0);
  }

  /** The acknowledged keys that a linearizable read at `endpoint` does not have, or has with another revision. */
  async missingAt(endpoint: string): Promise<string[]> {
    const expected = [...this.acknowledged];
    const revisions = await this.#run<Record<string, number>>('get', endpoint);
    return expected.filter(({ key, revision }) => revisions[key] !== revision).map(({ key }) => key);
  }

  /** Writes until the store is full, and resolves to the number of keys. */
  fill(endpoint: string, valueBytes: number): Promise<number> {
    return this.#run('fill', endpoint, String(valueBytes));
  }

  async #run<T>(...args: string[]): Promise<T> {
    return JSON.parse((await promisify(execFile)(this.#program, args, { env: this.#env })).stdout);
  }
}
