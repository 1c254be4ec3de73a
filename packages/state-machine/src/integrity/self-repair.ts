/**
 * Gives each finding in one database its consequence. A corrupt version is fetched from a peer. A fault of the ordered
 * store starts a rebuild. A fault whose place is unknown starts a search. And since corruption rarely comes alone, the
 * first finding starts a fast pass over everything.
 */
import { setMaxListeners } from 'node:events';
import type { StateDatabase } from '../database/state-database.js';
import type { Finding } from '../store/finding.js';
import { coalesced } from './coalesced.js';
import type { Context, IntegrityHost } from './context.js';
import type { RecordSource } from './contracts.js';
import type { Findings } from './findings.js';
import { RecordRepair } from './record-repair.js';
import type { ScrubMark } from './scrub-mark.js';
import { fastPace, type Pace } from './scrub-pace.js';
import { Scrubber } from './scrubber.js';
import { findStoreFault } from './store-check.js';
import { StoreRebuild } from './store-rebuild.js';

export interface SelfRepairDeps {
  readonly host: IntegrityHost;
  readonly database: StateDatabase;
  readonly findings: Findings;
  readonly peers: () => readonly RecordSource[];
  readonly onVerified: (bytes: number) => void;
}

export class SelfRepair {
  readonly scrubber: Scrubber;
  readonly rebuild: StoreRebuild;
  readonly #records: RecordRepair;
  readonly #context: Context;
  readonly #end = new AbortController();
  readonly #checkStoreNow = coalesced(async () => {
    await this.#checkStore(fastPace(this.#context));
  });

  constructor(
    { host, database, findings, peers, onVerified }: SelfRepairDeps,
    mark: ScrubMark,
    scrubIntervalMs: number,
  ) {
    const { signal } = this.#end;
    setMaxListeners(0, signal);
    const spawn = (work: Promise<unknown>): void => {
      work.catch((error: Error) => {
        if (!signal.aborted) host.fail(error);
      });
    };
    const context: Context = { host, database, findings, signal, spawn, report: (finding) => this.report(finding) };
    this.#context = context;
    this.scrubber = new Scrubber(context, { checkStore: (pace) => this.#checkStore(pace), onVerified }, mark);
    this.rebuild = new StoreRebuild(context, this.scrubber.verify);
    this.#records = new RecordRepair(context, peers, () => this.#afterAttempt());
    if (scrubIntervalMs > 0) spawn(this.scrubber.runEvery(scrubIntervalMs));
  }

  report({ detail, key, needsRebuild = false }: Finding): void {
    const { database, findings, signal, spawn } = this.#context;
    if (signal.aborted) return;
    const isFirst = findings.corruption === null;
    if (needsRebuild) this.rebuild.request(detail);
    if (key !== undefined && database.mvcc.stored.isVersionKey(key)) {
      if (findings.add(key, detail)) this.#records.start();
    } else if (isFirst && !needsRebuild) {
      // Known corruption may explain it. If it does not, the same check fails again after the repair.
      this.#search(detail);
    }
    if (isFirst && !needsRebuild) spawn(this.scrubber.isFast ? this.#checkStoreNow() : this.scrubber.verify());
  }

  /** The tasks end at their next step, and write nothing but to the store, which the caller closes. */
  stop(): void {
    this.#end.abort();
  }

  #search(detail: string): void {
    const { database, findings, spawn } = this.#context;
    const endWork = findings.beginWork(detail);
    const { failedChecks } = findings;
    const searched = (): void => {
      // Such a watch would start one search after the other.
      if (findings.failedChecks === failedChecks) database.mvcc.endStalledWatches();
      endWork();
    };
    spawn(this.scrubber.verify().then(searched));
  }

  #afterAttempt(): void {
    const { database, findings, spawn } = this.#context;
    database.mvcc.retryWatches();
    if (findings.records > 0) return;
    if (findings.hasOverflowed) {
      findings.hasOverflowed = false;
      this.#search('more versions are corrupt');
    }
    // A version whose store key was corrupt is there twice now.
    spawn(this.#checkStoreNow());
  }

  /** False if the store could not be checked, as during a rebuild or without a free descriptor. */
  async #checkStore(pace: Pace): Promise<boolean> {
    const { directory } = this.#context.host;
    const { current } = directory;
    if (this.rebuild.isPending) return false;
    try {
      const detail = await findStoreFault(this.#context, async () => pace.afterStep());
      if (detail !== null && directory.current === current) this.report({ detail, needsRebuild: true });
      return detail === null;
    } catch {
      return false;
    }
  }
}
