/** Starts the member's process. Its standard input keeps it from exiting until an app is attached. */
import { type ChildProcess, spawn } from 'node:child_process';
import cluster from 'node:cluster';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Makes glibc return freed memory to the system. */
const SMALL_MALLOC = { MALLOC_ARENA_MAX: '1', MALLOC_MMAP_THRESHOLD_: '131072' };
/** By default, V8 lets the heap grow to several times the size of a member's data. */
const SMALL_HEAP = ['--max-semi-space-size=1', '--optimize-for-size'];

/** Identifies the code of the program. Only workers can meet a member with other code than their own. */
export function buildOf(program: string): string {
  return cluster.isWorker ? createHash('sha256').update(readFileSync(program)).digest('hex').slice(0, 16) : '';
}

export function spawnMember(program: string, folder: string, build: string): ChildProcess {
  // What the app preloads, such as a tracer, a debugger with its port or certificates, is not for the member.
  const env = { ...SMALL_MALLOC, ...process.env, NODE_OPTIONS: undefined, NODE_EXTRA_CA_CERTS: undefined };
  const detach = cluster.isWorker ? [join(dirname(program), 'detach.cjs')] : [];
  const args = [...detach, ...SMALL_HEAP, program, folder, build];
  // The member may outlive the app's working directory.
  return spawn(process.execPath, args, { cwd: '/', env, stdio: ['pipe', 'ignore', 'inherit'] });
}
