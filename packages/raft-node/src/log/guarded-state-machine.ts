/**
 * Wraps the embedder's state machine, so that each request gets exactly one answer, even if the state machine throws or
 * calls back twice. A violation of the contract becomes an error that names the fault.
 */
import type { ConfChange, ConfState, SnapshotMeta } from '@understudy/raft-core';
import { RaftNodeError } from '../contracts/errors.js';
import type { Command, LongApply, StagedSnapshot, StateMachine, StateSnapshot } from '../contracts/state-machine.js';
import { checkSynchronous } from '../contracts/synchronous.js';

type Done<T> = (error: Error | null, value: T | null) => void;

export class GuardedStateMachine<Result, Local> implements StateMachine<Result, Local> {
  /** Flushes that have begun and not ended. */
  flushes = 0;

  constructor(private readonly machine: StateMachine<Result, Local>) {
    checkSynchronous(machine, ['apply']);
  }

  get durable(): SnapshotMeta {
    return this.machine.durable;
  }

  apply(command: Command<Local>): Result | LongApply<Result> {
    const result = this.machine.apply(command);
    if (!(result instanceof Promise)) return result;
    // The promise is not used, so a rejection must not go unhandled.
    result.catch(() => undefined);
    throw new Error(`apply gave a promise for entry ${command.index}; the state must be changed when it returns`);
  }

  applyConfChange(change: ConfChange | null, at: { index: number; term: number; confState: ConfState }): void {
    this.machine.applyConfChange(change, at);
  }

  appliedTo(index: number, term: number): void {
    this.machine.appliedTo(index, term);
  }

  flush(done: Done<SnapshotMeta>): void {
    this.flushes++;
    answeredOnce<SnapshotMeta>(
      (answer) => this.machine.flush(answer),
      (error, durable) => {
        this.flushes--;
        done(error, durable);
      },
    );
  }

  isFlushDue(): boolean {
    return this.machine.isFlushDue?.() ?? true;
  }

  openSnapshot(done: Done<StateSnapshot>): void {
    answeredOnce((answer) => this.machine.openSnapshot(answer), done);
  }

  async stageSnapshot(meta: SnapshotMeta, chunks: AsyncIterable<Uint8Array>): Promise<StagedSnapshot> {
    const staged: StagedSnapshot | undefined = await this.machine.stageSnapshot(meta, chunks);
    if (staged?.meta?.index === meta.index && typeof staged.hash === 'string') return staged;
    throw new RaftNodeError('damaged', `what was staged for the snapshot at ${meta.index} is none at that index`);
  }

  stagedSnapshot(): StagedSnapshot | null {
    return this.machine.stagedSnapshot();
  }

  installSnapshot(staged: StagedSnapshot, done: (error: Error | null) => void): void {
    answeredOnce((answer) => this.machine.installSnapshot(staged, (error) => answer(error, null)), done);
  }

  discardStaged(): void {
    this.machine.discardStaged();
  }

  async close(): Promise<void> {
    await this.machine.close();
  }
}

function answeredOnce<T>(begin: (answer: Done<T>) => void, done: Done<T>): void {
  let answered = false;
  const answer: Done<T> = (error, value) => {
    if (answered) return;
    answered = true;
    done(error ?? null, value);
  };
  try {
    begin(answer);
  } catch (error) {
    // After the answer, the exception may come from what the callback did.
    if (answered) throw error;
    answer(error instanceof Error ? error : new Error(String(error)), null);
  }
}
