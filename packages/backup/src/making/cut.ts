/** The state at one moment, as the content of a backup of changes. */
import { setImmediate } from 'node:timers/promises';
import type { Point } from '../format/names.js';
import { RecordWriter } from '../format/records.js';
import type { BackupSource } from './backup-source.js';
import { overtaken, readHistory } from './history.js';
import type { RecentChanges } from './recent-changes.js';
import { hasVersion, type SettingsVersion, settingsVersion, writeSettings } from './settings.js';

/** What the next backup is compared with. */
export interface Tables {
  readonly settings: SettingsVersion;
  readonly compacted: number;
  /** Ascending. */
  readonly leaseIds: BigInt64Array;
  /** In the same order. */
  readonly leaseTtls: Float64Array;
}

export interface Cut extends Point {
  readonly tables: Tables;
  /** Null if nothing has changed. Reading it may throw BackupError `overtaken`. */
  readonly content: AsyncIterable<Uint8Array> | null;
}

const LEASES_PER_TURN = 2000;

/** With `base`, the tables of `head`, it lists only what differs from them. Throws BackupError `overtaken`. */
export async function takeCut(
  source: BackupSource,
  recentChanges: RecentChanges,
  head: Point,
  base: Tables | null,
): Promise<Cut> {
  const end = new RecordWriter();
  const { recent, point, tables } = await source.whenWhole(() => {
    const { mvcc, index } = source;
    const cut = recentChanges.cut();
    const timeMs = Date.now();
    const leaseIds = mvcc.sortedLeaseIds();
    const compacted = mvcc.compactedRevision;
    if (base === null || !hasVersion(source, base.settings)) {
      end.time(timeMs);
      writeSettings(end, source);
    }
    if (compacted !== base?.compacted) end.compacted(compacted);
    return {
      recent: cut,
      point: { index, revision: mvcc.revision, timeMs },
      tables: { settings: settingsVersion(source), compacted, leaseIds, leaseTtls: new Float64Array(leaseIds.length) },
    };
  });
  await writeLeases(end, source, tables, base);
  const isSame = point.index <= head.index || (point.revision === head.revision && end.bytes === 0);
  if (isSame) return { ...point, tables, content: null };
  if (head.revision < Math.min(recent.after.revision, tables.compacted)) throw overtaken(source.mvcc, head.revision);
  async function* content(): AsyncGenerator<Uint8Array> {
    const begin = new RecordWriter();
    // The history does not know when its changes were applied, only that they were by then.
    if (head.revision < recent.after.revision) begin.time(recent.after.timeMs);
    yield* begin.take();
    yield* readHistory(source, head.revision, recent.after.revision);
    yield* recent.chunks;
    yield* end.take();
  }
  return { ...point, tables, content: content() };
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
    const ttl = source.mvcc.lease(id, false)?.grantedTtl ?? before;
    now.leaseTtls[at] = ttl;
    if (ttl !== before) writer.lease(id, ttl);
    if ((at + 1) % LEASES_PER_TURN === 0) await setImmediate();
  }
  for (const id of formerIds.subarray(former)) writer.lease(id, 0);
}
