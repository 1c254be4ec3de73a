/**
 * One turn: handles everything that came in since the last one. Proposals become one batch, reads one round, and the
 * core's Ready one log write and one frame per peer and lane. Writing the log and sending to followers run in parallel
 * (dissertation, section 10.2.1); frames are sent before this member applies.
 */
import {
  LOCAL_APPEND_THREAD,
  LOCAL_APPLY_THREAD,
  type Message,
  MessageType,
  type Ready,
  StateType,
} from '@understudy/raft-core';
import type { ResolvedOptions } from '../contracts/options.js';
import { REFUSAL_CODES } from '../requests/leader-requests.js';
import type { PendingProposal } from '../requests/pending-proposals.js';
import type { NodeComponents } from './node-components.js';
import type { NodeEffects } from './node-effects.js';
import { shapesOf } from './shapes.js';

/** The most Readys in one turn; the rest waits for the next one. */
const MAX_READYS = 16;

export class ReadyLoop<Result, Local> {
  readonly shapes: readonly object[];
  // The state in the last Ready of the core.
  #leader = 0;
  #state: StateType = StateType.Follower;
  // The storage threads' responses to this member itself, to be stepped next.
  #due: Message[] = [];
  // Called when everything is applied: a snapshot is about to be installed.
  #whenApplied: (() => void) | null = null;

  constructor(
    private readonly components: NodeComponents<Result, Local>,
    private readonly effects: Pick<NodeEffects, 'leaderChanged'>,
    private readonly options: Pick<ResolvedOptions, 'id' | 'maxAppendBytes'>,
  ) {
    this.shapes = shapesOf(components);
  }

  /** True when there is more to do: another turn is needed. */
  run(): boolean {
    const { applier, learners, proposals, raw, reads, receiver, compaction, unapplied } = this.components;
    const { outbox } = this.components.traffic;
    this.#submitProposals();
    this.#askReads();
    this.#takeReadys();
    outbox.flush();
    if (!applier.idle) {
      applier.run();
      unapplied.dropThrough(applier.applied);
      this.#takeReadys();
      outbox.flush();
    }
    reads.reached('committed', raw.commitIndex);
    receiver.settle(raw.snapshotPending);
    if (this.#whenApplied !== null && applier.idle) {
      const callback = this.#whenApplied;
      this.#whenApplied = null;
      compaction.suspend(callback);
    }
    learners.observe();
    return this.#due.length > 0 || applier.hasWork || !outbox.isEmpty || raw.hasReady() || proposals.due;
  }

  /** Calls back once everything that the core handed out is applied and no flush runs. */
  quiesce(callback: () => void): void {
    this.components.sender.abortAll();
    this.components.delegatedSender.abort();
    this.#whenApplied = callback;
  }

  /** A storage thread has finished its work: messages that depend on it may be sent. */
  onStorageDone(message: Message): void {
    const { responses } = message;
    for (let i = 0; i < responses.length; i++) this.#route(responses[i] as Message);
  }

  #submitProposals(): void {
    const { proposals, raw } = this.components;
    if (!proposals.due) return;
    const queue = proposals.takeQueue(raw.state === StateType.Leader ? raw.term : 0);
    let batch: Uint8Array[] = [];
    let bytes = 0;
    let first = 0;
    for (let i = 0; i < queue.length; i++) {
      const { payload } = queue[i] as PendingProposal<Result, Local>;
      batch.push(payload);
      bytes += payload.length;
      if (bytes < this.options.maxAppendBytes && i + 1 < queue.length) continue;
      this.#submitBatch(queue, first, batch);
      first = i + 1;
      batch = [];
      bytes = 0;
    }
  }

  #submitBatch(queue: readonly PendingProposal<Result, Local>[], first: number, batch: readonly Uint8Array[]): void {
    const { raw, proposals } = this.components;
    const result = raw.propose(batch);
    for (let i = first; i < first + batch.length; i++) {
      const proposal = queue[i] as PendingProposal<Result, Local>;
      if (!result.ok) {
        proposals.refuse(proposal, REFUSAL_CODES[result.reason], `the proposal was refused: ${result.reason}`);
        continue;
      }
      proposal.term = result.term;
      proposal.passedTo = result.index === 0 ? raw.lead : 0;
      proposal.provable = result.index !== 0 || raw.passesOnInTerm;
    }
  }

  #askReads(): void {
    const { raw, reads } = this.components;
    if (raw.lead === 0) reads.refuseUnlessElecting();
    else if (reads.due) raw.readIndex(reads.open());
  }

  #takeReadys(): void {
    const { raw } = this.components;
    for (let count = 0; count < MAX_READYS; count++) {
      const due = this.#due;
      if (due.length > 0) {
        this.#due = [];
        for (let i = 0; i < due.length; i++) raw.step(due[i] as Message);
      }
      if (!raw.hasReady()) return;
      this.#handle(raw.ready());
    }
  }

  #handle(ready: Ready): void {
    const { applier, reads, sender } = this.components;
    const { softState, readStates, messages } = ready;
    if (softState !== null) this.#onSoftState(softState.lead, softState.state);
    for (let i = 0; i < readStates.length; i++) {
      const { context, index } = readStates[i] as (typeof readStates)[number];
      reads.confirm(context, index, applier.applied);
    }
    for (let i = 0; i < messages.length; i++) this.#route(messages[i] as Message);
    sender.readyHandled();
  }

  #route(message: Message): void {
    const { to } = message;
    const { applier, faults, learners, priorities, raw, receiver, sender, traffic, unapplied, wheel, writer } =
      this.components;
    if (to === LOCAL_APPEND_THREAD) {
      if (message.snapshot !== null) receiver.taken();
      if (raw.state === StateType.Leader) unapplied.add(message.entries);
      writer.append(message, wheel.now);
    } else if (to === LOCAL_APPLY_THREAD) applier.add(message);
    else if (to === this.options.id) this.#due.push(message);
    else if (message.type === MessageType.Snap) sender.send(message);
    else {
      if (message.type === MessageType.App) {
        priorities.trimProbe(message);
        learners.onAppend(message);
      } else if (message.type === MessageType.HeartbeatResp) faults.stamp(message);
      traffic.outbox.add(message);
    }
  }

  #onSoftState(leader: number, state: StateType): void {
    const { proposals, raw, reads, requests, sender } = this.components;
    const changed = leader !== this.#leader;
    const stoppedLeading = this.#state === StateType.Leader && state !== StateType.Leader;
    this.#leader = leader;
    this.#state = state;
    if (stoppedLeading) sender.abortAll();
    if (changed && leader !== 0) for (const number of reads.leaderChanged()) raw.readIndex(number);
    if (changed) proposals.tryAgain();
    requests.onLeader(leader);
    this.effects.leaderChanged({ leader, term: raw.term, state });
  }
}
