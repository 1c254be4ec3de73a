import { MemoryDisk } from '@understudy/store/testing';
import { expect, it, onTestFinished, vi } from 'vitest';
import { faultNumber, ownFault } from '../src/member/health/faults.js';
import { OwnHealth } from '../src/member/health/own-health.js';
import { pass } from './fake-clock.js';
import { scriptedMember } from './scripted-member.js';

const HEALTHY = { isFull: false, isHung: false, voteProven: true, behindMs: 0, leader: 1 };

async function watched(trouble: Partial<typeof HEALTHY>) {
  const now = { ...HEALTHY, ...trouble };
  const { member, node } = await scriptedMember();
  Object.assign(node, { leader: now.leader, peers: { 1: { behindMs: now.behindMs } } });
  const health = new OwnHealth(member, {
    disk: new MemoryDisk(),
    log: { appendAgeMs: () => Number(now.isHung), statistics: () => ({ batches: 0 }), recovering: now } as never,
    logProgress: () => 0,
    state: { isWriting: () => false, progress: () => 0 },
    isFull: () => now.isFull,
  });
  onTestFinished(() => health.stop());
  return { node, now };
}

it.each([
  [{}, 11_000, null, 0],
  [{ voteProven: false }, 0, 'vote-lost', 0],
  [{ isFull: true }, 6000, 'disk-full', 2],
  [{ isFull: true, leader: 2 }, 6000, 'disk-full', 0],
  [{ isHung: true }, 4000, null, 0],
  [{ isHung: true }, 6000, 'disk-stalled', 0],
  [{ isHung: true, behindMs: 5000 }, 6000, 'disk-stalled', 1],
  [{ isHung: true }, 11_000, 'disk-stalled', 1],
])('a member with %o for %i ms reports %s, and tries %i handovers', async (trouble, ms, fault, handovers) => {
  const { node, now } = await watched(trouble);
  await pass(ms);
  expect(ownFault(node)).toBe(fault);
  expect(node.transferLeadership).toHaveBeenCalledTimes(handovers);
  Object.assign(now, HEALTHY);
  await pass(200);
  expect(ownFault(node)).toBeNull();
});

it('a pause of the process does not count as a stall of the disk', async () => {
  const { node } = await watched({ isHung: true });
  vi.clearAllTimers();
  await pass(60_000);
  node.emit('tick');
  expect(ownFault(node)).toBeNull();
});

it('faults keep their numbers on the wire', () => {
  expect(([null, 'disk-stalled', 'disk-full', 'disk-failed', 'vote-lost'] as const).map(faultNumber)).toEqual([
    0, 1, 2, 3, 4,
  ]);
});
