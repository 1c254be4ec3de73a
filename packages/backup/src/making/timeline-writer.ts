/** Adds backups to the timeline of a cluster. One call runs at a time, but for the upload of a full backup. */
import { type Archive, findFault, upload } from '../archive/archive.js';
import { type Backup, backupName, idleName, type Point, type Timeline } from '../format/names.js';
import { RecordWriter } from '../format/records.js';
import type { BackupSource, OpenSnapshot } from './backup-source.js';
import { beginTimeline, claimTimeline, isCurrent, putTime } from './claim-timeline.js';
import { type Tables, takeCut } from './cut.js';
import { findHead, type Head } from './find-head.js';
import type { RecentChanges } from './recent-changes.js';

export interface WriterDeps {
  readonly archive: Archive;
  readonly source: BackupSource;
  readonly signal: AbortSignal;
}

/** Every so many checks list the chain again, to notice if somebody has deleted a part of it. */
const CHECKS_PER_LISTING = 30;
const SNAPSHOT_RECORD_BYTES = 256 * 1024;

export class TimelineWriter {
  /** Null until `attach` has succeeded. */
  timeline: Timeline | null = null;
  /** Null if there is no chain that changes could follow. */
  head: Head | null = null;
  readonly #deps: WriterDeps;
  /** The tables of the head; null if the next backup must have them all. */
  #base: Tables | null = null;
  /** The head is looked for again when this reaches 0. */
  #checksLeft = 0;

  constructor(deps: WriterDeps) {
    this.#deps = deps;
  }

  /** Before each backup: makes sure that this cluster may write, and where. */
  async attach(silenceMs: number): Promise<Timeline> {
    const { archive, source, signal } = this.#deps;
    if (this.timeline !== null && this.#checksLeft-- > 0 && (await isCurrent(archive, this.timeline, signal))) {
      return this.timeline;
    }
    this.#checksLeft = 0;
    let timeline = await claimTimeline(archive, await source.owner(), silenceMs, signal);
    let head = await findHead(archive, timeline.number, this.head, signal);
    if (isAhead(head, source)) await source.catchUp();
    // The backups are ahead of the cluster: all its disks were set back, and it goes on with another history.
    if (isAhead(head, source)) {
      timeline = await beginTimeline(archive, timeline, timeline.number + 1, signal);
      head = null;
    }
    if (head?.backup.name !== this.head?.backup.name) this.#base = null;
    [this.timeline, this.head, this.#checksLeft] = [timeline, head, CHECKS_PER_LISTING];
    return timeline;
  }

  /** Uploads what has changed since the head, and returns the state that is safe by that. Throws `overtaken`. */
  async writeChanges({ number }: Timeline, head: Head, recent: RecentChanges): Promise<Point> {
    const { archive, source, signal } = this.#deps;
    const { content, tables, ...point } = await takeCut(source, recent, head.backup, this.#base);
    // Without the duty, the recent changes may have been closed before the cut.
    signal.throwIfAborted();
    if (content === null) {
      await putTime(archive, idleName(number), point.timeMs, signal);
      return point;
    }
    const baseIndex = this.#base === null ? 0 : head.backup.index;
    const backup = await this.#upload(
      number,
      { kind: 'changes', ...point, baseIndex, fromRevision: head.backup.revision },
      content,
    );
    // A full backup may have been finished meanwhile.
    const before = this.head ?? head;
    this.head = { ...before, backup, changesBytes: before.changesBytes + backup.bytes };
    this.#base = tables;
    return point;
  }

  /** Verifies the full backup of an inherited chain, once. If it is bad, drops the head and returns the fault. */
  async verifyChain(): Promise<Error | null> {
    if (this.head === null || this.head.isFullVerified) return null;
    const { full } = this.head;
    const fault = await findFault(this.#deps.archive, full, this.#deps.signal);
    // A full backup may have been finished meanwhile.
    if (this.head.full !== full) return null;
    this.head = fault === null ? { ...this.head, isFullVerified: true } : null;
    return fault;
  }

  /** Resolves when the state is fixed. Changes may then be written while `uploaded` is pending. */
  async beginFull({ number }: Timeline): Promise<{ readonly uploaded: Promise<Backup> }> {
    const { source } = this.#deps;
    const snapshot = await source.openSnapshot();
    const { index, revision } = snapshot;
    const fromRevision = Math.min(Math.max(source.mvcc.compactedRevision, 1), revision);
    const full = { kind: 'full', index, revision, timeMs: Date.now(), baseIndex: 0, fromRevision } as const;
    // The next changes must be able to follow this backup as well as the head.
    this.#base = null;
    const writer = new RecordWriter();
    writer.policy(source.policy);
    const uploading = this.#upload(number, full, contentOf(writer, snapshot)).finally(() => snapshot.close());
    return { uploaded: uploading.then((backup) => this.#adopt(number, backup)) };
  }

  #adopt(timeline: number, full: Backup): Backup {
    if (this.timeline?.number !== timeline) return full;
    this.head = { backup: this.head?.backup ?? full, full, isFullVerified: true, changesBytes: 0, hasOtherKey: false };
    return full;
  }

  async #upload(timeline: number, fields: Omit<Backup, 'name' | 'bytes'>, content: AsyncIterable<Uint8Array>) {
    const backup = { ...fields, name: backupName(timeline, fields) };
    return { ...backup, bytes: await upload(this.#deps.archive, backup, content, this.#deps.signal) };
  }
}

/** The index is not enough: each start adds entries to the log. */
function isAhead(head: Head | null, { index, mvcc }: BackupSource): boolean {
  return head !== null && (head.backup.index > index || head.backup.revision > mvcc.revision);
}

async function* contentOf(writer: RecordWriter, { chunks }: OpenSnapshot): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += SNAPSHOT_RECORD_BYTES) {
      writer.snapshot(chunk.subarray(at, at + SNAPSHOT_RECORD_BYTES));
      yield* writer.take();
    }
  }
}
