// Copies one prefix to another cluster and keeps the copy up to date by a watch. It first copies the state at one
// revision, page by page, and then applies every change in order, the keys of one revision in one transaction. After a
// broken connection the copy or the watch continues at the same revision. After a compaction it copies again. It never
// deletes a key merely because the source lacks it, unless `deleteExtraKeys` asks for that.
import type { RequestOp } from '@understudy/protocol';
import { isAborted, sleep } from '@understudy/waiting';
import { known, type Names } from '../contracts/arguments.js';
import { ClientError } from '../contracts/client-error.js';
import type { Keyspace } from '../keyspace/keyspace.js';
import type { Bytes } from '../kv/key-range.js';
import { op } from '../kv/txn.js';
import { compareBytes } from '../runtime/bytes.js';
import type { WatchEvent } from '../watch/watcher.js';
import { alignKeys, findDifferences, type MirrorCheck, type MirrorSides } from './mirror-compare.js';
import { MirrorKeys } from './mirror-keys.js';

export interface MirrorProgress {
  /** `copy`: the keys of one revision; `follow`: what changes after it. */
  readonly phase: 'copy' | 'follow';
  /**
   * A revision of the source: everything up to it is in the destination. In `copy`, the revision that is being copied.
   */
  readonly revision: number;
  /** The number of puts written to the destination so far. */
  readonly puts: number;
  readonly deletes: number;
}

export interface MirrorOptions {
  /** The mirrored prefix. Default: every key. */
  readonly prefix?: Bytes | undefined;
  /** Replaces `prefix` in the destination. Default: the same. */
  readonly destinationPrefix?: Bytes | undefined;
  /** The destination already has everything up to this revision of the source: begin with the later changes. */
  readonly afterRevision?: number | undefined;
  /**
   * Continues an interrupted first copy, so that no delete since then is missed: the `revision` of its progress. Default:
   * copy the newest revision. Ignored beside `afterRevision`.
   */
  readonly copyRevision?: number | undefined;
  /**
   * Makes an exact copy: each copy deletes the keys under the destination's prefix that the source lacks, whoever wrote
   * them. Default false.
   */
  readonly deleteExtraKeys?: boolean | undefined;
  /** Keys that are requested at a time. Default 1000. */
  readonly pageKeys?: number | undefined;
  /** Operations in one transaction, within the destination's limit. Default 128. */
  readonly maxTxnOps?: number | undefined;
  /** How long either side may be unreachable before the mirror gives up. Default 60 000 ms. */
  readonly patienceMs?: number | undefined;
  /** Called after each transaction. */
  readonly onProgress?: ((progress: MirrorProgress) => void) | undefined;
  /** Stops the mirror after the present transaction. */
  readonly signal?: AbortSignal | undefined;
}

const NAMES: Names<MirrorOptions> = {
  prefix: true,
  destinationPrefix: true,
  afterRevision: true,
  copyRevision: true,
  deleteExtraKeys: true,
  pageKeys: true,
  maxTxnOps: true,
  patienceMs: true,
  onProgress: true,
  signal: true,
};
const PAGE_KEYS = 1000;
const MAX_TXN_OPS = 128;
/** The most bytes of keys and values in one transaction: servers accept 1.5 MiB by default. */
const MAX_TXN_BYTES = 1024 * 1024;
const PATIENCE_MS = 60_000;
const RETRY_MS = 200;
const NEVER = new AbortController().signal;

/** Copies a prefix to another cluster and keeps the copy up to date. */
export class Mirror {
  private readonly source: Keyspace;
  private readonly destination: Keyspace;
  private readonly options: MirrorOptions;
  private readonly keys: MirrorKeys;
  private readonly sides: MirrorSides;
  // everything up to this revision is in the destination; undefined if nothing is known
  private mirrored: number | undefined;
  // while `mirrored` is undefined: the destination may have keys of this revision, and so needs every later delete
  private written: number | undefined;
  // of the source: a copy from another cluster would delete what the destination has of this one
  private history: AbortSignal | undefined = undefined;
  private puts = 0;
  private deletes = 0;

  constructor(source: Keyspace, destination: Keyspace, options: MirrorOptions = {}) {
    this.source = source;
    this.destination = destination;
    this.options = known(options, NAMES);
    this.keys = new MirrorKeys(options.prefix ?? '', options.destinationPrefix ?? options.prefix ?? '');
    const { pageKeys = PAGE_KEYS, deleteExtraKeys = false } = options;
    this.sides = { source, destination, keys: this.keys, pageKeys, isExact: deleteExtraKeys };
    this.mirrored = options.afterRevision;
    this.written = options.copyRevision;
  }

  /**
   * A revision of the source: everything up to it is in the destination. Pass it to a later mirror as `afterRevision`.
   * 0 at first.
   */
  get revision(): number {
    return this.mirrored ?? 0;
  }

  /**
   * Runs until the signal is aborted.
   * @throws ClientError if either side refuses a request, or the source's cluster changes. The code is `OUT_OF_RANGE`
   * only if deletes may have been missed; a mirror with `deleteExtraKeys` repairs that
   */
  async run(): Promise<void> {
    const { signal, patienceMs = PATIENCE_MS } = this.options;
    this.history = this.source.clusterSignal;
    let outageFromMs = Number.POSITIVE_INFINITY;
    while (!isAborted(signal)) {
      const before = this.puts + this.deletes;
      try {
        if (this.mirrored === undefined) {
          const revision = await this.revisionToCopy();
          if (revision === undefined) break;
          await this.copy(revision);
        }
        await this.follow();
      } catch (error) {
        if (isAborted(signal)) return;
        this.history?.throwIfAborted();
        if (!(error instanceof ClientError)) throw error;
        if (error.code === 'OUT_OF_RANGE') {
          // The next events or pages are compacted, so both sides are compared instead.
          this.written = this.mirrored ?? this.written;
          this.mirrored = undefined;
          continue;
        }
        const nowMs = performance.now();
        if (this.puts + this.deletes > before) outageFromMs = Number.POSITIVE_INFINITY;
        outageFromMs = Math.min(outageFromMs, nowMs);
        if (!error.retryable || nowMs - outageFromMs >= patienceMs) throw error;
        await sleep(RETRY_MS, signal ?? NEVER);
      }
    }
    if (isAborted(signal)) return;
    throw new ClientError(
      'OUT_OF_RANGE',
      `the mirror may have missed deletes: the source has no history after revision ${this.written}, and the destination has keys that the source lacks; deleteExtraKeys deletes them all`,
      { outcome: 'not-applied' },
    );
  }

  /** Compares both sides, each at one revision; the source at the one that is mirrored. */
  async check(signal?: AbortSignal): Promise<MirrorCheck> {
    const revision = this.mirrored;
    if (revision === undefined) {
      throw new ClientError('FAILED_PRECONDITION', 'nothing is mirrored yet', { outcome: 'not-applied' });
    }
    return findDifferences(this.sides, revision, signal);
  }

  // Undefined if a copy of any revision could leave keys in the destination that the source has deleted.
  private async revisionToCopy(): Promise<number | undefined> {
    const { signal } = this.options;
    const { written, sides } = this;
    const { revision } = (await this.source.range(this.keys.sourceRange, { countOnly: true, signal })).header;
    if (written === undefined || sides.isExact) return revision;
    if (await this.hasRevision(written)) return written;
    return (await findDifferences(sides, revision, signal)).extraKeys === 0 ? revision : undefined;
  }

  private async hasRevision(revision: number): Promise<boolean> {
    // A range reads revision 0 as the newest one.
    if (revision === 0) return false;
    try {
      await this.source.range(this.keys.sourceRange, { countOnly: true, revision, signal: this.options.signal });
      return true;
    } catch (error) {
      if (error instanceof ClientError && error.code === 'OUT_OF_RANGE') return false;
      throw error;
    }
  }

  // Writes the source's keys of one revision; keys that are equal already are not written.
  private async copy(revision: number): Promise<void> {
    const { signal } = this.options;
    const { sides } = this;
    let ops: RequestOp[] = [];
    let bytes = 0;
    for await (const { key, from, to } of alignKeys(sides, { source: revision }, signal)) {
      if (to === undefined ? !sides.isExact : from !== undefined && compareBytes(from, to) === 0) continue;
      this.written = revision;
      const size = key.length + (to?.length ?? 0);
      if (ops.length === this.maxTxnOps || (ops.length > 0 && bytes + size > MAX_TXN_BYTES)) {
        await this.write(ops);
        ops = [];
        bytes = 0;
        this.report('copy', revision);
      }
      ops.push(to === undefined ? op.delete(key) : op.put(key, to));
      bytes += size;
    }
    await this.write(ops);
    this.mirrored = revision;
    this.report('copy', revision);
  }

  private async follow(): Promise<void> {
    const { signal } = this.options;
    const startRevision = this.revision + 1;
    const watcher = this.source.watch(this.keys.sourceRange, { startRevision, progress: true, signal });
    for await (const { header, events } of watcher.updates()) {
      for (const { batch, upTo } of batches(events, this.maxTxnOps, MAX_TXN_BYTES)) {
        await this.write(batch.map((event) => this.operation(event)));
        this.mirrored = Math.max(this.revision, upTo);
      }
      if (events.length === 0) this.mirrored = Math.max(this.revision, header.revision);
      this.report('follow', this.revision);
      // An abort came during a write: the next mirror receives the rest again.
      if (isAborted(signal)) break;
    }
    // The watch knows up to which revision there was nothing after the last event.
    this.mirrored = Math.max(this.revision, watcher.nextRevision - 1);
  }

  private operation({ type, kv }: WatchEvent): RequestOp {
    const key = this.keys.toDestination(kv.key);
    return type === 'delete' ? op.delete(key) : op.put(key, kv.value);
  }

  // A mirror writes one transaction at a time, and repeating one changes nothing.
  private async write(ops: readonly RequestOp[]): Promise<void> {
    this.history?.throwIfAborted();
    if (ops.length === 0) return;
    await this.destination.txn({ success: ops }, { retry: 'at-least-once' });
    for (const { requestPut } of ops) {
      if (requestPut === undefined) this.deletes += 1;
      else this.puts += 1;
    }
  }

  private report(phase: MirrorProgress['phase'], revision: number): void {
    const { puts, deletes } = this;
    this.options.onProgress?.({ phase, revision, puts, deletes });
  }

  private get maxTxnOps(): number {
    return this.options.maxTxnOps ?? MAX_TXN_OPS;
  }
}

interface Batch {
  readonly batch: readonly WatchEvent[];
  /** Every event up to this revision is in this batch or an earlier one. */
  readonly upTo: number;
}

/**
 * Batches of whole revisions, as many as fit, without two changes of one key. Only a revision that is too large alone
 * is split.
 */
export function* batches(
  events: readonly WatchEvent[],
  maxOps: number,
  maxBytes: number,
): Generator<Batch, void, undefined> {
  let batch: WatchEvent[] = [];
  let bytes = 0;
  let keys = new Set<string>();
  let upTo = 0;
  for (let from = 0; from < events.length;) {
    const to = endOfRevision(events, from);
    const revision = events.slice(from, to);
    const names = revision.map(({ kv }) => kv.key.join());
    const size = revision.reduce((sum, event) => sum + sizeOf(event), 0);
    const full = batch.length + names.length > maxOps || bytes + size > maxBytes;
    if (batch.length > 0 && (full || names.some((name) => keys.has(name)))) {
      yield { batch, upTo };
      batch = [];
      bytes = 0;
      keys = new Set();
    }
    for (const event of revision) {
      if (batch.length === maxOps || (batch.length > 0 && bytes + sizeOf(event) > maxBytes)) {
        yield { batch, upTo };
        batch = [];
        bytes = 0;
      }
      batch.push(event);
      bytes += sizeOf(event);
    }
    for (const name of names) keys.add(name);
    upTo = events[from]?.kv.modRevision ?? upTo;
    from = to;
  }
  if (batch.length > 0) yield { batch, upTo };
}

function sizeOf({ type, kv }: WatchEvent): number {
  return kv.key.length + (type === 'delete' ? 0 : kv.value.length);
}

function endOfRevision(events: readonly WatchEvent[], from: number): number {
  const revision = events[from]?.kv.modRevision;
  let to = from + 1;
  while (to < events.length && events[to]?.kv.modRevision === revision) to += 1;
  return to;
}
