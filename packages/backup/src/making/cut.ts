/** The state at one moment, as the content of a backup of changes. */
import { setImmediate } from 'node:timers/promises';
import { hasCode } from '../backup-error.js';
import { type HistoryPoint, RollingDigest } from '../format/digest.js';
import type { Point } from '../format/names.js';
import type { Provenance } from '../format/notes.js';
import { RecordWriter, readRecords } from '../format/records.js';
import type { BackupSource } from './backup-source.js';
import { overtaken, readHistory } from './history.js';
import type { Recent, RecentChanges } from './recent-changes.js';
import { type Settings, settingsDigest } from './settings.js';

/** What the next backup is compared with. */
export interface Tables {
  readonly settings: Settings;
  readonly compacted: number;
  /** Ascending. */
  readonly leaseIds: BigInt64Array;
  /** In the same order. */
  readonly leaseTtls: Float64Array;
}

export interface Cut {
  readonly point: Point;
  /** It reaches the point when the content has been read. */
  readonly history: HistoryPoint;
  /** The digest of the settings. */
  readonly settings: string;
  readonly tables: Tables;
  /** Null if nothing has changed. Reading it may throw BackupError `overtaken`. */
  readonly content: AsyncIterable<Uint8Array> | null;
}

const LEASES_PER_TURN = 2000;

/** With `base`, the tables of `head`, it lists only what differs from them. Throws BackupError `overtaken`. */
export async function takeCut(
  { source, recent: recentChanges }: { readonly source: BackupSource; readonly recent: RecentChanges },
  { backup: head, digest: start }: { readonly backup: Point; readonly digest: string },
  base: Tables | null,
  provenance: Provenance,
): Promise<Cut> {
  const { recent, point, settings, leaseIds, compacted } = await source.whenWhole(() => ({
    recent: recentChanges.cut(),
    point: { index: source.index, revision: source.mvcc.revision, timeMs: Date.now() },
    settings: settingsDigest(source),
    leaseIds: source.mvcc.sortedLeaseIds(),
    compacted: source.mvcc.compactedRevision,
  }));
  const tables = { settings: recent.settings, compacted, leaseIds, leaseTtls: new Float64Array(leaseIds.length) };
  const end = new RecordWriter();
  if (recent.settings !== base?.settings) {
    end.time(point.timeMs, { late: true });
    end.append(recent.settings.records);
  }
  if (compacted !== base?.compacted) end.compacted(compacted);
  await writeLeases(end, source, tables, base);
  const history = new RollingDigest({ revision: head.revision, digest: start });
  const isSame = point.index <= head.index || (point.revision === head.revision && end.bytes === 0);
  if (isSame) return { point, tables, history, settings, content: null };
  if (head.revision < Math.min(recent.after.revision, compacted)) throw overtaken(source.mvcc, head.revision);
  async function* content(): AsyncGenerator<Uint8Array> {
    const begin = new RecordWriter();
    begin.provenance({ ...provenance, start });
    yield* begin.take();
    for await (const chunk of changesAfter(source, recent, head.revision, base?.settings)) {
      for await (const records of readRecords('the changes', [chunk]))
        for (const record of records) history.add(record);
      yield chunk;
    }
    end.provenance({ end: history.digest, settings });
    yield* end.take();
  }
  return { point, tables, history, settings, content: content() };
}

/** Rolls a digest over this member's own changes, up to `revision`. Null if it no longer has them. */
export async function digestAt(
  source: BackupSource,
  recentChanges: RecentChanges,
  from: HistoryPoint,
  revision: number,
): Promise<string | null> {
  if (revision === from.revision) return from.digest;
  const recent = await source.whenWhole(() => recentChanges.cut());
  const history = new RollingDigest(from);
  try {
    for await (const records of readRecords('the changes', changesAfter(source, recent, from.revision))) {
      const wanted = records.filter((record) => record.kind !== 'change' || record.change.modRevision <= revision);
      for (const record of wanted) history.add(record);
      if (wanted.length < records.length) break;
      await setImmediate();
    }
  } catch (error) {
    if (hasCode(error, 'overtaken')) return null;
    throw error;
  }
  return history.revision === revision ? history.digest : null;
}

/** Chunks of whole records; they may start before `revision`. `known` are the settings at that revision. */
async function* changesAfter(
  source: BackupSource,
  { after, chunks }: Recent,
  revision: number,
  known?: Settings,
): AsyncGenerator<Uint8Array> {
  if (revision < after.revision || (revision === after.revision && after.settings !== known)) {
    // The history knows neither when its changes were applied, nor where among them the settings changed.
    const writer = new RecordWriter();
    writer.time(after.timeMs, { late: true, unordered: true });
    yield* writer.take();
    yield* readHistory(source, revision, after.revision);
    if (after.settings !== null) yield after.settings.records;
  }
  yield* chunks;
}

/** Fills in the TTLs, and writes the leases that differ. One that ends meanwhile has none, and is left out. */
async function writeLeases(
  writer: RecordWriter,
  source: BackupSource,
  now: Tables,
  base: Tables | null,
): Promise<void> {
  const { leaseIds: formerIds = new BigInt64Array(0), leaseTtls: formerTtls = [] } = base ?? {};
  let former = 0;
  for (const [at, id] of now.leaseIds.entries()) {
    for (; former < formerIds.length && (formerIds[former] as bigint) < id; former++) {
      writer.lease(formerIds[former] as bigint, 0);
    }
    const before = formerIds[former] === id ? (formerTtls[former++] as number) : 0;
    const ttl = source.mvcc.leaseWithoutKeys(id)?.grantedTtl ?? before;
    now.leaseTtls[at] = ttl;
    if (ttl !== before) writer.lease(id, ttl);
    if ((at + 1) % LEASES_PER_TURN === 0) await setImmediate();
  }
  for (const id of formerIds.subarray(former)) writer.lease(id, 0);
}
