/** Counts what the members of a cluster do while a command runs: in the kernel by `perf stat`, and in Node by hooks. */
import { execFile } from 'node:child_process';
import { connect } from 'node:net';
import { json } from 'node:stream/consumers';
import { promisify } from 'node:util';
import type { TestCluster, TestMember } from '@understudy/testbed';
import type * as hooks from './count-hooks.mjs';

const HOOKS = new URL('./count-hooks.mjs', import.meta.url);
const SYSTEM_CALL = 'raw_syscalls:sys_enter';
const CONTEXT_SWITCH = 'sched:sched_switch';
/** The thread blocks, and so has to be woken up; one that is preempted does not count. */
const BLOCKS = 'prev_state&3';

type NodeCounts = typeof hooks.totals;
export type Counts = NodeCounts & Record<'systemCalls' | 'wakeUps' | 'seconds', number>;

const socketOf = ({ dataDir }: TestMember): string => `${dataDir}.counts`;

/** Starts the members of a prepared cluster with the hooks, and resolves when all are healthy. */
export async function startWithCounters({ members }: TestCluster): Promise<void> {
  for (const member of members) {
    member.process.start([], {
      NODE_OPTIONS: `--import=${HOOKS.href}`,
      COUNTS_SOCKET: socketOf(member),
      COUNTS_PEER_PORTS: members.map(({ peerUrl }) => new URL(peerUrl).port).join(),
    });
  }
  await Promise.all(members.map(({ process, clientUrl }) => process.answers(`${clientUrl}/health`)));
}

/** The sums over all members, and the command's output. The command's own work is not counted. */
export async function countDuring(
  { members }: TestCluster,
  command: readonly string[],
): Promise<{ counts: Counts; output: string }> {
  const pids = members.map(({ process }) => process.pid).join();
  const stat = ['stat', '-x,', '-p', pids, '-e', SYSTEM_CALL, '-e', CONTEXT_SWITCH, '--filter', BLOCKS];
  const totals = () => Promise.all(members.map((member) => json(connect(socketOf(member))) as Promise<NodeCounts>));

  const before = await totals();
  const beganMs = performance.now();
  const { stdout, stderr } = await promisify(execFile)('perf', [...stat, '--', ...command]);
  const seconds = (performance.now() - beganMs) / 1000;
  const after = await totals();

  const added = (name: keyof NodeCounts): number => sumOf(after, name) - sumOf(before, name);
  const counts = {
    systemCalls: perfCount(stderr, SYSTEM_CALL),
    wakeUps: perfCount(stderr, CONTEXT_SWITCH),
    handoffs: added('handoffs'),
    timers: added('timers'),
    peerMessages: added('peerMessages'),
    seconds,
  };
  return { counts, output: stdout };
}

function sumOf(members: readonly NodeCounts[], name: keyof NodeCounts): number {
  return members.reduce((sum, counts) => sum + counts[name], 0);
}

function perfCount(report: string, event: string): number {
  const count = new RegExp(`^(\\d+),,${event},`, 'm').exec(report)?.[1];
  if (count === undefined) throw new Error(`perf did not count ${event}:\n${report}`);
  return Number(count);
}
