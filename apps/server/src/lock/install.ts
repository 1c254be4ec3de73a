/** Locks and elections, which share one queue. */
import type { FeatureContext } from '../dispatch/feature.js';
import { kvCalls } from '../kv/kv-service.js';
import { leaseCalls } from '../lease/lease-service.js';
import { maxGatheredBytes } from '../member/memory-budget.js';
import { addElectionService } from './election-service.js';
import { LockQueue } from './lock-queue.js';
import { addLockService } from './lock-service.js';
import { QueueViews } from './queue-view.js';

export function installLocks({ table, member, leaderCalls, access }: FeatureContext): void {
  const views = new QueueViews({ state: member.state, memory: { freeBytes: maxGatheredBytes(member.memory.own) } });
  const deps = { member, views, ...kvCalls(member), ...leaseCalls(member, leaderCalls) };
  const queue = new LockQueue(deps);
  addLockService(table, queue, deps);
  addElectionService(table, { ...deps, queue, access });
}
