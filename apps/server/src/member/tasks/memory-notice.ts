/**
 * Tells the cluster how much memory this member has for the state, so that no member proposes more. While the cluster's
 * version is too old for that, this member raises the alarm NOSPACE itself when the others have written too much.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Tasks } from '@understudy/cluster/internal/machine';
import { AlarmType } from '@understudy/mvcc';
import { commands } from '@understudy/state-machine';
import type { Member } from '../member.js';

const INTERVAL_MS = 100;

export function publishMemoryLimit(member: Member, tasks: Tasks): void {
  if (!Number.isFinite(member.memory.own.heapBytes)) return;
  let isBusy = false;
  tasks.every(INTERVAL_MS, () => {
    const work = isBusy || member.node.leader === 0 ? null : workOf(member);
    if (work === null) return;
    isBusy = true;
    work(member)
      .catch((error: unknown) => member.logger.debug({ err: error }, 'could not publish the memory limit yet'))
      .finally(() => {
        isBusy = false;
      });
  });
}

function workOf(member: Member): ((member: Member) => Promise<unknown>) | null {
  const { state, memory, id } = member;
  if (state.members.get(id) === undefined) return null;
  if (!member.supports(commands.setMemoryLimit)) return needsAlarm(member) ? raiseAlarm : null;
  const published = state.ladder.memoryLimits.find(({ memberId }) => memberId === id);
  return isDeepStrictEqual(published, memory.own) ? null : publish;
}

async function publish(member: Member): Promise<void> {
  const { heapBytes, totalBytes } = member.memory.own;
  const { ok } = await member.propose(commands.setMemoryLimit, member.memory.own);
  if (ok) member.logger.info({ heapBytes, totalBytes }, 'published the limit of memory for the state');
}

function needsAlarm({ state: { mvcc }, memory }: Member): boolean {
  return memory.shortage() !== null && !mvcc.alarms.active(AlarmType.noSpace) && !mvcc.stats().compacting;
}

async function raiseAlarm(member: Member): Promise<void> {
  // A member that is behind may not know yet that memory was freed.
  await member.readBarrier({ raw: null, timeoutMs: undefined });
  if (needsAlarm(member) && !member.memory.hasRoom()) await member.raiseAlarm(AlarmType.noSpace);
}
