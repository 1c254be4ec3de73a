/**
 * The last events of the cluster, as rows of the ladder table. Each event has a row of its own, and takes that of the
 * oldest when the ring is full. So a flush writes only what is new, and nothing is ever deleted. Deletions have places
 * after those of the ring, so they displace no other event.
 */

import type { StoreWrite } from '@understudy/store';
import { withVersion } from '@understudy/store/internal';
import type { DeletionRecord } from '../records/deletion-record.js';
import { EVENT_VERSION, type EventRecord } from '../records/event-record.js';
import { keptDeletions } from './kept-deletions.js';

/** The second byte of the keys; the place follows. */
export const EVENT_ROWS = 10;
/** Part of the format: the place of the n-th event that is no deletion is n modulo this. */
const PLACES = 500;

/** The sequence counts all events from 1. */
type Numbered<Event> = Event & { readonly sequence: number };

export class EventRing {
  readonly #prefix: number;
  readonly #places: Numbered<EventRecord>[] = [];
  /** The place of the newest of those. */
  #newest = 0;
  /** By place, from `PLACES` on. */
  readonly #deletions: Numbered<DeletionRecord>[] = [];
  /** written <= last */
  #written = 0;
  #last = 0;
  #lastDeletionRevision = 0;

  constructor(prefix: number) {
    this.#prefix = prefix;
  }

  /** The sequence of the newest event; 0 if there is none. */
  get last(): number {
    return this.#last;
  }

  /** 0 if there is no deletion. */
  get lastDeletionRevision(): number {
    return this.#lastDeletionRevision;
  }

  /** The kept events with a greater sequence, oldest first. */
  after(sequence: number): Numbered<EventRecord | DeletionRecord>[] {
    return this.#rowsAfter(sequence).map(({ event }) => event);
  }

  /** An event that is kept already is ignored: a member proposes it again if it did not learn the outcome. */
  add(event: EventRecord): void {
    if (this.#places.some((kept) => isSame(kept, event))) return;
    this.#newest = (this.#newest + 1) % PLACES;
    this.#places[this.#newest] = { ...event, sequence: ++this.#last };
  }

  /** Those up to `lastDeletionRevision` are ignored: a new leader may propose them again. */
  addDeletions(deletions: readonly DeletionRecord[]): void {
    const known = this.#lastDeletionRevision;
    const kept = new Set(keptDeletions([...this.#deletions, ...deletions.filter(({ revision }) => revision > known)]));
    const free = this.#deletions.flatMap((deletion, at) => (kept.has(deletion) ? [] : at));
    for (const deletion of kept) {
      if (deletion.revision <= known) continue;
      this.#deletions[free.pop() ?? this.#deletions.length] = { ...deletion, sequence: ++this.#last };
      this.#lastDeletionRevision = deletion.revision;
    }
  }

  takeWrites(): StoreWrite[] {
    const rows = this.#rowsAfter(this.#written);
    this.#written = this.#last;
    return rows.map(({ place, event }) => {
      const key = Uint8Array.of(this.#prefix, EVENT_ROWS, place >> 8, place & 0xff);
      return { type: 'put', key, value: withVersion(EVENT_VERSION, event) };
    });
  }

  /** `key` and `content` are those of a row, in any order. */
  load(key: Uint8Array, content: unknown): void {
    const event = content as Numbered<EventRecord | DeletionRecord>;
    const place = Buffer.from(key).readUInt16BE(2);
    if ('ranges' in event) {
      this.#deletions[place - PLACES] = event;
      this.#lastDeletionRevision = Math.max(this.#lastDeletionRevision, event.revision);
    } else {
      if (event.sequence > (this.#places[this.#newest]?.sequence ?? 0)) this.#newest = place;
      this.#places[place] = event;
    }
    this.#last = Math.max(this.#last, event.sequence);
    this.#written = this.#last;
  }

  #rowsAfter(sequence: number): { place: number; event: Numbered<EventRecord | DeletionRecord> }[] {
    if (sequence >= this.#last) return [];
    const rows = [
      ...this.#places.flatMap((event, place) => ({ place, event })),
      ...this.#deletions.flatMap((event, at) => ({ place: PLACES + at, event })),
    ];
    return rows.filter(({ event }) => event.sequence > sequence).sort((a, b) => a.event.sequence - b.event.sequence);
  }
}

function isSame(a: EventRecord, b: EventRecord): boolean {
  return a.timeMs === b.timeMs && a.member === b.member && a.text === b.text && a.outcome === b.outcome;
}
