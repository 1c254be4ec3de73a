/** Reads changes from the state by a watch of all keys, and writes them as records. */
import { strict as assert } from 'node:assert';
import type { Event, LongRevision, Mvcc, Watch, WatchSink } from '@understudy/mvcc';
import { BackupError } from '../backup-error.js';
import { RecordWriter } from '../format/records.js';
import type { BackupSource } from './backup-source.js';

const ALL_KEYS = { key: new Uint8Array(0), rangeEnd: Uint8Array.of(0), prevKv: false, noPut: false, noDelete: false };
/** A watch does not say when it has caught up without an event. */
const PROGRESS_MS = 100;
/** How much of a long revision is read in one turn. */
const PIECE_EVENTS = 500;
const PIECE_BYTES = 256 * 1024;

export function watchAfter(mvcc: Mvcc, revision: number, sink: WatchSink): Watch {
  const outcome = mvcc.watch({ ...ALL_KEYS, startRevision: revision + 1 }, sink);
  assert(outcome.ok, 'a watch of all keys was refused');
  return outcome.watch;
}

/**
 * Writes the events if they continue `revision`, and returns the revision of the last one. Returns null if some are
 * missing: then what it has written must not be used.
 */
export function writeEvents(
  writer: RecordWriter,
  mvcc: Mvcc,
  revision: number,
  events: readonly Event[],
): number | null {
  // A compaction at a revision may have removed some of its changes.
  if (mvcc.compactedRevision > revision) return null;
  let last = revision;
  for (const event of events) {
    const { modRevision } = event.kv;
    if (modRevision > last + 1) return null;
    last = modRevision;
    writeEvent(writer, mvcc, event);
  }
  return last;
}

function writeEvent(writer: RecordWriter, mvcc: Mvcc, event: Event): void {
  const { lease } = event.kv;
  writer.change(event, lease === 0n ? 0 : (mvcc.leaseWithoutKeys(lease)?.grantedTtl ?? 0));
}

/** The records of a long revision, which it releases. Throws BackupError `overtaken` unless they continue `after`. */
export async function* readLong(source: BackupSource, after: number, long: LongRevision): AsyncGenerator<Buffer> {
  const { mvcc } = source;
  const writer = new RecordWriter();
  try {
    if (mvcc.compactedRevision > after || long.revision !== after + 1) throw overtaken(mvcc, after);
    for (;;) {
      const events = long.prepare() ? long.next(PIECE_EVENTS, PIECE_BYTES) : [];
      if (events === null) return;
      for (const event of events) writeEvent(writer, mvcc, event);
      yield* writer.take();
      await new Promise((resolve) => setImmediate(resolve));
      if (source.mvcc !== mvcc) throw overtaken(source.mvcc, after);
    }
  } finally {
    long.release();
  }
}

/** The changes after revision `from` up to `to`, one batch at a time. Throws BackupError `overtaken`. */
export async function* readHistory(source: BackupSource, from: number, to: number): AsyncGenerator<Uint8Array> {
  if (from >= to) return;
  const writer = new RecordWriter();
  let revision: number | null = from;
  let long = null as LongRevision | null;
  let wake = (): void => undefined;
  const isReady = (): boolean => writer.bytes === 0 && long === null && revision !== to;
  const watch = watchAfter(source.mvcc, from, {
    events: ({ events }) => {
      if (revision === null || !isReady()) return false;
      const wanted = events.filter(({ kv }) => kv.modRevision <= to);
      revision = wanted.length === 0 ? null : writeEvents(writer, source.mvcc, revision, wanted);
      wake();
      return true;
    },
    long: (offered) => {
      if (revision === null || !isReady()) return false;
      long = offered;
      wake();
      return true;
    },
    compacted: () => {
      if (revision !== to) revision = null;
      wake();
    },
  });
  try {
    while (revision !== to || writer.bytes > 0) {
      if (revision !== null && long !== null) {
        const read = long;
        yield* readLong(source, revision, read);
        // The watch may have ended meanwhile. That matters only if more is needed.
        revision = watch.active || read.revision === to ? read.revision : null;
        long = null;
        watch.resume();
        continue;
      }
      if (revision === null || (revision < to && watch.progress() !== null)) throw overtaken(source.mvcc, from);
      if (writer.bytes > 0) {
        yield* writer.take();
        watch.resume();
        continue;
      }
      await new Promise<void>((resolve) => {
        wake = resolve;
        setTimeout(resolve, PROGRESS_MS).unref();
      });
    }
  } finally {
    watch.cancel();
    long?.release();
  }
}

export function overtaken({ compactedRevision }: Mvcc, backedUp: number): BackupError {
  const text = `the backups end at revision ${backedUp}, and the history is compacted up to ${compactedRevision}`;
  return new BackupError('overtaken', text);
}
