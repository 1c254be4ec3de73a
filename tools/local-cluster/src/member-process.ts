// One server process. Its lines are passed on with its name in front, and the last ones are kept to explain a failure.
// It is stopped by SIGTERM, and by SIGKILL after a deadline. It is never restarted.
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { MemberPlan } from './cluster-options.js';

const KEPT_LINES = 12;

export interface MemberExit {
  /** Follows the name in a sentence, such as `exited with code 1` or `was killed by SIGKILL`. */
  readonly how: string;
  /** Empty if it was killed: its lines do not explain that. */
  readonly lastLines: readonly string[];
}

export interface MemberProcessDeps {
  readonly printLine: (name: string, line: string) => void;
  readonly onExit: (member: MemberProcess, exit: MemberExit) => void;
}

export class MemberProcess {
  readonly exited: Promise<void>;
  private readonly child: ChildProcess;
  private readonly lastLines: string[] = [];
  private running = true;

  constructor(
    private readonly deps: MemberProcessDeps,
    readonly plan: MemberPlan,
    server: string,
  ) {
    const { UNDERSTUDY_DATA: _ours, ...env } = process.env;
    const args = Object.entries(plan.flags).map(([flag, value]) => `--${flag}=${value}`);
    this.child = spawn(process.execPath, [server, ...args], { stdio: ['ignore', 'pipe', 'pipe'], env });
    this.readLines(this.child.stdout);
    this.readLines(this.child.stderr);
    this.exited = new Promise((resolve) => {
      const finish = (how: string): void => {
        if (!this.running) return;
        this.running = false;
        resolve();
        deps.onExit(this, { how, lastLines: this.child.signalCode === 'SIGKILL' ? [] : this.lastLines });
      };
      this.child.on('error', (error) => finish(`could not be started: ${error.message}`));
      this.child.on('close', (code, signal) =>
        finish(signal === null ? `exited with code ${code}` : `was killed by ${signal}`),
      );
    });
  }

  get pid(): number | undefined {
    return this.running ? this.child.pid : undefined;
  }

  /** Does nothing if the process has ended. */
  signal(signal: NodeJS.Signals): void {
    if (this.running) this.child.kill(signal);
  }

  private readLines(stream: NodeJS.ReadableStream | null): void {
    if (stream === null) return;
    createInterface({ input: stream }).on('line', (line) => {
      this.lastLines.push(line);
      if (this.lastLines.length > KEPT_LINES) this.lastLines.shift();
      this.deps.printLine(this.plan.name, line);
    });
  }
}
