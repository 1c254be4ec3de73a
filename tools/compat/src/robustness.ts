/**
 * Builds and runs the program in `robustness/`: etcd's traffic and validation, on real processes in network namespaces,
 * while faults happen.
 */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { cacheFolder, etcdTools, SERVER_BIN, type ServerKind } from '@understudy/testbed';
import { run } from './run.js';

const FOLDER = fileURLToPath(new URL('../robustness/', import.meta.url));

/** The faults of each round; `robustness/faults.go` defines them. */
const OF_ANY_SERVER = [
  'kill-leader,isolate-leader,kill-all',
  'stop-leader,kill-in-catch-up,kill-two',
  'mute-leader,deaf-leader,cut-one-link',
  'move-leader,defragment,kill-in-defragment,term-leader',
  'kill-follower,stop-follower,isolate-follower',
  'mute-follower,deaf-follower,walled-leader,lossy-leader',
  'storm',
  'add-and-promote,any',
];
const OF_THE_LADDER = [
  'auto-promote,kill-leader,learner-takes-over',
  'standby-for-isolated-leader,drain-leader',
  'standby-for-killed-follower,standby-for-killed-leader',
  'lose-disk,standby-for-stopped-leader,drain-follower',
  'scale,kill-all',
  'scale-in-storm',
  'with-standbys,any,any',
];

/** The part of the program's line of JSON that is judged here. */
export interface RoundResult {
  /** `undecided`: no check failed, and the search for a linearization took too long. */
  readonly Verdict: 'passed' | 'failed' | 'undecided';
  /** Each begins with the name of its check. */
  readonly Problems: readonly string[] | null;
  /** Calls that were answered. */
  readonly Operations: number;
  /** With the folder of logs and history, unless the round has passed. */
  readonly Settings: string;
}

export function faultListsOf(kind: ServerKind): readonly string[] {
  return kind === 'etcd' ? OF_ANY_SERVER : [...OF_ANY_SERVER, ...OF_THE_LADDER];
}

/** Fails without a network, unless the modules are in Go's cache. */
export async function fetchRobustness(): Promise<void> {
  await run(['go', 'list', '-deps', '.'], FOLDER);
}

export async function buildRobustness(): Promise<void> {
  await run(['go', 'build', '-o', programPath(), '.'], FOLDER);
}

/** `flags` are those of `robustness/main.go`. The servers end with the program. */
export async function runRound(kind: ServerKind, flags: readonly string[], signal: AbortSignal): Promise<RoundResult> {
  const server = kind === 'etcd' ? join(await etcdTools(), 'etcd') : SERVER_BIN;
  const env = { ...process.env, NODE: process.execPath };
  const round = spawn(programPath(), [`-server=${server}`, ...flags], { env, signal });
  const failed = new Promise<never>((_, reject) => round.on('error', reject));
  const [line, errors] = await Promise.race([Promise.all([text(round.stdout), text(round.stderr)]), failed]);
  if (line === '') throw new Error(`the round has ended without a result: ${errors}`);
  return JSON.parse(line) as RoundResult;
}

function programPath(): string {
  return join(cacheFolder('robustness'), 'round');
}
