// The tool as a process of its own: the one that `npm test` names, or that of this package.
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const root = fileURLToPath(new URL('../../../../', import.meta.url));
const CTL = process.env['TESTED_CTL'] ?? fileURLToPath(new URL('../../bin/understudyctl.js', import.meta.url));
const START_MS = 30_000;

export interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a program to its end. */
export function runProgram(
  file: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv = {},
  stdin = '',
  timeoutMs = START_MS,
): Promise<Ended> {
  return new Promise((resolve, reject) => {
    const options = { cwd: root, env: { ...process.env, ...env }, timeout: timeoutMs };
    const child = execFile(file, args, options, (error, stdout, stderr) => {
      if (error !== null && child.exitCode === null) reject(error);
      else resolve({ code: child.exitCode, stdout, stderr });
    });
    // A program that refuses its arguments ends without reading stdin.
    child.stdin?.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE') reject(error);
    });
    child.stdin?.end(stdin);
  });
}

/** Runs the tool to its end. */
export function runCtl(args: readonly string[], env?: NodeJS.ProcessEnv): Promise<Ended> {
  return runProgram(process.execPath, [CTL, ...args], env);
}

/** Starts the tool on a terminal of its own. The result's stdin is the keyboard, and its stdout is the screen. */
export function startCtlOnTerminal(args: readonly string[]): ChildProcess {
  const line = [process.execPath, CTL, ...args].map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(' ');
  return spawn('script', ['--quiet', '--return', '--command', `exec ${line}`, '/dev/null'], { cwd: root });
}

/** Starts the tool and leaves it running. */
export function startCtl(args: readonly string[]): ChildProcess {
  return spawn(process.execPath, [CTL, ...args], { cwd: root });
}
