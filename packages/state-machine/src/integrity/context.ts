/** What the tasks of verification and repair share. They belong to one database, and end when it closes or is replaced. */
import { setTimeout as delay } from 'node:timers/promises';
import type { SnapshotMeta } from '@understudy/raft-core';
import type { StateDatabase } from '../database/state-database.js';
import type { StateDirectory } from '../database/state-directory.js';
import type { Finding } from '../store/finding.js';
import { nextTurn } from '../store/store-calls.js';
import type { Findings } from './findings.js';

/** What they need of the `ReplicatedState`. */
export interface IntegrityHost {
  readonly directory: StateDirectory;
  /** False while the state waits for its first entry or snapshot. */
  hasState(): boolean;
  /** Runs `work` while no flush or install runs. */
  exclusively<T>(work: () => Promise<T>): Promise<T>;
  /** Only within `exclusively`. Rejects with a `corruptionError` while a half-applied entry waits for a repair. */
  flush(): Promise<SnapshotMeta>;
  /** Flushes are not durable from this call until `rebuilt`. */
  rebuilding(): Promise<void>;
  rebuilt(durable: SnapshotMeta): Promise<void>;
  /** With a saved index that has the corrupt versions, the state opens at the next start. */
  saveIndex(): void;
  /** The member must stop. */
  fail(error: Error): void;
}

export interface Context {
  readonly host: IntegrityHost;
  readonly database: StateDatabase;
  readonly findings: Findings;
  readonly signal: AbortSignal;
  report(finding: Finding): void;
  /** Lets `work` run in the background. If it rejects before `signal`, the member stops. */
  spawn(work: Promise<unknown>): void;
}

/** Waits, at least for the next turn. Rejects once the tasks are to end. */
export async function pause({ signal }: Pick<Context, 'signal'>, ms = 0): Promise<void> {
  await (ms === 0 ? nextTurn() : delay(ms, undefined, { ref: false, signal }));
  signal.throwIfAborted();
}

/** Flushes, and runs `work` before the next flush can begin. */
export function afterFlush<T>({ host, signal }: Context, work: (at: SnapshotMeta) => T | Promise<T>): Promise<T> {
  return host.exclusively(async () => {
    signal.throwIfAborted();
    return work(await host.flush());
  });
}
