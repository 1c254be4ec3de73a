import type { Event } from '@understudy/mvcc';
import { EventType } from '@understudy/mvcc';
import { describe, expect, it } from 'vitest';
import { splitBatch } from '../../src/watch/watch-fragments.js';

/** A put of `bytes` at `revision`. */
function event(revision: number, bytes: number): Event {
  const kv = {
    key: new Uint8Array(),
    value: new Uint8Array(bytes),
    createRevision: revision,
    modRevision: revision,
    version: 1,
    lease: 0n,
  };
  return { type: EventType.put, kv, prevKv: undefined };
}

const shape = (events: Event[], fragments: boolean): unknown =>
  splitBatch({ revision: 99, events }, fragments, 1000).map((piece) => [
    piece.revision,
    piece.events.map(({ kv }) => kv.modRevision),
    piece.fragment,
  ]);

describe('pieces of a batch', () => {
  it('a small batch is one answer, at the revision of the batch', () => {
    expect(shape([event(5, 100), event(6, 100)], true)).toEqual([[99, [5, 6], false]]);
  });

  it('a large one is split between revisions, and each part has its last revision', () => {
    const events = [event(5, 600), event(6, 600), event(7, 100), event(8, 900)];
    expect(shape(events, false)).toEqual([
      [5, [5], false],
      [7, [6, 7], false],
      [99, [8], false],
    ]);
  });

  it('a revision is split only if the client accepts fragments', () => {
    const events = [event(5, 600), event(5, 600), event(5, 600), event(6, 10)];
    expect(shape(events, false)).toEqual([
      [5, [5, 5, 5], false],
      [99, [6], false],
    ]);
    expect(shape(events, true)).toEqual([
      [5, [5], true],
      [5, [5], true],
      [99, [5, 6], false],
    ]);
  });

  it('very many events are cut as well, however small they are', () => {
    const events = Array.from({ length: 5000 }, () => event(5, 0));
    const counts = (fragments: boolean) =>
      splitBatch({ revision: 99, events }, fragments, 1_000_000).map((piece) => piece.events.length);
    expect([counts(false), counts(true)]).toEqual([[5000], [2000, 2000, 1000]]);
  });

  it('loses and repeats nothing', () => {
    const events = Array.from({ length: 300 }, (_, i) => event(Math.floor(i / 7) + 1, (i * 37) % 1500));
    for (const fragments of [true, false]) {
      const pieces = splitBatch({ revision: 99, events }, fragments, 1000);
      expect(pieces.flatMap((piece) => piece.events)).toEqual(events);
    }
  });
});
