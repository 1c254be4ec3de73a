/**
 * The changes that are not backed up yet, as records in memory, with the times at which they were applied. A compaction
 * cannot take them away. It is a cache with a limit: what it lacks is read from the history. It never delays a write.
 */
import type { Event, LongRevision, Mvcc, Watch } from '@understudy/mvcc';
import type { Point } from '../format/names.js';
import type { Caveats } from '../format/notes.js';
import { RecordWriter } from '../format/records.js';
import type { BackupSource } from './backup-source.js';
import { readLong, watchAfter, writeEvents } from './history.js';
import { hasVersion, readSettings, type Settings } from './settings.js';

/** Records up to the point at which it was closed. */
interface Piece extends Point {
  readonly chunks: readonly Uint8Array[];
  readonly bytes: number;
  /** Null if they are not known at this point. */
  readonly settings: Settings | null;
}

export interface Recent {
  /** The records have every change after this point. */
  readonly after: Pick<Piece, 'revision' | 'timeMs' | 'settings'>;
  /** The settings at their end. */
  readonly settings: Settings;
  readonly chunks: readonly Uint8Array[];
}

const PIECE_BYTES = 256 * 1024;
/** Settings up to this size are written at each change. Larger ones get a share of the time. */
const SMALL_SETTINGS_BYTES = 16 * 1024;
const SETTINGS_SHARE = 0.01;
/** The wall clock counts as stepped if it has moved this far against the monotonic one. */
const STEP_MS = 1000;

export class RecentChanges {
  /** Of the closed pieces. */
  bytes = 0;
  readonly #source: BackupSource;
  readonly #maxBytes: number;
  #watch: Watch | null = null;
  #after: Recent['after'] = { revision: 0, timeMs: 0, settings: null };
  /** Oldest first. */
  #pieces: Piece[] = [];
  /** Has the records after the last piece, up to `#revision`. */
  readonly #writer = new RecordWriter();
  #revision = 0;
  /** The last that were recorded. */
  #settings: Settings;
  /** The settings have changed, but were not recorded at that point. */
  #isUnordered = false;
  /** The state whose changes arrive as they are applied; null while the watch reads history. */
  #live: Mvcc | null = null;
  #clockOffsetMs = Date.now() - performance.now();
  #settingsNotBeforeMs = 0;
  /** The watch's last revision is still being read. */
  #isReading = false;
  #isClosed = false;

  constructor(source: BackupSource, maxBytes: number) {
    this.#source = source;
    this.#maxBytes = maxBytes;
    this.#settings = readSettings(source);
    this.#restart();
  }

  /** It has every change after this revision. */
  get afterRevision(): number {
    return this.#after.revision;
  }

  /** Call it now and then: a change of users without a write is noticed only here. */
  poll(): void {
    if (!this.#watch?.active) this.#restart();
    if (this.#revision === this.#source.mvcc.revision) this.#noteSettings(false);
    this.#closePiece();
  }

  /** Everything up to the present state. Call it when that is whole. */
  cut(): Recent {
    const { mvcc } = this.#source;
    mvcc.endApply();
    // After a snapshot was installed, the watch may still be reading history.
    if (!this.#watch?.active || this.#revision !== mvcc.revision) this.#restart();
    this.#noteSettings(true);
    this.#closePiece();
    return { after: this.#after, settings: this.#settings, chunks: this.#pieces.flatMap(({ chunks }) => chunks) };
  }

  /** Forgets what is backed up. */
  trim({ index, revision }: Omit<Point, 'timeMs'>): void {
    this.#dropWhile((piece) => piece.index <= index && piece.revision <= revision);
  }

  close(): void {
    this.#isClosed = true;
    this.#watch?.cancel();
  }

  #restart(): void {
    if (this.#isClosed) return;
    const { mvcc } = this.#source;
    this.#watch?.cancel();
    this.#writer.take();
    this.#pieces = [];
    this.bytes = 0;
    this.#revision = mvcc.revision;
    this.#live = mvcc;
    this.#isUnordered = false;
    this.#isReading = false;
    if (!hasVersion(this.#source, this.#settings)) this.#settings = readSettings(this.#source);
    this.#after = { revision: mvcc.revision, timeMs: Date.now(), settings: this.#settings };
    this.#watch = watchAfter(mvcc, mvcc.revision, {
      events: ({ events }) => !this.#isReading && this.#record(events),
      long: (revision) => !this.#isReading && this.#recordLong(revision),
      compacted: () => this.#giveUp(),
    });
  }

  /** Changes are missing. The next `poll` or `cut` begins anew: now, the state is going through its watches. */
  #giveUp(): void {
    this.#watch?.cancel();
  }

  #record(events: readonly Event[]): boolean {
    const { mvcc } = this.#source;
    const isCaughtUp = events.at(-1)?.kv.modRevision === mvcc.revision;
    if (!isCaughtUp) this.#live = null;
    if (this.#live === mvcc) this.#noteSettings(false);
    this.#stampChanges();
    if (isCaughtUp) this.#live = mvcc;
    const revision = writeEvents(this.#writer, mvcc, this.#revision, events);
    if (revision === null) this.#giveUp();
    else this.#revision = revision;
    if (this.#writer.bytes >= PIECE_BYTES) this.#closePiece();
    return true;
  }

  /** It is added when it is whole, so that no `cut` gets a part of it. */
  #recordLong(long: LongRevision): boolean {
    const watch = this.#watch as Watch;
    this.#isReading = true;
    const add = (chunks: readonly Buffer[]): void => {
      if (!watch.active) return;
      this.#live = null;
      this.#stampChanges();
      for (const chunk of chunks) this.#writer.append(chunk);
      this.#revision = long.revision;
      this.#closePiece();
      this.#isReading = false;
      watch.resume();
    };
    // Whatever has failed, the backup meets it again in the history, and reports it.
    Array.fromAsync(readLong(this.#source, this.#revision, long)).then(add, () => watch.cancel());
    return true;
  }

  #noteSettings(atOnce: boolean): void {
    if (hasVersion(this.#source, this.#settings)) return;
    const beganMs = performance.now();
    if (!atOnce && beganMs < this.#settingsNotBeforeMs) {
      this.#isUnordered = true;
      return;
    }
    this.#settings = readSettings(this.#source);
    this.#stamp(this.#isUnordered ? { late: true } : undefined);
    this.#isUnordered = false;
    this.#writer.append(this.#settings.records);
    if (this.#settings.records.length < SMALL_SETTINGS_BYTES) return;
    this.#settingsNotBeforeMs = beganMs + (performance.now() - beganMs) / SETTINGS_SHARE;
  }

  #stampChanges(): void {
    this.#isUnordered = !hasVersion(this.#source, this.#settings);
    this.#stamp(this.#isUnordered ? { unordered: true } : undefined);
  }

  #stamp(given: Caveats | undefined): void {
    const timeMs = Date.now();
    const offsetMs = timeMs - performance.now();
    let caveats = given;
    if (this.#source.isLagging || this.#live !== this.#source.mvcc) caveats = { ...caveats, late: true };
    if (Math.abs(offsetMs - this.#clockOffsetMs) > STEP_MS) caveats = { ...caveats, stepped: true };
    this.#clockOffsetMs = offsetMs;
    this.#writer.time(timeMs, caveats);
  }

  #closePiece(): void {
    const { bytes } = this.#writer;
    if (bytes === 0) return;
    const point = { index: this.#source.index, revision: this.#revision, timeMs: Date.now() };
    const settings = this.#isUnordered ? null : this.#settings;
    this.#pieces.push({ ...point, bytes, settings, chunks: this.#writer.take() });
    this.bytes += bytes;
    this.#dropWhile(() => this.bytes > this.#maxBytes);
  }

  #dropWhile(isDropped: (piece: Piece) => boolean): void {
    for (let [piece] = this.#pieces; piece !== undefined && isDropped(piece); [piece] = this.#pieces) {
      this.#pieces.shift();
      this.bytes -= piece.bytes;
      this.#after = { revision: piece.revision, timeMs: piece.timeMs, settings: piece.settings };
    }
  }
}
