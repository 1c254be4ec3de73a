/**
 * Calls the invariants for each event. Each hook documents whether the ledger is updated before or after it. The first
 * violation ends the run; it is stored, since the code under test may catch exceptions.
 */
import type { Message, SnapshotMeta } from '@understudy/raft-core';
import type { Command, LogWrite, RaftLog } from '@understudy/raft-node';
import type { StartState } from '@understudy/raft-node/testing';
import type { ClientOutcome, ClientRequest } from '../clients/request.js';
import type { Operation, OperationResult } from '../state/operation.js';
import { Violation } from '../violation.js';
import type { Check, LoadedFacts } from './check.js';
import type { Ledger } from './ledger.js';
import type { Observed } from './observed.js';

type Hook = Exclude<keyof Check, 'name'>;
type Listening<H extends Hook> = readonly (Check & Required<Pick<Check, H>>)[];

export class Checks {
  violation: Violation | null = null;
  /** How often an invariant was checked. */
  asked = 0;
  private readonly append: Listening<'onAppend'>;
  private readonly durable: Listening<'onDurable'>;
  private readonly send: Listening<'onSend'>;
  private readonly apply: Listening<'onApply'>;
  private readonly commit: Listening<'onCommit'>;

  constructor(
    private readonly ledger: Ledger,
    private readonly all: readonly Check[],
  ) {
    this.append = this.listening('onAppend');
    this.durable = this.listening('onDurable');
    this.send = this.listening('onSend');
    this.apply = this.listening('onApply');
    this.commit = this.listening('onCommit');
  }

  /** Runs checks; an exception ends the run. */
  guard(work: () => void): void {
    try {
      work();
    } catch (error) {
      if (error instanceof Violation) this.violation ??= error;
      throw error;
    }
  }

  fail(invariant: string, text: string): never {
    this.violation ??= new Violation(invariant, text);
    throw this.violation;
  }

  onLoaded(process: Observed, log: RaftLog): void {
    const facts: LoadedFacts = {
      ...log.hardState,
      first: log.firstIndex(),
      last: log.lastIndex(),
      termAt: (index) => log.term(index),
      recovering: log.recovering,
    };
    this.tell('onLoaded', (check) => check.onLoaded(process, facts));
  }

  onStart(process: Observed, start: StartState): void {
    this.tell('onStart', (check) => check.onStart(process, start));
    // The first entries of a cluster count as committed from the start.
    this.guard(() => this.note(process, process.seen.commit));
  }

  onRecoveryEnding(process: Observed): void {
    this.tell('onRecoveryEnding', (check) => check.onRecoveryEnding(process));
  }

  onRecovered(process: Observed): void {
    this.tell('onRecovered', (check) => check.onRecovered(process));
    this.ledger.member(process.id).before = null;
  }

  onAppend(process: Observed, write: LogWrite): void {
    this.asked += this.append.length;
    this.guard(() => {
      for (const check of this.append) check.onAppend(process, write);
    });
    this.ledger.queue(process.id, write);
  }

  onDurable(process: Observed, write: LogWrite): void {
    this.ledger.acknowledge(process.id, write);
    this.asked += this.durable.length;
    this.guard(() => {
      for (const check of this.durable) check.onDurable(process, write);
    });
  }

  onCompact(process: Observed, index: number): void {
    this.tell('onCompact', (check) => check.onCompact(process, index));
  }

  onSend(process: Observed, message: Message): void {
    this.asked += this.send.length;
    this.guard(() => {
      for (const check of this.send) check.onSend(process, message);
    });
  }

  onApply(process: Observed, command: Command<unknown>, operation: Operation, result: OperationResult): void {
    // Entries that commit in this event are also applied in it.
    if (process.core !== null && process.core.commit !== process.seen.commit)
      this.onCommit(process, process.core.commit);
    this.asked += this.apply.length;
    this.guard(() => {
      for (const check of this.apply) check.onApply(process, command, operation, result);
    });
  }

  onStateDurable(process: Observed, meta: SnapshotMeta): void {
    this.tell('onStateDurable', (check) => check.onStateDurable(process, meta));
    this.ledger.member(process.id).stateIndex = meta.index;
  }

  onStateReplaced(process: Observed): void {
    if (process.state !== null) this.ledger.member(process.id).stateIndex = process.state.durable.index;
    this.tell('onStateReplaced', (check) => check.onStateReplaced(process));
  }

  onEnd(process: Observed): void {
    this.tell('onEnd', (check) => check.onEnd(process));
  }

  onInvoke(request: ClientRequest): void {
    this.tell('onInvoke', (check) => check.onInvoke(request));
  }

  onOutcome(request: ClientRequest, outcome: ClientOutcome): void {
    this.tell('onOutcome', (check) => check.onOutcome(request, outcome));
  }

  onPromote(process: Observed, learner: number): void {
    this.tell('onPromote', (check) => check.onPromote(process, learner));
  }

  /** Called after each event of a process: checks each change once. */
  afterEvent(process: Observed): void {
    const { core, seen } = process;
    if (core === null || process.failure !== null) return;
    this.asked++;
    const { term, commit, applied } = core;
    if (term !== seen.term) {
      const before = seen.term;
      seen.term = term;
      this.tell('onTerm', (check) => check.onTerm(process, before));
    }
    if (core.isLeader && seen.leaderTerm !== term) {
      seen.leaderTerm = term;
      this.tell('onLeader', (check) => check.onLeader(process));
    }
    if (commit !== seen.commit) this.onCommit(process, commit);
    if (applied !== seen.applied) {
      const before = seen.applied;
      seen.applied = applied;
      this.tell('onApplied', (check) => check.onApplied(process, before));
    }
  }

  private onCommit(process: Observed, commit: number): void {
    const before = process.seen.commit;
    process.seen.commit = commit;
    this.asked += this.commit.length;
    this.guard(() => {
      for (const check of this.commit) check.onCommit(process, before);
    });
    if (commit <= this.ledger.commit) return;
    this.tell('onFirstCommit', (check) => check.onFirstCommit(process, commit));
    this.guard(() => this.note(process, commit));
  }

  private note(process: Observed, commit: number): void {
    const { queued } = this.ledger.member(process.id);
    for (let index = this.ledger.commit + 1; index <= commit; index++) {
      const known = this.ledger.known(index, queued.term(index));
      if (known === undefined) {
        this.fail('commit-quorum', `member ${process.id} commits ${index}; no log was ever given that entry`);
      }
      this.ledger.addCommitted(known.entry);
    }
  }

  private tell<H extends Hook>(hook: H, call: (check: Check & Required<Pick<Check, H>>) => void): void {
    const listening = this.listening(hook);
    this.asked += listening.length;
    this.guard(() => {
      for (const check of listening) call(check);
    });
  }

  private readonly byHook = new Map<Hook, readonly Check[]>();

  private listening<H extends Hook>(hook: H): Listening<H> {
    let found = this.byHook.get(hook);
    if (found === undefined) {
      found = this.all.filter((check) => check[hook] !== undefined);
      this.byHook.set(hook, found);
    }
    return found as Listening<H>;
  }
}
