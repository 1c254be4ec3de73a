/** One server as a real process: started, observed, signalled by pid, started again. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { PATIENCE_MS, TimeoutError, waitUntil } from './wait-until.js';

const STOP_TIMEOUT_MS = 30_000;
/** Lines of output that are kept, for messages about a failed process. */
const KEPT_LINES = 400;

export interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export class ServerProcess {
  readonly #command: string;
  #args: readonly string[];
  readonly #lines: string[] = [];
  #child: ChildProcess | null = null;
  #exit: Promise<Exit> | null = null;

  constructor(command: string, args: readonly string[]) {
    this.#command = command;
    this.#args = args;
  }

  /** Throws if the process is not running. */
  get pid(): number {
    const pid = this.#child?.pid;
    if (pid === undefined) throw new Error('the process is not running');
    return pid;
  }

  get running(): boolean {
    return this.#child !== null && this.#child.exitCode === null && this.#child.signalCode === null;
  }

  /** The last lines of standard output and error, oldest first. */
  get output(): string {
    return this.#lines.join('\n');
  }

  /** From the next start on, Node runs this script instead of the first argument: the server of another release. */
  useScript(path: string): void {
    this.#args = this.#args.with(0, path);
  }

  start(extraArgs: readonly string[] = [], extraEnv: Readonly<Record<string, string>> = {}): void {
    if (this.running) throw new Error(`process ${this.pid} is running already`);
    const child = spawn(this.#command, [...this.#args, ...extraArgs], {
      stdio: ['ignore', 'pipe', 'pipe'],
      // A server would warn about the test runner's variable, which has the prefix of its own.
      env: { ...process.env, UNDERSTUDY_TIER: undefined, NO_COLOR: '1', ...extraEnv },
    });
    this.#child = child;
    this.#exit = once(child, 'close').then(([code, signal]) => ({ code, signal }) as Exit);
    for (const stream of [child.stdout, child.stderr]) {
      createInterface({ input: stream }).on('line', (line) => {
        this.#lines.push(line);
        if (this.#lines.length > KEPT_LINES) this.#lines.splice(0, KEPT_LINES / 2);
      });
    }
  }

  /** Resolves when the process has ended. */
  exited(): Promise<Exit> {
    if (this.#exit === null) throw new Error('the process was never started');
    return this.#exit;
  }

  /** Sends a signal and resolves when the process has ended. */
  async end(signal: NodeJS.Signals): Promise<Exit> {
    this.signal(signal);
    return this.exited();
  }

  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  /** Sends SIGTERM, and SIGKILL if that takes too long. Does nothing if the process has ended. */
  async stop(): Promise<void> {
    if (!this.running) return;
    const timer = setTimeout(() => this.signal('SIGKILL'), STOP_TIMEOUT_MS);
    this.signal('SIGCONT');
    await this.end('SIGTERM');
    clearTimeout(timer);
  }

  /**
   * Resolves when GET `url` returns 200. If the process ends first, or it takes too long, throws with the process's
   * last lines.
   */
  async answers(url: string, timeoutMs = PATIENCE_MS): Promise<void> {
    const ended = this.exited().then(({ code, signal }) => {
      throw new Error(`the process ended with ${signal ?? `exit code ${code}`}`);
    });
    try {
      await Promise.race([ended, waitUntil(`${url} answers`, async () => (await fetch(url)).ok, timeoutMs)]);
    } catch (error) {
      const Failure = error instanceof TimeoutError ? TimeoutError : Error;
      throw new Failure(`${(error as Error).message}\n${this.output}`, { cause: error });
    }
  }
}
