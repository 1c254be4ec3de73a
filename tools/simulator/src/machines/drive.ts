/** The drive of a machine: how long its operations take, and when a write fails. Its content is the machine's files. */
import { type LogFile, type Store, StoreError } from '@understudy/store';
import { type Dispatch, MemoryDisk, type MemoryFiles } from '@understudy/store/testing';

/** An I/O error. */
export interface WriteError {
  readonly file: 'log' | 'state';
}

type Queue = 'files' | 'stores';

export class Drive {
  /** The duration of a step of an operation; a write has two. */
  stepMs = 1;
  slowness = 1;
  /** How many times longer a step of a store takes. */
  storeSlowness = 1;
  /** No operation ends before this time. */
  stalledUntilMs = 0;
  /** The next write to the log or to a state fails in this way, once. */
  failure: WriteError | null = null;
  /** A write has failed since the process began. */
  failedWrite = false;
  /** Other files have filled it at some time. */
  wasFull = false;
  /** Null while it has room. */
  fullSinceMs: number | null = null;
  /** Since when a write to the log has been under way; null if there is none. */
  logWaitsSinceMs: number | null = null;
  /** The media of stores that refuse all writes until they are opened again, as LevelDB does after a failed merge. */
  readonly corruptStores = new Set<unknown>();
  private readonly busyUntilMs = { files: 0, stores: 0 };

  /** When a step that begins now ends. The steps of one queue end in their order. */
  doneAt(nowMs: number, queue: Queue): number {
    const slowness = Math.max(this.slowness, queue === 'stores' ? this.storeSlowness : 1);
    const atMs = Math.max(nowMs, this.stalledUntilMs) + this.stepMs * slowness;
    this.busyUntilMs[queue] = Math.max(this.busyUntilMs[queue], atMs);
    return this.busyUntilMs[queue];
  }

  takeFailure(file: WriteError['file']): StoreError | null {
    const { failure } = this;
    if (failure?.file !== file) return null;
    this.failure = null;
    this.failedWrite = true;
    return new StoreError('io', `a write to the ${file} has failed`);
  }

  heal(): void {
    this.slowness = 1;
    this.failure = null;
  }
}

/** The drive as one process uses it. */
export class DriveDisk extends MemoryDisk {
  constructor(
    private readonly drive: Drive,
    files: MemoryFiles,
    private readonly now: () => number,
    private readonly dispatchIn: (queue: Queue) => Dispatch,
  ) {
    super({ files, dispatch: dispatchIn('files') });
  }

  override async openLog(path: string): Promise<LogFile> {
    const { drive } = this;
    const file = await super.openLog(path);
    if (!path.endsWith('.segment')) return file;
    return {
      ...file,
      write: (position, bytes, done) => {
        const failure = drive.takeFailure('log');
        drive.logWaitsSinceMs ??= this.now();
        file.write(position, failure === null ? bytes : bytes.subarray(0, bytes.length >> 1), (error) => {
          drive.logWaitsSinceMs = null;
          done(failure ?? error);
        });
      },
    };
  }

  override async openStore(folder: string): Promise<Store> {
    const dispatch = this.dispatchIn('stores');
    const store = await new MemoryDisk({ files: this.files, dispatch }).openStore(folder);
    const batch = store.batch.bind(store);
    const medium = this.files.get(folder);
    this.drive.corruptStores.delete(medium);
    store.batch = (writes, options, done) => {
      const isCorrupt = this.drive.corruptStores.has(medium);
      const failure = isCorrupt ? new StoreError('corrupted', 'a table is corrupt') : this.drive.takeFailure('state');
      if (failure === null) batch(writes, options, done);
      else dispatch(() => done(failure));
    };
    return store;
  }
}
