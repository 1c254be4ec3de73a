/**
 * Batches of events as answers. Watches that get the same events get the same header and list, which are then made and
 * encoded once: a change of a key with a thousand watchers is mostly that.
 */
import type { Event, WatchBatch } from '@understudy/mvcc';
import type { ResponseHeader, WatchResponse } from '@understudy/protocol';
import { splitBatch } from './watch-fragments.js';

/** A watch id as the client chose it: a number if that is exact. */
export type WatchId = WatchResponse['watchId'];

interface Made {
  readonly watchId: WatchId;
  readonly batch: WatchBatch;
  readonly fragments: boolean;
  readonly answers: readonly WatchResponse[];
}

export class WatchAnswers {
  readonly #header: (revision: number) => ResponseHeader;
  readonly #maxBytes: number;
  /** Kept for the rest of the callback, in which the state notifies all watches of a change. */
  #last: Made | null = null;

  constructor(header: (revision: number) => ResponseHeader, maxBytes: number) {
    this.#header = header;
    this.#maxBytes = maxBytes;
  }

  /** The objects are shared with other streams: do not change them. */
  to(watchId: WatchId, batch: WatchBatch, fragments: boolean): readonly WatchResponse[] {
    const last = this.#last;
    if (last !== null && last.fragments === fragments && isSame(last.batch, batch)) {
      return last.watchId === watchId ? last.answers : last.answers.map((answer) => withId(answer, watchId));
    }
    const answers = splitBatch(batch, fragments, this.#maxBytes).map(({ revision, events, fragment }) =>
      answerOf(this.#header(revision), watchId, events, fragment),
    );
    if (last === null) {
      process.nextTick(() => {
        this.#last = null;
      });
    }
    this.#last = { watchId, batch, fragments, answers };
    return answers;
  }
}

function withId({ header, fragment, events }: WatchResponse, watchId: WatchId): WatchResponse {
  return answerOf(header, watchId, events, fragment);
}

export function answerOf(
  header: WatchResponse['header'],
  watchId: WatchId,
  events: WatchResponse['events'],
  fragment: boolean,
): WatchResponse {
  return { header, watchId, created: false, canceled: false, compactRevision: 0, cancelReason: '', fragment, events };
}

function isSame(a: WatchBatch, b: WatchBatch): boolean {
  if (a.revision !== b.revision || a.events.length !== b.events.length) return false;
  for (let at = 0; at < a.events.length; at++) if ((a.events[at] as Event) !== b.events[at]) return false;
  return true;
}
