/**
 * Splits a batch of events into answers of a limited size: between revisions, and within a revision only if the client
 * accepts fragments. The revision of an answer is the last one that it completes, so that a client may resume after it.
 */
import { type Event, RESULT_BYTES, type WatchBatch } from '@understudy/mvcc';

/** The size of an event without its keys and values. */
const EVENT_OVERHEAD_BYTES = 64;
/** This many events are encoded in about a millisecond. */
const MAX_EVENTS = 2000;

export interface WatchFragment {
  readonly revision: number;
  readonly events: Event[];
  /** The rest of its last revision comes in the next piece. */
  readonly fragment: boolean;
}

export function splitBatch(batch: WatchBatch, fragments: boolean, maxBytes: number): WatchFragment[] {
  const { events } = batch;
  // A deletion may have very many events.
  const isOneRevision = events[0]?.kv.modRevision === events.at(-1)?.kv.modRevision;
  if (isOneRevision && !fragments) return [{ revision: batch.revision, events, fragment: false }];
  const pieces: WatchFragment[] = [];
  let begin = 0;
  let bytes = 0;
  let previous = 0;
  for (let at = 0; at < events.length; at++) {
    const event = events[at] as Event;
    const size = sizeOf(event);
    const revision = event.kv.modRevision;
    const isFull = bytes + size > maxBytes || at - begin === MAX_EVENTS;
    if (isFull && at > begin && (fragments || revision !== previous)) {
      pieces.push({ revision: previous, events: events.slice(begin, at), fragment: revision === previous });
      begin = at;
      bytes = 0;
    }
    bytes += size;
    previous = revision;
  }
  pieces.push({ revision: batch.revision, events: begin === 0 ? events : events.slice(begin), fragment: false });
  return pieces;
}

/** The memory that a batch takes until it is sent. */
export function memoryOf({ events }: WatchBatch): number {
  let bytes = 0;
  for (const event of events) bytes += RESULT_BYTES + sizeOf(event);
  return bytes;
}

function sizeOf({ kv, prevKv }: Event): number {
  const previous = prevKv === undefined ? 0 : prevKv.key.length + prevKv.value.length + EVENT_OVERHEAD_BYTES;
  return kv.key.length + kv.value.length + EVENT_OVERHEAD_BYTES + previous;
}
