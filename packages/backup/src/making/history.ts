/** Reads changes from the state by a watch of all keys, and writes them as records. */
import { strict as assert } from 'node:assert';
import type { Event, Mvcc, Watch, WatchSink } from '@understudy/mvcc';
import { BackupError } from '../backup-error.js';
import { RecordWriter } from '../format/records.js';
import type { BackupSource } from './backup-source.js';

const ALL_KEYS = { key: new Uint8Array(0), rangeEnd: Uint8Array.of(0), prevKv: false, noPut: false, noDelete: false };
/** A watch does not say when it has caught up without an event. */
const PROGRESS_MS = 100;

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
    const { modRevision, lease } = event.kv;
    if (modRevision > last + 1) return null;
    last = modRevision;
    writer.change(event, lease === 0n ? 0 : (mvcc.lease(lease, false)?.grantedTtl ?? 0));
  }
  return last;
}

/** The changes after revision `from` up to `to`, one batch at a time. Throws BackupError `overtaken`. */
export async function* readHistory(source: BackupSource, from: number, to: number): AsyncGenerator<Uint8Array> {
  if (from >= to) return;
  const writer = new RecordWriter();
  let revision: number | null = from;
  let wake = (): void => undefined;
  const watch = watchAfter(source.mvcc, from, {
    events: ({ events }) => {
      if (writer.bytes > 0 || revision === null || revision === to) return false;
      const wanted = events.filter(({ kv }) => kv.modRevision <= to);
      revision = wanted.length === 0 ? null : writeEvents(writer, source.mvcc, revision, wanted);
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
  }
}

export function overtaken({ compactedRevision }: Mvcc, backedUp: number): BackupError {
  const text = `the backups end at revision ${backedUp}, and the history is compacted up to ${compactedRevision}`;
  return new BackupError('overtaken', text);
}
