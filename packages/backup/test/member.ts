// A member without Raft, as the source of backups, and what tests do with its backups.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Mvcc, type SnapshotChange, unpackSnapshot, writeSnapshot } from '@understudy/mvcc';
import { openLevelStore, type Store, type StoreRecord } from '@understudy/store';
import { onTestFinished } from 'vitest';
import {
  type Archive,
  type BackupEvent,
  type BackupLedger,
  BackupMaker,
  type BackupMakerOptions,
  type BackupSource,
  type OpenSnapshot,
  type Owner,
  openRestore,
  openStore,
  type Policy,
  type RestoreOptions,
} from '../src/index.js';

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

export async function scratch(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'backup-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

export async function newArchive(keys: readonly Uint8Array[] = []): Promise<Archive & { folder: string }> {
  const folder = await scratch();
  return { store: openStore(`file://${folder}`), keys, folder };
}

export class TestMember implements BackupSource {
  index = 1;
  ledger: BackupLedger | null = null;
  isLagging = false;
  policy: Policy | null = null;
  /** Each key at each revision, as `restored` has them in `lines`. */
  readonly states = new Map<number, string[]>([[1, []]]);

  private constructor(
    readonly mvcc: Mvcc,
    private readonly store: Store,
    private readonly ids: Owner,
  ) {}

  static async open(ids: Partial<Owner> = {}, maxGatheredBytes?: number): Promise<TestMember> {
    const store = await openLevelStore(await scratch());
    let mvcc: Mvcc | undefined;
    const onWork = (): void => void setImmediate(() => mvcc?.step() && onWork());
    mvcc = await new Promise<Mvcc>((resolve, reject) => {
      Mvcc.open({ store, prefix: 1, expectedSum: null, onWork }, { maxGatheredBytes }, (error, outcome) =>
        outcome?.ok ? resolve(outcome.mvcc) : reject(error),
      );
    });
    const owner = { ownerId: 'a'.repeat(16), clusterId: 'c'.repeat(16), restoredFrom: null, ...ids };
    const member = new TestMember(mvcc, store, owner);
    onTestFinished(async () => {
      mvcc = undefined;
      await new Promise((resolve) => store.close(resolve));
    });
    return member;
  }

  /** As an entry of the log. Returns the revision after it. */
  apply(change: (mvcc: Mvcc) => unknown): number {
    const { mvcc } = this;
    change(mvcc);
    this.index += 1;
    mvcc.endApply();
    const none = { limit: 0, revision: 0, sortOrder: 0, sortTarget: 0, keysOnly: false, countOnly: false } as const;
    const bounds = { minModRevision: 0, maxModRevision: 0, minCreateRevision: 0, maxCreateRevision: 0 };
    const all = mvcc.range({
      serializable: true,
      key: Uint8Array.of(0),
      rangeEnd: Uint8Array.of(0),
      ...none,
      ...bounds,
    });
    if (all.ok) this.states.set(mvcc.revision, all.kvs.map(lineOf));
    return mvcc.revision;
  }

  put(key: string, value: string, lease = 0n): number {
    const flags = { prevKv: false, ignoreValue: false, ignoreLease: false };
    return this.apply((mvcc) => mvcc.put({ key: Buffer.from(key), value: Buffer.from(value), lease, ...flags }));
  }

  delete(key: string, end = ''): number {
    return this.apply((mvcc) => mvcc.deleteRange({ key: Buffer.from(key), rangeEnd: Buffer.from(end), prevKv: false }));
  }

  /** It makes backups when it is asked to, and at its start. */
  maker(
    archive: Archive,
    options: BackupMakerOptions = {},
  ): BackupMaker & { events: BackupEvent[]; warnings: string[] } {
    const events: BackupEvent[] = [];
    const warnings: string[] = [];
    const onWarning = (warning: string) => warnings.push(warning);
    const deps = { archive, source: this, onWarning, onEvent: (event: BackupEvent) => events.push(event) };
    const maker = new BackupMaker(deps, { intervalMs: 3_600_000, ...options });
    onTestFinished(() => maker.close());
    return Object.assign(maker, { events, warnings });
  }

  /** Resolves with a maker that has backed up the present state. */
  async backUp(archive: Archive, options: BackupMakerOptions = {}): Promise<ReturnType<TestMember['maker']>> {
    const maker = this.maker(archive, options);
    maker.setDuty('make');
    await maker.changesNow();
    return maker;
  }

  catchUp = async (): Promise<void> => undefined;
  whenWhole = async <T>(read: () => T): Promise<T> => read();
  owner = async (): Promise<Owner> => this.ids;

  async openSnapshot(): Promise<OpenSnapshot> {
    const { mvcc, store, index } = this;
    const { writes, sum, revision } = mvcc.collectFlush();
    await new Promise((resolve) => store.batch(writes, { sync: false }, resolve));
    mvcc.flushed();
    const view = store.snapshot();
    async function* batches(): AsyncGenerator<readonly StoreRecord[]> {
      const cursor = view.cursor({});
      const next = () => new Promise<readonly StoreRecord[]>((resolve) => cursor.next(100, (_, read) => resolve(read)));
      for (let records = await next(); records.length > 0; records = await next()) yield records;
    }
    const header = { clusterId: this.ids.clusterId, memberId: this.ids.clusterId, index, term: 1, revision, sum };
    return { index, revision, chunks: writeSnapshot(header, batches()), close: () => view.close() };
  }
}

function lineOf(kv: Omit<SnapshotChange, 'sub' | 'deleted'>): string {
  return [text(kv.key), text(kv.value), kv.createRevision, kv.modRevision, kv.version, kv.lease].join(' ');
}

/** The snapshot of a restore, read. By default it has the users of the restored state. */
export async function restored(archive: Archive, options: RestoreOptions = {}) {
  const restore = await openRestore(archive, { access: 'earlier', ...options });
  const history: SnapshotChange[] = [];
  const unpacking = unpackSnapshot(restore.snapshot(), (changes) => void history.push(...changes));
  const { content, status } = await unpacking.finally(() => restore.close());
  const last = new Map(history.map((change) => [text(change.key), change]));
  const lines = [...last].sort(([a], [b]) => (a < b ? -1 : 1)).flatMap(([, kv]) => (kv.deleted ? [] : lineOf(kv)));
  return { ...restore, content, history, lines, hash: status.hash };
}
