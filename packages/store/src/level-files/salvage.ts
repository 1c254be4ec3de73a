/**
 * Reads a damaged LevelDB without LevelDB, which may abort on it. One pass divides the tables into runs of blocks and
 * notes their key ranges; a read merges the runs that overlap, by sequence number. Only the logs, the writes of damaged
 * blocks and a cache of runs stay in memory.
 */
import { open, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { DamagedStore, SalvagedKey } from '../damaged-store.js';
import { readManifestFile } from './manifest.js';
import { batchesOfLog } from './salvage-log.js';
import { dataBlocksOf, writesOfBlock } from './salvage-table.js';
import type { SalvagedWrite } from './salvaged-write.js';
import { type BlockHandle, TRAILER_BYTES } from './table.js';

const RUN_BYTES = 256 * 1024;
/** The memory of a write besides its key and value. */
const WRITE_BYTES = 200;
/** This is more than the number of tables that overlap at one key. */
const CACHED_RUNS = 32;
/** Further writes of damaged blocks are left out. */
const MAX_DAMAGED_BYTES = 64 * 1024 * 1024;
const LOOSE_WRITES_A_READ = 1024;
const SECTOR_BYTES = 4096;

/** Intact blocks of one table, in order. */
interface Run {
  readonly path: string;
  readonly blocks: BlockHandle[];
  readonly firstKey: string;
  lastKey: string;
  bytes: number;
}

export async function readDamagedLevel(directory: string): Promise<DamagedStore> {
  const level = new DamagedLevel();
  // The owner of a store may have kept a broken log from LevelDB, which would have deleted it.
  const keptLogs = (await readdir(directory)).filter((name) => name.endsWith('.kept.log'));
  await level.load([...(await filesInUse(directory)), ...keptLogs].map((name) => join(directory, name)));
  return level;
}

class DamagedLevel implements DamagedStore {
  readonly #runs: Run[] = [];
  /** The writes of logs and of damaged blocks, by key. */
  readonly #loose: SalvagedWrite[] = [];
  #damagedBytes = 0;
  /** The least recently used run comes first. */
  readonly #cache = new Map<Run, readonly SalvagedWrite[]>();

  async load(paths: readonly string[]): Promise<void> {
    for (const path of paths) {
      const content = await readSpan(path, 0, (await stat(path)).size);
      await (isLog(path) ? this.#addLog(content) : this.#addTable(path, content));
    }
    this.#loose.sort(byKeyNewestFirst);
  }

  async read(gte: Uint8Array): Promise<readonly SalvagedKey[]> {
    for (let from = Buffer.from(gte).toString('latin1'); ;) {
      const runs = this.#runs.filter(({ lastKey }) => lastKey >= from);
      const looseAt = lowerBound(this.#loose, from);
      let last = this.#loose.slice(looseAt, looseAt + LOOSE_WRITES_A_READ).at(-1)?.key;
      for (const { lastKey } of runs) if (last === undefined || lastKey < last) last = lastKey;
      if (last === undefined) return [];
      const end = `${last}\0`;
      const lists: (readonly SalvagedWrite[])[] = [this.#loose];
      for (const run of runs) if (run.firstKey < end) lists.push(await this.#writesOf(run));
      const keys = merge(lists.flatMap((list) => list.slice(lowerBound(list, from), lowerBound(list, end))));
      if (keys.length > 0) return keys;
      from = end;
    }
  }

  async #addLog(log: Buffer): Promise<void> {
    for (const batch of batchesOfLog(log)) {
      for (const write of batch) if (this.#loose.push(write) % LOOSE_WRITES_A_READ === 0) await nextTurn();
    }
  }

  async #addTable(path: string, table: Buffer): Promise<void> {
    let run: Run | null = null;
    for (const block of dataBlocksOf(table)) {
      const writes = writesOfBlock(table, block);
      const [first] = writes;
      if (first?.isIntact !== true) {
        this.#addDamaged(writes);
        continue;
      }
      if (run === null || run.bytes >= RUN_BYTES) {
        run = { path, blocks: [], firstKey: first.key, lastKey: first.key, bytes: 0 };
        this.#runs.push(run);
        await nextTurn();
      }
      run.blocks.push(block);
      run.lastKey = (writes.at(-1) ?? first).key;
      run.bytes += bytesOf(writes);
    }
  }

  #addDamaged(writes: readonly SalvagedWrite[]): void {
    this.#damagedBytes += bytesOf(writes);
    if (this.#damagedBytes > MAX_DAMAGED_BYTES) return;
    // A view would keep the whole table in memory.
    for (const write of writes) this.#loose.push({ ...write, value: write.value && Buffer.from(write.value) });
  }

  async #writesOf(run: Run): Promise<readonly SalvagedWrite[]> {
    const writes = this.#cache.get(run) ?? (await readRun(run));
    this.#cache.delete(run);
    this.#cache.set(run, writes);
    if (this.#cache.size > CACHED_RUNS) this.#cache.delete(this.#cache.keys().next().value as Run);
    return writes;
  }
}

/** Obsolete files may have deleted records. They are left out if there is a manifest whose files all exist. */
async function filesInUse(directory: string): Promise<string[]> {
  const names = (await readdir(directory)).sort();
  const files = names.filter((name) => /^\d+\.(ldb|sst|log)$/.test(name));
  const newest = names.findLast((name) => /^MANIFEST-\d+$/.test(name));
  const manifest = newest === undefined ? null : await readManifestFile(join(directory, newest)).catch(() => null);
  const numberOf = (name: string): number => Number.parseInt(name, 10);
  const numbers = new Set(files.map(numberOf));
  if (manifest === null || ![manifest.log, ...manifest.tables.keys()].every((file) => numbers.has(file))) return files;
  return files.filter((name) => (isLog(name) ? numberOf(name) >= manifest.log : manifest.tables.has(numberOf(name))));
}

function isLog(name: string): boolean {
  return name.endsWith('.log');
}

async function readRun({ path, blocks }: Run): Promise<SalvagedWrite[]> {
  const [first, last] = [blocks[0], blocks.at(-1)] as [BlockHandle, BlockHandle];
  const span = await readSpan(path, first.offset, last.offset + last.size + TRAILER_BYTES);
  return blocks.flatMap(({ offset, size }) => writesOfBlock(span, { offset: offset - first.offset, size }));
}

/** Sectors that the disk cannot read are zeros. */
async function readSpan(path: string, from: number, to: number): Promise<Buffer> {
  const span = Buffer.alloc(to - from);
  const file = await open(path);
  try {
    for (let at = from; at < to;) {
      const { bytesRead } = await file.read(span, at - from, to - at, at).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== 'EIO') throw error;
        return { bytesRead: 0 };
      });
      at += bytesRead || SECTOR_BYTES - (at % SECTOR_BYTES);
    }
    return span;
  } finally {
    await file.close();
  }
}

/** An intact write hides the older ones of its key. Keys that have only deletions are left out. */
function merge(writes: SalvagedWrite[]): SalvagedKey[] {
  const keys: { key: Uint8Array; writes: SalvagedWrite[] }[] = [];
  for (const write of writes.sort(byKeyNewestFirst)) {
    const newer = keys.at(-1)?.writes;
    if (newer?.[0]?.key !== write.key) keys.push({ key: Buffer.from(write.key, 'latin1'), writes: [write] });
    else if (newer.at(-1)?.isIntact === false) newer.push(write);
  }
  return keys.filter((key) => key.writes.some(({ value }) => value !== null));
}

function byKeyNewestFirst(a: SalvagedWrite, b: SalvagedWrite): number {
  if (a.key === b.key) return b.sequence - a.sequence;
  return a.key < b.key ? -1 : 1;
}

function lowerBound(writes: readonly SalvagedWrite[], key: string): number {
  let [low, high] = [0, writes.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((writes[middle] as SalvagedWrite).key < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

function bytesOf(writes: readonly SalvagedWrite[]): number {
  return writes.reduce((bytes, { key, value }) => bytes + WRITE_BYTES + key.length + (value?.length ?? 0), 0);
}
