/** An empty state of keys on a store in memory. */
import { type Memory, Mvcc, type MvccOptions } from '@understudy/mvcc';
import { EMPTY_CONF_STATE } from '@understudy/raft-core';
import { MemoryMedium, MemoryStore } from '@understudy/store/testing';
import { MemoryBudget } from '../src/member/memory-budget.js';
import { createLogger } from '../src/telemetry/logger.js';

export interface MemoryMvcc {
  readonly mvcc: Mvcc;
  readonly store: MemoryStore;
}

export function openMemoryMvcc(options: MvccOptions = {}): Promise<MemoryMvcc> {
  return new Promise((resolve, reject) => {
    const store = new MemoryStore({ medium: new MemoryMedium() });
    Mvcc.open({ store, prefix: 1, expectedSum: null }, options, (error, outcome) => {
      if (outcome?.ok === true) resolve({ mvcc: outcome.mvcc, store });
      else reject(error);
    });
  });
}

/** Moves all records from memory to the store. */
export async function flushMvcc({ mvcc, store }: MemoryMvcc): Promise<void> {
  const { writes } = mvcc.collectFlush();
  await new Promise<void>((resolve, reject) => {
    store.batch(writes, { sync: true }, (error) => (error === null ? resolve() : reject(error)));
  });
  mvcc.flushed();
}

/** Of a member that is alone. Default: it has no limit. */
export function roomOf(mvcc: Mvcc, memoryLimit?: Memory, cluster: object = {}): MemoryBudget {
  const state = {
    mvcc,
    confState: EMPTY_CONF_STATE,
    ladder: { memoryLimits: [] },
    members: new Map([[1, { name: 'alone' }]]),
  };
  return new MemoryBudget({
    id: 1,
    state: { ...state, ...cluster } as never,
    logger: createLogger('alone', 'silent', 'json'),
    memoryLimit,
  });
}
