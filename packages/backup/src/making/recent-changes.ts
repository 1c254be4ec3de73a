/**
 * The changes that are not backed up yet, as records in memory, with the times at which they were applied. A compaction
 * cannot take them away. It is a cache with a limit: what it lacks is read from the history. It never delays a write.
 */
import type { Event, Watch } from '@understudy/mvcc';
import type { Point } from '../format/names.js';
import { RecordWriter } from '../format/records.js';
import type { BackupSource } from './backup-source.js';
import { watchAfter, writeEvents } from './history.js';
import { hasVersion, type SettingsVersion, settingsVersion, writeSettings } from './settings.js';

/** Records up to the point at which it was closed. */
interface Piece extends Point {
  readonly chunks: readonly Uint8Array[];
  readonly bytes: number;
}

export interface Recent {
  /** The records have every change after this point. */
  readonly after: Pick<Point, 'revision' | 'timeMs'>;
  readonly chunks: readonly Uint8Array[];
}

const PIECE_BYTES = 256 * 1024;
/** Settings up to this size are written at each change. Larger ones get a share of the time. */
const SMALL_SETTINGS_BYTES = 16 * 1024;
const SETTINGS_SHARE = 0.01;

export class RecentChanges {
  /** Of the closed pieces. */
  bytes = 0;
  readonly #source: BackupSource;
  readonly #maxBytes: number;
  #watch: Watch | null = null;
  #after: Recent['after'] = { revision: 0, timeMs: 0 };
  /** Oldest first. */
  #pieces: Piece[] = [];
  /** Has the records after the last piece, up to `#revision`. */
  readonly #writer = new RecordWriter();
  #revision = 0;
  #settings: SettingsVersion;
  #settingsNotBeforeMs = 0;
  #isClosed = false;

  constructor(source: BackupSource, maxBytes: number) {
    this.#source = source;
    this.#maxBytes = maxBytes;
    this.#settings = settingsVersion(source);
    this.#restart();
  }

  /** It has every change after this revision. */
  get afterRevision(): number {
    return this.#after.revision;
  }

  /** Call it now and then: a change of users without a write is noticed only here. */
  poll(): void {
    if (!this.#watch?.active) this.#restart();
    this.#noteSettings(false);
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
    return { after: this.#after, chunks: this.#pieces.flatMap(({ chunks }) => chunks) };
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
    this.#after = { revision: mvcc.revision, timeMs: Date.now() };
    this.#watch = watchAfter(mvcc, mvcc.revision, {
      events: ({ events }) => this.#record(events),
      compacted: () => this.#giveUp(),
    });
  }

  /** Changes are missing. The next `poll` or `cut` begins anew: now, the state is going through its watches. */
  #giveUp(): void {
    this.#watch?.cancel();
  }

  #record(events: readonly Event[]): boolean {
    this.#noteSettings(false);
    this.#writer.time(Date.now());
    const revision = writeEvents(this.#writer, this.#source.mvcc, this.#revision, events);
    if (revision === null) this.#giveUp();
    else this.#revision = revision;
    if (this.#writer.bytes >= PIECE_BYTES) this.#closePiece();
    return true;
  }

  #noteSettings(atOnce: boolean): void {
    if (hasVersion(this.#source, this.#settings)) return;
    const beganMs = performance.now();
    if (!atOnce && beganMs < this.#settingsNotBeforeMs) return;
    const { bytes } = this.#writer;
    this.#settings = settingsVersion(this.#source);
    this.#writer.time(Date.now());
    writeSettings(this.#writer, this.#source);
    if (this.#writer.bytes - bytes < SMALL_SETTINGS_BYTES) return;
    this.#settingsNotBeforeMs = beganMs + (performance.now() - beganMs) / SETTINGS_SHARE;
  }

  #closePiece(): void {
    const { bytes } = this.#writer;
    if (bytes === 0) return;
    const point = { index: this.#source.index, revision: this.#revision, timeMs: Date.now() };
    this.#pieces.push({ ...point, bytes, chunks: this.#writer.take() });
    this.bytes += bytes;
    this.#dropWhile(() => this.bytes > this.#maxBytes);
  }

  #dropWhile(isDropped: (piece: Piece) => boolean): void {
    for (let [piece] = this.#pieces; piece !== undefined && isDropped(piece); [piece] = this.#pieces) {
      this.#pieces.shift();
      this.bytes -= piece.bytes;
      this.#after = { revision: piece.revision, timeMs: piece.timeMs };
    }
  }
}
