/** Runs a load in a process of its own, which prints its result as a last line of JSON and ends. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { TestCluster } from '@understudy/testbed';

const LOAD_TIMEOUT_MS = 1_800_000;

/** The command that runs a script beside this file. */
export const nodeScript = (script: string): string[] => [
  process.execPath,
  ...process.execArgv,
  fileURLToPath(new URL(script, import.meta.url)),
];

/** `onCue` is called when the load prints the line `cue`. */
export async function runLoad<T>([program = '', ...args]: readonly string[], onCue?: () => void): Promise<T> {
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'], timeout: LOAD_TIMEOUT_MS });
  let last = '';
  createInterface({ input: child.stdout }).on('line', (line) => {
    if (line === 'cue') onCue?.();
    last = line;
  });
  const [code, signal] = await once(child, 'close');
  if (code !== 0) throw new Error(`the load process ended with ${signal ?? `exit code ${code}`}`);
  return JSON.parse(last) as T;
}

/** Stores every `step`th key, by their numbers, as fast as the cluster takes them. */
export async function fillKeys(
  cluster: TestCluster,
  { from = 0, to, step = 1, valueBytes }: { from?: number; to: number; step?: number; valueBytes: number },
): Promise<void> {
  await runLoad([...nodeScript('./fill.ts'), cluster.endpoints.join(','), ...[from, to, valueBytes, step].map(String)]);
}
