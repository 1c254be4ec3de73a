/**
 * Reads every version that the key index has, so that corruption is repaired while other members still have good copies.
 * A pass holds no view of the store and delays no compaction. The periodic pass is slow, and resumes after a restart. A
 * fast pass, on request or after a finding, starts from the beginning and takes its place.
 */
import type { StoredVersion } from '@understudy/mvcc';
import { coalesced } from './coalesced.js';
import { type Context, pause } from './context.js';
import { type PassPosition, type ScrubMark, writeScrubMark } from './scrub-mark.js';
import { fastPace, type Pace, slowPace } from './scrub-pace.js';

const KEYS_A_STEP = 64;
const START: PassPosition = { key: '', versions: 0 };
/** A prefix of the key is enough to resume. */
const MAX_KEY_LENGTH = 1024;
/** How often the position is saved, and the clock is asked whether a pass is due. */
const PERIOD_MS = 60_000;
const RESUME_DELAY_MS = 1000;

export interface ScrubberDeps {
  /** Verifies all but the versions. False if that could not be done now. */
  readonly checkStore: (pace: Pace) => Promise<boolean>;
  readonly onVerified: (bytes: number) => void;
}

export class Scrubber {
  /** Runs a fast pass. */
  readonly verify = coalesced(() => this.#fastPass());
  isFast = false;
  /** The pace of the pass that is running. One that was superseded ends at its next record. */
  #running: Pace | null = null;
  #saved: ScrubMark;
  #savedAtMs = performance.now();

  constructor(
    private readonly context: Context,
    private readonly deps: ScrubberDeps,
    public mark: ScrubMark,
  ) {
    this.#saved = mark;
  }

  /** From 0 to 1; null if no pass runs. */
  get progress(): number | null {
    if (this.#running === null) return null;
    const { records } = this.context.database.mvcc.stats();
    return Math.min(1, (this.mark.position?.versions ?? 0) / Math.max(1, records));
  }

  /** Rejects when the tasks end. */
  async runEvery(intervalMs: number): Promise<never> {
    const { context } = this;
    const periodMs = Math.min(PERIOD_MS, intervalMs / 4);
    for (let waitMs = this.mark.position === null ? periodMs : RESUME_DELAY_MS; ; waitMs = periodMs) {
      await pause(context, waitMs);
      const { verifiedAtMs, position } = this.mark;
      // A time in the future is from a clock that was wrong.
      const isDue = position !== null || verifiedAtMs === null || Math.abs(Date.now() - verifiedAtMs) >= intervalMs;
      if (isDue && this.#running === null) await this.#pass(slowPace(context, intervalMs), position ?? START);
    }
  }

  /** Only while no install can change the current directory. */
  async save(): Promise<void> {
    if (this.#saved === this.mark) return;
    this.#saved = this.mark;
    await writeScrubMark(this.context.host.directory, this.mark);
  }

  async #fastPass(): Promise<void> {
    this.isFast = true;
    await this.#pass(fastPace(this.context), START);
    this.isFast = false;
  }

  async #pass(pace: Pace, from: PassPosition): Promise<void> {
    const { host, database, signal } = this.context;
    signal.throwIfAborted();
    if (!host.hasState()) return;
    this.#running = pace;
    this.mark = { ...this.mark, position: from };
    const isStoreChecked = await this.deps.checkStore(pace);
    let { versions } = from;
    for (const step of database.mvcc.stored.versions(KEYS_A_STEP, from.key)) {
      for (const version of step) {
        if (this.#running !== pace) return;
        this.mark = { ...this.mark, position: { key: version.key.slice(0, MAX_KEY_LENGTH), versions: versions++ } };
        await this.#check(version);
        await pace.afterRecord(version.bytes);
      }
      if (performance.now() - this.#savedAtMs >= PERIOD_MS) await this.#saveInTurn();
      await pause(this.context);
    }
    if (this.#running !== pace) return;
    this.#running = null;
    this.mark = { verifiedAtMs: isStoreChecked ? Date.now() : this.mark.verifiedAtMs, position: null };
    await this.#saveInTurn();
  }

  async #check(version: StoredVersion): Promise<void> {
    const { database, report } = this.context;
    const { stored } = database.mvcc;
    const { storeKey: key, main, sub, bytes } = version;
    const value = this.isFast ? database.store.readIntactSync(key) : await database.store.readIntact(key);
    this.deps.onVerified(bytes);
    if (value !== undefined && stored.expects({ key, value })) return;
    if (stored.needs(version)) report({ key, detail: `version ${main}.${sub} is missing, or not what was written` });
  }

  #saveInTurn(): Promise<void> {
    const { host, signal } = this.context;
    this.#savedAtMs = performance.now();
    return host.exclusively(async () => {
      if (!signal.aborted) await this.save();
    });
  }
}
