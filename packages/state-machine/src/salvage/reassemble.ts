/**
 * Rebuilds a state from the intact records of several damaged copies. Each applied record from which the log continues
 * is tried as the base. A first pass over the copies finds a set of records with its sums, and a second one copies
 * them. Nothing counts unless the new database opens, which compares both sums in full.
 */
import { sumOfRecord, VersionPool } from '@understudy/mvcc';
import type { SnapshotMeta } from '@understudy/raft-core';
import { compareBytes, type StoreRecord } from '@understudy/store';
import { APPLIED_KEY, type AppliedRecord, encodeAppliedRecord } from '../database/applied-record.js';
import { MVCC_PREFIX, StateDamageError } from '../database/state-database.js';
import type { StateDirectory } from '../database/state-directory.js';
import { nameOf } from '../database/store-keys.js';
import type { RecordSource } from '../integrity/contracts.js';
import { nextTurn } from '../store/store-calls.js';
import { checksumOfRow } from '../tables/table-sum.js';
import { StateCopy } from './state-copy.js';
import { type Variant, variantsOf } from './variants.js';
import { writeDatabase } from './write-database.js';

/** Each copy needs a bit of an int32. */
const MAX_COPIES = 31;
const KEYS_A_REQUEST = 1024;
/** A second attempt covers a match of the sums by chance. More would mostly repeat the same failure. */
const MAX_WRITES_A_BASE = 2;

interface Reassembly {
  readonly directory: StateDirectory;
  /** They are preferred to the peers, as base and as source. */
  readonly own: readonly RecordSource[];
  readonly peers: readonly RecordSource[];
  /** Whether the log continues from there. */
  readonly fits: (at: SnapshotMeta) => boolean;
  readonly signal?: AbortSignal | undefined;
}

type Reassembled =
  | { readonly ok: true; readonly path: string; readonly at: SnapshotMeta }
  | { readonly ok: false; readonly reason: string };

interface HeldVersion {
  readonly key: Uint8Array;
  readonly holders: number;
}

/**
 * On success, `path` is a verified, closed database for `directory.replaceCurrent`; otherwise no file is left. Rejects
 * if `signal` aborts or the disk fails, but not if a source fails.
 */
export async function reassembleState({ directory, own, peers, fits, signal }: Reassembly): Promise<Reassembled> {
  const pause = (): Promise<void> => nextTurn().then(() => signal?.throwIfAborted());
  const copies = [...own, ...peers].slice(0, MAX_COPIES).map((source, at) => new StateCopy(source, 1 << at, pause));
  for (const copy of copies) await copy.readMutable();
  const assembler = new Assembler(copies, pause);
  const tried: number[] = [];
  for (const base of [...newestFirst(copies.slice(0, own.length)), ...newestFirst(copies.slice(own.length))]) {
    if (base.applied === null) continue;
    const { index, term, confState } = base.applied;
    const at = { index, term, confState };
    if (!fits(at)) continue;
    const path = await writeFirstValid(directory, assembler.candidates(base, base.applied));
    if (path !== null) return { ok: true, path, at };
    tried.push(index);
  }
  const cause =
    tried.length === 0
      ? 'no copy has an intact applied record from which the log continues'
      : `the intact records do not add up to the state at index ${[...new Set(tried)].join(' or ')}`;
  const failures = copies.flatMap(({ failure }) => (failure ? `a copy could not be read: ${failure.message}` : []));
  return { ok: false, reason: [cause, ...failures].join('; ') };
}

function newestFirst(copies: StateCopy[]): StateCopy[] {
  return copies.sort((a, b) => (b.applied?.index ?? 0) - (a.applied?.index ?? 0));
}

async function writeFirstValid(
  directory: StateDirectory,
  candidates: AsyncIterable<AsyncIterable<StoreRecord>>,
): Promise<string | null> {
  let writes = 0;
  for await (const records of candidates) {
    try {
      return await writeDatabase(directory, records);
    } catch (error) {
      if (!(error instanceof StateDamageError)) throw error;
      if (++writes === MAX_WRITES_A_BASE) break;
    }
  }
  return null;
}

class Assembler {
  #pool: VersionPool | null = null;

  constructor(
    private readonly copies: readonly StateCopy[],
    private readonly pause: () => Promise<void>,
  ) {}

  /** Sets of records that seem to have the sums of `applied`. */
  async *candidates(base: StateCopy, applied: AppliedRecord): AsyncGenerator<AsyncIterable<StoreRecord>> {
    const others = this.copies.filter((copy) => copy !== base);
    const [otherRows, otherSmall] = [others.map(({ rows }) => rows), others.map(({ small }) => small)];
    const tables = await variantsOf(base.rows, otherRows, checksumOfRow, this.pause);
    const rows = tables.find(({ count, sum }) => count === applied.tablesSum.rows && sum === applied.tablesSum.sum);
    if (rows === undefined) return;
    const small = await variantsOf(base.small, otherSmall, (record) => sumOfRecord(record).low, this.pause);
    this.#pool ??= await this.#poolVersions();
    const metas = new Map([base, ...others].map(({ meta }) => [meta && nameOf(meta.value), meta]));
    for (const meta of metas.values()) {
      const wanted = byRemainder(applied, meta, small);
      for await (const choice of this.#pool.choices(base.bit, meta?.value ?? null, wanted)) {
        const variant = wanted.get(choice.count)?.get(choice.sum) as Variant;
        yield this.#records(rows.records().concat(variant.records(), meta ?? []), choice.versions(), applied);
      }
    }
  }

  async #poolVersions(): Promise<VersionPool> {
    const pool = new VersionPool(MVCC_PREFIX, this.pause);
    const scans = [];
    for (const copy of this.copies) {
      const rest = copy.versions();
      scans.push({ bit: copy.bit, rest, head: (await rest.next()).value });
    }
    for (;;) {
      const lowest = scans.map(({ head }) => head).reduce(lower, undefined);
      if (lowest === undefined) return pool;
      let holders = 0;
      for (const scan of scans) {
        if (scan.head === undefined || compareBytes(scan.head.key, lowest.key) !== 0) continue;
        holders |= scan.bit;
        scan.head = (await scan.rest.next()).value;
      }
      pool.add(lowest, holders);
    }
  }

  async *#records(mutable: readonly StoreRecord[], versions: Iterable<HeldVersion>, applied: AppliedRecord) {
    yield* mutable;
    const batch: HeldVersion[] = [];
    for (const version of versions) if (batch.push(version) === KEYS_A_REQUEST) yield* this.#fetch(batch.splice(0));
    yield* this.#fetch(batch);
    yield { key: APPLIED_KEY, value: encodeAppliedRecord(applied) };
  }

  async *#fetch(versions: readonly HeldVersion[]): AsyncGenerator<StoreRecord> {
    const missing = new Map(versions.map((version) => [nameOf(version.key), version]));
    for (const copy of this.copies) {
      // An answer may be partial, so a copy is asked for as long as it helps.
      for (let before = -1; missing.size !== before;) {
        before = missing.size;
        const keys = [...missing.values()].filter(({ holders }) => holders & copy.bit).map(({ key }) => key);
        if (keys.length > 0) yield* (await copy.get(keys)).filter(({ key }) => missing.delete(nameOf(key)));
      }
    }
    if (missing.size > 0) throw new StateDamageError(`${missing.size} versions are no longer available`);
  }
}

function lower(a: StoreRecord | undefined, b: StoreRecord | undefined): StoreRecord | undefined {
  return a === undefined || (b !== undefined && compareBytes(b.key, a.key) < 0) ? b : a;
}

/** The variants by the count and the sum that each leaves for the versions. */
function byRemainder({ recordsSum }: AppliedRecord, meta: StoreRecord | null, variants: readonly Variant[]) {
  const ofMeta = meta === null ? { records: 0, low: 0 } : sumOfRecord(meta);
  const wanted = new Map<number, Map<number, Variant>>();
  for (const variant of variants) {
    const count = (recordsSum?.records ?? 0) - ofMeta.records - variant.count;
    const sum = ((recordsSum?.low ?? 0) - ofMeta.low - variant.sum) >>> 0;
    const bySum = wanted.get(count) ?? new Map<number, Variant>();
    if (!bySum.has(sum)) wanted.set(count, bySum.set(sum, variant));
  }
  return wanted;
}
