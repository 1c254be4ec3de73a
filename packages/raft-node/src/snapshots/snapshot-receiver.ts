/**
 * Receives a snapshot. It is staged and verified, then stepped into the core. If the core accepts it, it is installed:
 * durable intent, swap of the state, one log write that begins after it, and only then the answer. Nothing is applied
 * or flushed meanwhile. A snapshot that the core does not accept is deleted.
 */
import type { Message, SnapshotMeta } from '@understudy/raft-core';
import { RaftNodeError } from '../contracts/errors.js';
import type { LogWrite, RaftLog } from '../contracts/raft-log.js';
import type { StagedSnapshot, StateMachine } from '../contracts/state-machine.js';
import { readSnapshotHeader } from '../wire/frame.js';

export interface SnapshotReceiverDeps {
  readonly self: number;
  readonly log: RaftLog;
  readonly stateMachine: Pick<StateMachine, 'installSnapshot' | 'discardStaged'>;
  readonly term: () => number;
  readonly commit: () => number;
  /** There is no state: any snapshot from which the log continues is accepted. */
  readonly stateLost: () => boolean;
  /** The state is the snapshot's, and the log stays as it is. */
  readonly restoreState: (meta: SnapshotMeta) => void;
  /** Steps a snapshot that the core will refuse, so that the core answers it. */
  readonly answer: (message: Message) => void;
  /** Calls back once nothing is being applied, flushed or streamed from the state any more. */
  readonly quiesce: (callback: () => void) => void;
  readonly installed: (message: Message) => void;
  readonly fail: (error: Error) => void;
}

type Phase = 'idle' | 'staging' | 'stepping' | 'installing';

export class SnapshotReceiver {
  #phase: Phase = 'idle';
  // Set from `stepping` on.
  #staged: StagedSnapshot | null = null;

  constructor(private readonly deps: SnapshotReceiverDeps) {}

  get busy(): boolean {
    return this.#phase !== 'idle';
  }

  get installing(): boolean {
    return this.#phase === 'installing';
  }

  /** Whether the offer would be accepted if no other snapshot were being received. */
  wants(from: number, header: Uint8Array): boolean {
    return this.#objectionTo(readSnapshotHeader(header, from, this.deps.self)) === null;
  }

  /** Checks the offer of a peer, and throws if it is refused. Call `staged` or `stagingFailed` afterwards. */
  accept(from: number, header: Uint8Array): Message {
    const message = readSnapshotHeader(header, from, this.deps.self);
    const objection = this.#objectionTo(message);
    if (objection !== null) {
      // The core sends the leader the last index of the log.
      if (message.term >= this.deps.term() && !this.deps.stateLost()) this.deps.answer(message);
      refuse(objection);
    }
    if (this.#phase !== 'idle') refuse(`at ${message.snapshot?.index} while another is ${this.#phase}`);
    this.#phase = 'staging';
    return message;
  }

  #objectionTo(message: Message): string | null {
    const { commit, log, stateLost, term } = this.deps;
    const index = message.snapshot?.index ?? 0;
    if (message.term < term()) return `from term ${message.term}; the term here is ${term()}`;
    if (stateLost()) return index + 1 < log.firstIndex() ? `at ${index}; the log begins at ${log.firstIndex()}` : null;
    return index <= commit() ? `at ${index}; the log is committed to ${commit()}` : null;
  }

  stagingFailed(): void {
    this.#phase = 'idle';
  }

  /** Before the message is stepped into the core. */
  stepping(staged: StagedSnapshot): void {
    this.#phase = 'stepping';
    this.#staged = staged;
  }

  /** The core accepted it: it is in a StorageAppend, which may have to wait for writes before it. */
  taken(): void {
    this.#phase = 'installing';
  }

  /**
   * Called after the following Readys. `pending`: the core has not decided yet, since earlier entries must be applied
   * first, or the Ready with its decision is still to come. A snapshot that it refused is deleted.
   */
  settle(pending: boolean): void {
    if (this.#phase !== 'stepping' || pending) return;
    this.#phase = 'idle';
    this.#staged = null;
    this.deps.stateMachine.discardStaged();
  }

  /**
   * True if the log durably holds the entry that the snapshot ends with, and only the state is lost: then the log
   * stays.
   */
  restoresState({ meta }: StagedSnapshot): boolean {
    const { log, stateLost } = this.deps;
    return stateLost() && log.term(meta.index) === meta.term;
  }

  /**
   * Installs the snapshot and keeps the log. No intent is needed: until the snapshot is installed, a start finds no
   * state and requests one again.
   */
  restore(message: Message, staged: StagedSnapshot): void {
    this.#phase = 'installing';
    const { fail, installed, quiesce, restoreState, stateMachine } = this.deps;
    quiesce(() =>
      stateMachine.installSnapshot(staged, (error) => {
        if (error !== null) return fail(error);
        this.#phase = 'idle';
        restoreState(staged.meta);
        installed(message);
      }),
    );
  }

  /** `write` goes to the log once the state is installed. */
  install(message: Message, write: LogWrite, done: () => void): void {
    const { log, stateMachine, quiesce, installed, fail } = this.deps;
    const staged = this.#staged;
    if (staged === null || staged.meta.index !== message.snapshot?.index) {
      fail(new Error(`the core installs a snapshot at ${message.snapshot?.index}; ${staged?.meta.index} is staged`));
      return;
    }
    const step = (next: () => void) => (error: Error | null) => (error === null ? next() : fail(error));
    const { index, term, confState } = staged.meta;
    quiesce(() =>
      log.beginInstall(
        { index, term, confState, hash: staged.hash },
        step(() =>
          stateMachine.installSnapshot(
            staged,
            step(() =>
              log.append(
                write,
                step(() => {
                  this.#phase = 'idle';
                  this.#staged = null;
                  installed(message);
                  done();
                }),
              ),
            ),
          ),
        ),
      ),
    );
  }
}

function refuse(what: string): never {
  throw new RaftNodeError('snapshot-refused', `snapshot ${what}`);
}
