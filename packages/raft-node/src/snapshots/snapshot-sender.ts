/**
 * Sends snapshots to peers. The core requests one through the log reader, which returns `unavailable` while the state
 * machine prepares it. The MsgSnap that the core then sends becomes a stream, whose end is reported back to the core.
 * There is one stream per peer, and a few in all, beside those of urgent learners. An opened snapshot serves every peer
 * that needs one while it is fresh, and is always closed.
 */
import type { ConfState, Message, Snapshot } from '@understudy/raft-core';
import { hexId } from '../contracts/logger.js';
import type { StateMachine, StateSnapshot } from '../contracts/state-machine.js';
import { writeSnapshotHeader } from '../wire/frame.js';
import { SnapshotBackoff } from './snapshot-backoff.js';
import type { SnapshotDelegation } from './snapshot-delegation.js';
import type { SnapshotPace, StreamSnapshot } from './stream-snapshot.js';

export interface SnapshotSenderDeps {
  readonly self: number;
  readonly stateMachine: Pick<StateMachine, 'durable' | 'openSnapshot'>;
  /** Index of the first entry in the log: a snapshot must reach to just before it, or further. */
  readonly firstIndex: () => number;
  /** Counts bytes sent to a learner; returns how long to wait before the next ones, milliseconds. */
  readonly spendOnLearner: (bytes: number, learner: number) => number;
  /** Whether the learner is needed as a voter. */
  readonly isUrgent: (learner: number) => boolean;
  /** Makes another member send the snapshot to this learner; null if none can. */
  readonly delegate: SnapshotDelegation['ask'] | null;
  /** The configuration that is in effect. */
  readonly confState: () => ConfState;
  /** `done` is called after an abort too. */
  readonly stream: StreamSnapshot;
  /** The snapshot is on its way. */
  readonly sent: (to: number) => void;
  readonly report: (to: number, outcome: 'finished' | 'failed') => void;
  readonly warn: (text: string, error: Error) => void;
}

export interface SnapshotSenderLimits {
  readonly maxSnapshotStreams: number;
  readonly maxLearnerSnapshots: number;
  readonly keepTicks: number;
}

/** An opened snapshot. */
interface View {
  readonly snapshot: StateSnapshot;
  readonly forCore: Snapshot;
  // Streams that read it.
  users: number;
  idleTicks: number;
  // No peer has been sent it yet: until then the log must be kept from its index on.
  waiting: boolean;
  // No longer offered; closed when the last user leaves.
  retired: boolean;
}

interface Stream {
  readonly to: number;
  readonly view: View;
  readonly message: Message;
  sentBytes: number;
  totalBytes: number;
  // The member that sends it.
  source: number;
  abort: () => void;
}

/** How far a snapshot on its way has come. */
export interface SnapshotProgress {
  readonly index: number;
  /** Handed to the transport. */
  readonly sentBytes: number;
  /** As the state machine estimated it; at least `sentBytes`. */
  readonly totalBytes: number;
  /** The member that sends it: the leader, or a voter on its behalf. */
  readonly source: number;
}

const NO_DATA = new Uint8Array(0);
/**
 * The snapshot is offered to the peer for which it was opened with an answer to a heartbeat, which may take a few
 * ticks.
 */
const MIN_OFFER_TICKS = 20;

export class SnapshotSender {
  #view: View | null = null;
  #opening = false;
  // The lowest index that the snapshot being opened may have.
  #openingFrom = 0;
  #lastBytes = 0;
  // No peer needs it any more: closed as soon as it is open.
  #discardOpening = false;
  // By peer.
  readonly #streams = new Map<number, Stream>();
  // Peers whose snapshots were promised to the core, and are not sent yet. They count like streams.
  readonly #promised = new Set<number>();
  // Peers whose last request met a limit on streams.
  readonly #queued = new Set<number>();
  // Learners whose last source failed: this member sends them their snapshots itself.
  readonly #fedHere = new Set<number>();
  readonly #backoff = new SnapshotBackoff();

  constructor(
    private readonly deps: SnapshotSenderDeps,
    private readonly limits: SnapshotSenderLimits,
  ) {}

  get streams(): number {
    return this.#streams.size;
  }

  /** Index of the snapshot that is open for a peer and not sent yet; Infinity if there is none. */
  get waitingFrom(): number {
    if (this.#opening) return this.#openingFrom;
    return this.#view?.waiting === true ? this.#view.snapshot.meta.index : Number.POSITIVE_INFINITY;
  }

  /** The size of the last opened snapshot, as the state machine estimated it; 0 before there was one. */
  get lastBytes(): number {
    return this.#lastBytes;
  }

  /** True if a snapshot is on its way to a learner, from here or from another member. */
  get feedsLearners(): boolean {
    return [...this.#streams.keys()].some((to) => this.#isLearner(to));
  }

  /** Null if none is being sent to it. */
  progress(to: number): SnapshotProgress | null {
    const stream = this.#streams.get(to);
    if (stream === undefined) return null;
    const { sentBytes, source, totalBytes } = stream;
    const { index } = stream.view.snapshot.meta;
    return { index, sentBytes, totalBytes: Math.max(totalBytes, sentBytes), source };
  }

  failures(to: number): number {
    return this.#backoff.failures(to);
  }

  repeatedFailure(to: number): string | null {
    return this.#backoff.repeatedFailure(to);
  }

  /** The peer whose snapshot must end before this one's begins; 0 for none. */
  waitsFor(to: number): number {
    return this.#queued.has(to) ? this.#blockerOf(to) : 0;
  }

  /** Called by the core, which sends the returned snapshot in its next Ready. */
  offer(to: number): Snapshot | 'unavailable' {
    this.#queued.delete(to);
    if (this.#backoff.isWaiting(to)) return 'unavailable';
    if (this.#blockerOf(to) !== 0) {
      this.#queued.add(to);
      return 'unavailable';
    }
    const view = this.#view;
    if (view !== null && this.#isFresh(view)) {
      this.#promised.add(to);
      return view.forCore;
    }
    if (view !== null) this.#retire(view);
    this.#open(to);
    return 'unavailable';
  }

  /** The promised snapshots were in the Ready that has just been handled. */
  readyHandled(): void {
    if (this.#promised.size > 0) this.#promised.clear();
  }

  send(message: Message): void {
    const { to } = message;
    const running = this.#streams.get(to);
    // A repeated request: a member without a state asks until the snapshot arrives.
    if (running !== undefined && sameOffer(running.message, message)) return;
    this.#abort(to);
    const view = this.#view;
    if (view === null || view.forCore !== message.snapshot || !has(view.forCore.confState, to)) {
      this.deps.report(to, 'failed');
      return;
    }
    view.waiting = false;
    this.deps.sent(to);
    const { self } = this.deps;
    const totalBytes = view.snapshot.sizeHint;
    const stream: Stream = { to, view, message, sentBytes: 0, totalBytes, source: self, abort: () => {} };
    this.#streams.set(to, stream);
    if (!this.#sendFromSource(stream)) this.#sendFromHere(stream);
  }

  /** Lets another member send a learner's snapshot, which costs this member least. */
  #sendFromSource(stream: Stream): boolean {
    const { delegate } = this.deps;
    const { message, to } = stream;
    if (delegate === null || !this.#isLearner(to) || this.#fedHere.has(to)) return false;
    const onProgress = (sentBytes: number, totalBytes: number) => {
      stream.sentBytes = sentBytes;
      stream.totalBytes = totalBytes;
    };
    const delegated = delegate(message, onProgress, (error) => this.#onStreamEnd(stream, error));
    if (delegated === null) return false;
    stream.source = delegated.source;
    stream.abort = () => delegated.stop();
    return true;
  }

  #sendFromHere(stream: Stream): void {
    const { message, to, view } = stream;
    view.users++;
    const header = writeSnapshotHeader(message, this.deps.self);
    const pace: SnapshotPace = {
      sent: (bytes) => {
        stream.sentBytes += bytes;
        return this.#isLearner(to) ? this.deps.spendOnLearner(bytes, to) : 0;
      },
    };
    const onEnd = (error: Error | null) => this.#onStreamEnd(stream, error);
    stream.abort = this.deps.stream(to, header, view.snapshot, onEnd, pace);
  }

  /** The peer no longer reports a fault, which may be why its snapshots failed. */
  faultEnded(peer: number): void {
    this.#backoff.faultEnded(peer);
  }

  /** The peer has connected again, so an outage may be why its snapshots failed. */
  peerReturned(peer: number): void {
    this.#backoff.peerReturned(peer);
  }

  tick(): void {
    this.#backoff.tick();
    const view = this.#view;
    if (view === null || view.users > 0) return;
    const keepTicks = view.waiting ? Math.max(this.limits.keepTicks, MIN_OFFER_TICKS) : this.limits.keepTicks;
    if (++view.idleTicks > keepTicks) this.#retire(view);
  }

  /**
   * Called when this member no longer leads, or when the state is about to be replaced: ends every stream, and closes
   * every snapshot.
   */
  abortAll(): void {
    for (const to of [...this.#streams.keys()]) this.#abort(to);
    if (this.#view !== null) this.#retire(this.#view);
    if (this.#opening) this.#discardOpening = true;
    this.#fedHere.clear();
    this.#queued.clear();
    this.#backoff.clear();
  }

  /**
   * True if the log continues from it, and every member is in its configuration; otherwise the member would refuse it.
   */
  #isFresh({ snapshot }: View): boolean {
    const { index, confState } = snapshot.meta;
    return index + 1 >= this.deps.firstIndex() && membersOf(this.deps.confState()).every((id) => has(confState, id));
  }

  #isLearner(id: number): boolean {
    return this.deps.confState().learners.includes(id);
  }

  /** A peer whose stream takes the last place under a limit; 0 if there is a place for this one. */
  #blockerOf(to: number): number {
    const { isUrgent } = this.deps;
    // A peer that is being sent a snapshot already does not count twice.
    if (this.#streams.has(to) || isUrgent(to)) return 0;
    const busy = [...new Set([...this.#streams.keys(), ...this.#promised])];
    const learners = this.#isLearner(to) ? busy.filter((id) => this.#isLearner(id)) : [];
    const counted = busy.filter((id) => !isUrgent(id));
    return learners[this.limits.maxLearnerSnapshots - 1] ?? counted[this.limits.maxSnapshotStreams - 1] ?? 0;
  }

  #open(to: number): void {
    if (this.#opening) {
      this.#discardOpening = false;
      return;
    }
    this.#opening = true;
    this.#openingFrom = this.deps.stateMachine.durable.index;
    this.deps.stateMachine.openSnapshot((error, snapshot) => {
      this.#opening = false;
      if (error !== null || snapshot === null) {
        this.#failed(to, 'opening a snapshot of the state', error ?? new Error('the state machine gave none'));
        return;
      }
      if (this.#discardOpening) {
        this.#discardOpening = false;
        snapshot.close();
        return;
      }
      this.#lastBytes = snapshot.sizeHint;
      const { index, term, confState } = snapshot.meta;
      const forCore: Snapshot = { index, term, confState, data: NO_DATA };
      this.#view = { snapshot, forCore, users: 0, idleTicks: 0, waiting: true, retired: false };
    });
  }

  #abort(to: number): void {
    const stream = this.#streams.get(to);
    if (stream === undefined) return;
    this.#streams.delete(to);
    stream.abort();
  }

  #onStreamEnd(stream: Stream, error: Error | null): void {
    const { source, to, view } = stream;
    if (source === this.deps.self) {
      view.users--;
      view.idleTicks = 0;
      if (view.retired && view.users === 0) view.snapshot.close();
      this.#fedHere.delete(to);
    } else if (error !== null) this.#fedHere.add(to);
    // The end of an aborted stream is not reported: the core has moved on.
    if (this.#streams.get(to) !== stream) return;
    this.#streams.delete(to);
    if (error === null) this.#backoff.succeeded(to);
    else {
      this.#failed(to, `sending a snapshot to member ${hexId(to)}`, error);
      // The cause may be in this view of the state, which does not see later repairs.
      if (source === this.deps.self && !view.retired) this.#retire(view);
    }
    this.deps.report(to, error === null ? 'finished' : 'failed');
  }

  #failed(to: number, text: string, error: Error): void {
    this.deps.warn(text, error);
    this.#backoff.failed(to, error.message);
  }

  #retire(view: View): void {
    view.retired = true;
    if (this.#view === view) this.#view = null;
    if (view.users === 0) view.snapshot.close();
  }
}

function sameOffer(a: Message, b: Message): boolean {
  return a.snapshot === b.snapshot && a.term === b.term && a.session === b.session;
}

function membersOf({ voters, learners, learnersNext }: ConfState): number[] {
  return [...voters, ...learners, ...learnersNext];
}

function has({ voters, votersOutgoing, learners, learnersNext }: ConfState, id: number): boolean {
  return voters.includes(id) || votersOutgoing.includes(id) || learners.includes(id) || learnersNext.includes(id);
}
