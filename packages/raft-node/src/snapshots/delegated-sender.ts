/**
 * Sends a snapshot of this member's own state to a learner, at the leader's request. The member must be in sync and not
 * recovering. It sends the configuration of its snapshot's index; the learner answers the leader. One at a time; it
 * ends when that leadership ends.
 */
import { type ConfState, isMember, Message, MessageType, type RawNode } from '@understudy/raft-core';
import { hexId } from '../contracts/logger.js';
import type { StateMachine, StateSnapshot } from '../contracts/state-machine.js';
import { type DelegationRequest, encodeStatus } from '../wire/delegation-messages.js';
import { writeSnapshotHeader } from '../wire/frame.js';
import type { StreamSnapshot } from './stream-snapshot.js';

export interface DelegatedSenderDeps {
  readonly self: number;
  readonly raw: RawNode;
  readonly stateMachine: Pick<StateMachine, 'openSnapshot'>;
  readonly applied: () => number;
  readonly confState: () => ConfState;
  readonly send: (to: number, message: Uint8Array) => void;
  readonly stream: StreamSnapshot;
  readonly spend: (bytes: number) => number;
  /** Sets the rate from now on. */
  readonly pace: (bytesPerSecond: number) => void;
}

interface Feed {
  readonly leader: number;
  readonly ask: DelegationRequest;
  sentBytes: number;
  totalBytes: number;
  abort: () => void;
}

const NO_DATA = new Uint8Array(0);

export class DelegatedSender {
  #feed: Feed | null = null;

  constructor(private readonly deps: DelegatedSenderDeps) {}

  onRequest(leader: number, ask: DelegationRequest): void {
    const refusal = this.#refusal(leader, ask);
    const feed: Feed = { leader, ask, sentBytes: 0, totalBytes: 0, abort: () => {} };
    if (refusal !== null) {
      this.#report(feed, 'failed', refusal);
      return;
    }
    this.#feed = feed;
    this.deps.stateMachine.openSnapshot((error, snapshot) => {
      if (error !== null || snapshot === null) this.#end(feed, error ?? new Error('there is no snapshot'));
      else if (this.#feed !== feed) snapshot.close();
      else this.#stream(feed, snapshot);
    });
  }

  onCancel(leader: number, id: number): void {
    const feed = this.#feed;
    if (feed !== null && feed.leader === leader && feed.ask.id === id) this.abort();
  }

  onRate(leader: number, id: number, bytesPerSecond: number): void {
    const feed = this.#feed;
    if (feed !== null && feed.leader === leader && feed.ask.id === id) this.deps.pace(bytesPerSecond);
  }

  /** Reports the progress; ends when another term begins. A source that is cut off knows no leader, and continues. */
  tick(): void {
    const feed = this.#feed;
    if (feed === null) return;
    const { raw } = this.deps;
    if (raw.term === feed.ask.term) this.#report(feed, 'sending', '');
    else this.abort();
  }

  /** Stops sending: the state is about to be replaced, or the member stops. */
  abort(): void {
    const feed = this.#feed;
    this.#feed = null;
    if (feed === null) return;
    feed.abort();
    this.#report(feed, 'failed', 'it was stopped');
  }

  #refusal(leader: number, { index, learner, term }: DelegationRequest): string | null {
    const { applied, confState, raw } = this.deps;
    const { lead, recovery, stateLost } = raw.status();
    if (lead !== leader || raw.term !== term) return `its leader is ${hexId(lead)} of term ${raw.term}`;
    if (recovery !== null || stateLost) return 'it recovers';
    if (applied() < index) return `it has applied ${applied()}, not ${index}`;
    if (!isMember(confState(), learner)) return `member ${hexId(learner)} is not in the configuration of the source`;
    return this.#feed === null ? null : `it is sending one to member ${hexId(this.#feed.ask.learner)}`;
  }

  #stream(feed: Feed, snapshot: StateSnapshot): void {
    const { self, spend, stream } = this.deps;
    const { learner, session, term } = feed.ask;
    const { confState, index, term: snapshotTerm } = snapshot.meta;
    // Sent in the leader's name, so that the learner answers the leader.
    const message = new Message(MessageType.Snap, learner, feed.leader, term);
    message.session = session;
    message.snapshot = { index, term: snapshotTerm, confState, data: NO_DATA };
    const pace = {
      sent: (bytes: number) => {
        feed.sentBytes += bytes;
        return spend(bytes);
      },
    };
    feed.totalBytes = snapshot.sizeHint;
    feed.abort = stream(
      learner,
      writeSnapshotHeader(message, self),
      snapshot,
      (error) => {
        snapshot.close();
        this.#end(feed, error);
      },
      pace,
    );
  }

  #end(feed: Feed, error: Error | null): void {
    if (this.#feed !== feed) return;
    this.#feed = null;
    this.#report(feed, error === null ? 'finished' : 'failed', error?.message ?? '');
  }

  #report(
    { ask, leader, sentBytes, totalBytes }: Feed,
    state: 'sending' | 'finished' | 'failed',
    reason: string,
  ): void {
    const status = { id: ask.id, state, sentBytes, totalBytes: Math.max(totalBytes, sentBytes), reason };
    this.deps.send(leader, encodeStatus(status));
  }
}
