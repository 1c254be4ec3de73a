/**
 * The last events of the cluster, as rows of the ladder table. Each event has a row of its own, and takes that of the
 * oldest when the ring is full. So a flush writes only what is new, and nothing is ever deleted.
 */

import type { StoreWrite } from '@understudy/store';
import { withVersion } from '@understudy/store/internal';
import { EVENT_VERSION, type EventRecord } from '../records/event-record.js';

/** The second byte of the keys; the place in the ring follows. */
export const EVENT_ROWS = 10;
/** Part of the format: the place of an event is its sequence modulo this. */
const PLACES = 500;

interface NumberedEvent extends EventRecord {
  /** From 1, without gaps. */
  readonly sequence: number;
}

export class EventRing {
  readonly #prefix: number;
  readonly #places: NumberedEvent[] = [];
  /** written <= last */
  #written = 0;
  #last = 0;

  constructor(prefix: number) {
    this.#prefix = prefix;
  }

  /** The sequence of the newest event; 0 if there is none. */
  get last(): number {
    return this.#last;
  }

  /** The kept events with a greater sequence, oldest first. */
  after(sequence: number): NumberedEvent[] {
    const first = Math.max(sequence, this.#last - PLACES) + 1;
    return Array.from(
      { length: this.#last - first + 1 },
      (_, at) => this.#places[(first + at) % PLACES] as NumberedEvent,
    );
  }

  /** An event that is kept already is ignored: a member proposes it again if it did not learn the outcome. */
  add(event: EventRecord): void {
    if (this.#places.some((kept) => isSame(kept, event))) return;
    this.#last += 1;
    this.#places[this.#last % PLACES] = { ...event, sequence: this.#last };
  }

  takeWrites(): StoreWrite[] {
    const events = this.after(this.#written);
    this.#written = this.#last;
    return events.map((event) => {
      const place = event.sequence % PLACES;
      const key = Uint8Array.of(this.#prefix, EVENT_ROWS, place >> 8, place & 0xff);
      return { type: 'put', key, value: withVersion(EVENT_VERSION, event) };
    });
  }

  /** `content` is that of a row, in any order. */
  load(content: unknown): void {
    const event = content as NumberedEvent;
    this.#places[event.sequence % PLACES] = event;
    this.#last = Math.max(this.#last, event.sequence);
    this.#written = this.#last;
  }
}

function isSame(a: EventRecord, b: EventRecord): boolean {
  return a.timeMs === b.timeMs && a.member === b.member && a.text === b.text && a.outcome === b.outcome;
}
