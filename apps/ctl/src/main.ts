// The tool as a process: the process's own streams and signals, and its exit code.
import { createInterface } from 'node:readline';
import { Writable } from 'node:stream';
import { isatty } from 'node:tty';
import { calledCommand } from './called-command.js';
import { drainedOf } from './io.js';
import { ProcessTerminal } from './lock/process-terminal.js';
import { run } from './program.js';

// How long a command may take to end after an interrupt; then the process exits.
const GRACE_MS = 1000;
// These commands may need longer: a mirror compares both sides at its end, and a lock is held until the program that
// needs it has stopped. A second signal ends them at once.
const LONG_GRACE_MS = 600_000;
const LONG_GRACE: ReadonlySet<string | undefined> = new Set(['lock', 'make-mirror']);
// These commands run most of the code that any call to a cluster needs, and end soon.
const TYPICAL: ReadonlySet<string | undefined> = new Set(['del', 'endpoint', 'get', 'member', 'put', 'status', 'txn']);
const INTERRUPTED = 130;
// The exit code that a shell reports for a program ended by SIGPIPE, which Node ignores.
const NOBODY_READS = 141;

interface Launcher {
  /** Called after a run whose compiled code is worth saving for later ones. */
  readonly onTypicalRun: () => void;
}

/** Runs the command line of this process, and sets its exit code. */
export async function main({ onTypicalRun }: Launcher): Promise<void> {
  const args = process.argv.slice(2);
  const command = calledCommand(args);
  // Every local user can read a command line with `ps`. Setting the title overwrites it.
  if (command === 'user' || args.some((word) => /^--[\w-]*(user|password|token)(=|$)/.test(word))) {
    process.title = `ctl ${command ?? ''}`;
  }
  const terminal = new ProcessTerminal();
  const interrupted = watchInterrupts(command, terminal);
  let readsStdin = false;
  process.exitCode = await run(args, {
    // Opened only by a command that reads it.
    get stdin() {
      readsStdin = true;
      return process.stdin;
    },
    stdout: (bytes) => void process.stdout.write(bytes),
    drained: drainedOf(process.stdout, interrupted),
    stderr: (bytes) => void process.stderr.write(bytes),
    ...(isatty(0) ? { askSecret } : {}),
    ...(process.stdout.isTTY === true && process.stdout.columns > 0 ? { columns: process.stdout.columns } : {}),
    terminal,
    env: process.env,
    interrupted,
  });
  // A terminal or a pipe that stays open would keep the process running.
  if (readsStdin) process.stdin.destroy();
  const isHelp = args.includes('--help') || args.includes('-h');
  if (process.exitCode === 0 && TYPICAL.has(command) && !isHelp) onTypicalRun();
}

/** Handles the signals of the process, and the end of whoever reads its output. */
function watchInterrupts(command: string | undefined, terminal: ProcessTerminal): AbortSignal {
  const interrupted = new AbortController();
  const isLock = command === 'lock';
  const interrupt = (): void => {
    interrupted.abort();
    setTimeout(() => process.exit(INTERRUPTED), LONG_GRACE.has(command) ? LONG_GRACE_MS : GRACE_MS).unref();
  };
  // The listener is never removed: without one, a signal would end this process and leave the program under a lock running.
  for (const signal of ['SIGINT', 'SIGTERM', ...(isLock ? ['SIGHUP', 'SIGQUIT'] : [])]) {
    process.on(signal, async () => {
      if (signal === 'SIGINT' && (await terminal.wasForProgram())) return;
      if (interrupted.signal.aborted) process.exit(INTERRUPTED);
      interrupt();
    });
  }

  // Ignored, as by etcdctl. Otherwise Node opens its debugger to every local user at the first, and ends at the second.
  for (const signal of ['SIGUSR1', 'SIGUSR2'] as const) process.on(signal, () => undefined);

  // With `get --prefix | head`, the reader may end first.
  for (const output of [process.stdout, process.stderr]) {
    output.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE') throw error;
      if (!isLock) process.exit(NOBODY_READS);
      // The program is stopped in order, and the lock is released.
      if (interrupted.signal.aborted) return;
      process.once('exit', () => {
        process.exitCode = NOBODY_READS;
      });
      interrupt();
    });
  }
  return interrupted.signal;
}

/** Reads a line from the terminal without showing it. Rejects when the terminal closes, or on Ctrl-C. */
function askSecret(prompt: string): Promise<string> {
  process.stdout.write(prompt);
  // readline echoes the typed characters here, so they are not shown.
  const output = new Writable({ write: (_chunk, _encoding, done) => done() });
  const lines = createInterface({ input: process.stdin, output, terminal: true });
  return new Promise((resolve, reject) => {
    lines.on('SIGINT', () => lines.close());
    lines.once('close', () => {
      process.stdout.write('\n');
      reject(new Error('interrupted'));
    });
    lines.once('line', (line) => {
      resolve(line);
      lines.close();
    });
  });
}
