/** The events of a revision that is too large for memory, as a list that is read while it is sent. */
import type { Event, LongRevision, Mvcc } from '@understudy/mvcc';
import { RpcError, StatusCode, Event as WireEvent } from '@understudy/protocol';
import { forSlice, type Task } from '@understudy/protocol/internal';
import { StreamedList } from '@understudy/rpc-server';
import { fromState } from '../member/errors.js';
import type { Member } from '../member/member.js';

/** The limits of a piece. Its last event may exceed the bytes. */
export const PIECE_BYTES = 256 * 1024;
const PIECE_EVENTS = 1000;
/** Events read between two looks at the clock. */
const EVENTS_PER_STEP = 32;
/** Compaction waits this long for the client. */
const HOLD_MS = 30_000;

export class LongEvents extends StreamedList<Event> {
  readonly revision: number;
  readonly #member: Pick<Member, 'state' | 'config'>;
  /** The state that has the events: another one may take its place, out of a snapshot. */
  readonly #mvcc: Mvcc;
  readonly #events: LongRevision;
  readonly #hold: NodeJS.Timeout;
  /** The event that did not fit into the last piece, and those that were read with it. */
  #rest: Event[] = [];

  constructor(member: Pick<Member, 'state' | 'config'>, events: LongRevision) {
    super();
    this.revision = events.revision;
    this.#member = member;
    this.#mvcc = member.state.mvcc;
    this.#events = events;
    this.#hold = setTimeout(events.release, HOLD_MS).unref();
  }

  /** Must be run to its end first. Returns the number of events. */
  *prepare(): Task<number> {
    while (!this.#read((events) => events.prepare())) yield;
    return this.#events.count;
  }

  measure(add: (bytes: number) => void): boolean {
    const more = forSlice(() => {
      const events = this.#readSome();
      for (const event of events ?? []) add(WireEvent.sizeOf(event));
      return events !== null;
    });
    if (!more) this.#events.rewind();
    return more;
  }

  /** A piece is no larger than a request may be, unless it has a single event: clients size their buffers by that. */
  next(): Event[] | null {
    const maxBytes = Math.min(PIECE_BYTES, this.#member.config.maxRequestBytes);
    const piece: Event[] = [];
    let [bytes, isEnded] = [0, false];
    forSlice(() => {
      const events = this.#rest.length > 0 ? this.#rest : this.#readSome();
      isEnded = events === null;
      this.#rest = [];
      for (const event of events ?? []) {
        bytes += WireEvent.sizeOf(event);
        (bytes <= maxBytes || piece.length === 0 ? piece : this.#rest).push(event);
      }
      return !isEnded && bytes < maxBytes && piece.length < PIECE_EVENTS;
    });
    return isEnded && piece.length === 0 ? null : piece;
  }

  close(): void {
    clearTimeout(this.#hold);
    this.#events.release();
  }

  #readSome(): Event[] | null {
    return this.#read((events) => events.next(EVENTS_PER_STEP, PIECE_BYTES));
  }

  /** Throws an RpcError at which a client resumes its watches. It then learns whether its revision is compacted. */
  #read<T>(read: (events: LongRevision) => T): T {
    if (this.#events.isCompacted || this.#member.state.mvcc !== this.#mvcc) {
      const text = `understudy: revision ${this.revision} was compacted or replaced by a snapshot while its events were sent`;
      throw new RpcError(StatusCode.UNAVAILABLE, text, { retryable: true });
    }
    try {
      return read(this.#events);
    } catch (error) {
      throw fromState(error);
    }
  }
}
