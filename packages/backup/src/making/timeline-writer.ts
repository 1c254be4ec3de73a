/** Adds backups to the timeline of a cluster. One call runs at a time, beside the upload or check of a full backup. */
import { listBackupsFrom, listMarkers, upload } from '../archive/archive.js';
import { BackupError, hasCode } from '../backup-error.js';
import { randomDigest } from '../format/digest.js';
import { type Backup, backupName, heartbeatName, type Point, type Timeline } from '../format/names.js';
import type { Provenance } from '../format/notes.js';
import { RecordWriter } from '../format/records.js';
import type { OpenSnapshot } from './backup-source.js';
import { putMarker } from './claim-timeline.js';
import { digestAt, type Tables, takeCut } from './cut.js';
import { findForeign, type Head, type WriterDeps } from './find-head.js';
import type { BackupLocation, KnownHead } from './ledger.js';
import { locate, locationOf } from './locate.js';
import { settingsDigest } from './settings.js';

/**
 * How much of the store is compared with what the writer expects.
 * - `head`: the last changes, and anything after them
 * - `prefix`: also the full backups and the timelines
 * - `chain`: also every backup of the newest chain
 */
export type CheckDepth = 'head' | 'prefix' | 'chain';

const SNAPSHOT_RECORD_BYTES = 256 * 1024;

export class TimelineWriter {
  /** Null until `attach` has succeeded. */
  timeline: Timeline | null = null;
  /** Null if there is no chain that changes could follow. */
  head: Head | null = null;
  /** The highest number that was seen under the prefix. */
  newestTimeline = 0;
  readonly #deps: WriterDeps;
  /** The tables of the head; null if the next backup must have them all. */
  #base: Tables | null = null;
  /** The names of the recent backups that this writer has written or examined. */
  #seen = new Set<string>();
  /** False while the store may differ from `head`. */
  #isAttached = false;

  constructor(deps: WriterDeps) {
    this.#deps = deps;
  }

  /** Makes sure that this cluster may write, and where. Returns an error if good backups have been lost. */
  async attach(depth: CheckDepth): Promise<BackupError | null> {
    if (depth !== 'chain' && (await this.#isAsExpected(depth))) return null;
    this.#isAttached = false;
    const remembered = this.#remembered();
    const { timeline, head, backups, newestTimeline } = await locate(this.#deps, remembered);
    if (head?.backup.name !== this.head?.backup.name) this.#base = null;
    [this.timeline, this.head, this.newestTimeline] = [timeline, head, newestTimeline];
    this.#seen = new Set(backups.map(({ name }) => name));
    this.#isAttached = true;
    if (head !== null || !remembered?.head || remembered.timeline !== timeline.number) return null;
    // Nothing is lost if the backups have just moved to another server.
    if (this.#deps.source.ledger?.location?.head === null) return null;
    const text = `the chain to revision ${remembered.head.revision} at ${remembered.url} has a missing or damaged backup; a full backup follows`;
    return new BackupError('damaged', text);
  }

  /** The current state, if the head has all of it. Makes no request to the store. */
  async unchangedPoint(): Promise<Point | null> {
    if (this.head?.backup.revision !== this.#deps.source.mvcc.revision || !this.#isCurrent) return null;
    try {
      const { content, point } = await takeCut(this.#deps, this.head, this.#base, {});
      return content === null ? point : null;
    } catch (error) {
      if (hasCode(error, 'overtaken')) return null;
      throw error;
    }
  }

  /** Uploads what has changed since the head, and returns the state that the store then has. Throws `overtaken`. */
  async writeChanges(head: Head, flags: Pick<Provenance, 'provisional' | 'unconfirmed'>): Promise<Point> {
    const { source, signal } = this.#deps;
    const provenance = { ...flags, writer: source.ledger?.writerId };
    const { content, tables, point, history, settings } = await takeCut(this.#deps, head, this.#base, provenance);
    // Without the duty, the recent changes may have been closed before the cut.
    signal.throwIfAborted();
    if (content === null) return point;
    const baseIndex = this.#base === null ? 0 : head.backup.index;
    const named = this.#name({ kind: 'changes', ...point, baseIndex, fromRevision: head.backup.revision });
    const backup = await this.#upload(named, content, head.backup.index);
    // A full backup may have been finished meanwhile.
    const before = this.head ?? head;
    this.head = {
      ...before,
      backup,
      digest: history.digest,
      settings,
      changesBytes: before.changesBytes + backup.bytes,
    };
    this.#base = tables;
    return point;
  }

  /**
   * Resolves when the state is fixed. Changes may then be written while `uploaded` is pending. If there was no head, the
   * unfinished backup becomes the head, and the caller drops it if the upload fails.
   */
  async beginFull(): Promise<{ readonly uploaded: Promise<Backup> }> {
    const { source, recent } = this.#deps;
    const snapshot = await source.openSnapshot();
    try {
      const { index, revision } = snapshot;
      const [policy, settings] = [source.policy, settingsDigest(source)];
      const fromRevision = Math.min(Math.max(source.mvcc.compactedRevision, 1), revision);
      const full = this.#name({ kind: 'full', index, revision, timeMs: Date.now(), baseIndex: 0, fromRevision });
      const known = this.#remembered()?.head;
      const digest = (known && (await digestAt(source, recent, known, revision))) ?? randomDigest();
      const own: Head = { backup: full, full, digest, settings, changesBytes: 0, hasOtherKey: false };
      const writer = new RecordWriter();
      writer.provenance({ end: digest, settings, writer: source.ledger?.writerId, bump: source.bump });
      writer.policy(policy);
      // The next changes must be able to follow this backup as well as the head.
      this.#base = null;
      this.head ??= own;
      const number = this.timeline?.number;
      const uploading = this.#upload(full, contentOf(writer, snapshot), 0).finally(() => snapshot.close());
      return { uploaded: uploading.then((done) => (this.timeline?.number === number ? this.#adopt(own, done) : done)) };
    } catch (error) {
      snapshot.close();
      throw error;
    }
  }

  /** Makes the cluster remember a head whose full backup is verified. Writes nothing if it already does. */
  async record(head: Head): Promise<void> {
    const { ledger } = this.#deps.source;
    const recorded = ledger?.location?.head;
    const hasHead = recorded?.name === head.backup.name && recorded.fullName === head.full.name;
    if (!ledger || (hasHead && ledger.location?.endpoint === this.#deps.archive.store.endpoint)) return;
    const location = { ...locationOf(this.#deps, this.timeline as Timeline), head: knownOf(head) };
    // The cluster may have got its ledger since `attach`.
    await (ledger.location === null ? ledger.move(location) : ledger.advance(location));
    if (ledger.location?.url === location.url && ledger.location.timeline === location.timeline) return;
    throw new BackupError('unavailable', 'another member has moved the backups meanwhile');
  }

  async writeHeartbeat({ backup: { index, revision } }: Head, timeMs: number, isFinal: boolean): Promise<void> {
    const [timeline, newestTimeline] = [this.timeline as Timeline, this.newestTimeline];
    const name = heartbeatName({ timeline, index, revision, timeMs, newestTimeline, isFinal });
    await putMarker(this.#deps.archive, name, this.#deps.signal);
  }

  /** Whether the ledger still says what this writer assumes. */
  get #isCurrent(): boolean {
    const remembered = this.#remembered();
    return this.#isAttached && remembered?.head != null && remembered.head.name === this.head?.backup.name;
  }

  /** The ledger's location if it is in this store, with this writer's own head if that is newer. */
  #remembered(): BackupLocation | null {
    const { archive, source } = this.#deps;
    const own = this.timeline && { ...locationOf(this.#deps, this.timeline), head: this.head && knownOf(this.head) };
    if (!source.ledger) return own;
    const { location } = source.ledger;
    if (location?.url !== archive.store.url) return null;
    const isOwnNewer = own?.timeline === location.timeline && (own.head?.index ?? -1) >= (location.head?.index ?? 0);
    return isOwnNewer ? own : location;
  }

  async #isAsExpected(depth: CheckDepth): Promise<boolean> {
    const { archive, signal } = this.#deps;
    const { timeline, head } = this;
    if (timeline === null || head === null || !this.#isCurrent) return false;
    const isThorough = depth === 'prefix' || head.backup.kind === 'full';
    try {
      const listed = await this.#list('changes', head.backup.index);
      if (isThorough) listed.push(...(await this.#list('full', Math.min(head.full.index, head.backup.index))));
      const names = listed.map(({ name }) => name);
      if (!names.includes(head.backup.name) || !names.every((name) => this.#seen.has(name))) return false;
      if (!isThorough) return true;
      const numbers = (await listMarkers(archive, signal)).map(({ number }) => number);
      this.newestTimeline = Math.max(this.newestTimeline, ...numbers);
      return names.includes(head.full.name) && numbers.includes(timeline.number);
    } catch (error) {
      this.#isAttached = false;
      throw error;
    }
  }

  /** Why a new backup must be withdrawn; null if it is in the right store and has no rival. */
  async #objectionTo(own: Backup, fromIndex: number): Promise<BackupError | null> {
    const { archive, signal } = this.#deps;
    const others = (await this.#list(own.kind, fromIndex)).filter(({ name }) => name !== own.name);
    const unseen = others.filter(({ name }) => !this.#seen.has(name));
    // Of a cluster and its clone that append at the same time, at least one sees the other here.
    const foreign = await findForeign(this.#deps, unseen);
    if (foreign !== undefined) {
      return new BackupError('other-cluster', `a copy of this cluster wrote ${foreign.name} at the same time`);
    }
    if (others.some(({ name }) => name === this.head?.backup.name || name === this.head?.full.name)) return null;
    if ((await listMarkers(archive, signal)).some(({ number }) => number === this.timeline?.number)) return null;
    return new BackupError('unavailable', `the earlier backups vanished from ${archive.store.url} during an upload`);
  }

  #adopt(own: Head, full: Backup): Backup {
    if (this.head === null) return full;
    // Writes between the head and the full backup still go into the next changes, which have their times.
    const isSuperseded = this.head.backup.index <= full.index && this.head.backup.revision === full.revision;
    const end = isSuperseded ? { ...own, backup: full } : this.head;
    this.head = { ...end, full, changesBytes: 0, hasOtherKey: false };
    return full;
  }

  #list(kind: Backup['kind'], fromIndex: number): Promise<Backup[]> {
    return listBackupsFrom(this.#deps.archive, (this.timeline as Timeline).number, kind, fromIndex, this.#deps.signal);
  }

  #name(fields: Omit<Backup, 'name' | 'bytes'>): Backup {
    return { ...fields, name: backupName((this.timeline as Timeline).number, fields), bytes: 0 };
  }

  /** A rival would have `fromIndex` or a later one. */
  async #upload(backup: Backup, content: AsyncIterable<Uint8Array>, fromIndex: number): Promise<Backup> {
    this.#seen.add(backup.name);
    const bytes = await upload(this.#deps.archive, backup, content, this.#deps.signal);
    const objection = await this.#objectionTo(backup, fromIndex);
    if (objection === null) return { ...backup, bytes };
    this.#isAttached = false;
    await this.#deps.archive.store.delete(backup.name, this.#deps.signal);
    throw objection;
  }
}

function knownOf({ backup: { name, index, revision }, digest, settings, full }: Head): KnownHead {
  return { name, index, revision, digest, settings, fullName: full.name };
}

async function* contentOf(writer: RecordWriter, { chunks }: OpenSnapshot): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += SNAPSHOT_RECORD_BYTES) {
      writer.snapshot(chunk.subarray(at, at + SNAPSHOT_RECORD_BYTES));
      yield* writer.take();
    }
  }
}
