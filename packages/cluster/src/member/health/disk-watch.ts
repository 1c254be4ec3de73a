/**
 * Finds out whether this member can write. A disk hangs if something waits for it and nothing completes; one that is
 * slow still completes a write now and then, however long its queue is. If the member writes nothing, a probe does.
 * Only the time in which the process runs is counted, since a paused process has not seen its writes complete.
 */

import type { DiskProbe } from './disk-probe.js';
import type { DiskFault } from './faults.js';

const PROBE_INTERVAL_MS = 2000;
/** While other writes end, a probe may only be waiting behind them. */
const BUSY_PROBE_LIMITS = 2;
/** A flush may be large, or wait for the store to merge its files. The probe finds a hung disk much earlier. */
const FLUSH_LIMITS = 4;

/** The log or the state. */
export interface Writer {
  /** A write has begun and not ended. */
  readonly isWriting: () => boolean;
  /** A counter that changes when a write completes. */
  readonly progress: () => number;
  readonly probe: Pick<DiskProbe, 'folder' | 'fault' | 'run' | 'close'>;
}

export interface DiskFinding {
  readonly fault: DiskFault;
  readonly folder: string;
}

/** How long a writer has waited since it last made progress. */
class WriterWatch {
  waitedMs = 0;
  /** Whether the member has written since the last probe. */
  hasWritten = false;
  #progress: number;

  constructor(
    readonly writer: Writer,
    readonly limitMs: number,
  ) {
    this.#progress = writer.progress();
  }

  /** True if a write has ended since the last call. */
  elapse(ms: number): boolean {
    const progress = this.writer.progress();
    const moved = progress !== this.#progress;
    this.#progress = progress;
    this.hasWritten ||= moved;
    this.waitedMs = moved || !this.writer.isWriting() ? 0 : this.waitedMs + ms;
    return moved;
  }
}

interface RunningProbe {
  readonly of: WriterWatch;
  waitedMs: number;
  limitMs: number;
}

export class DiskWatch {
  readonly #log: WriterWatch;
  readonly #all: readonly WriterWatch[];
  readonly #limitMs: number;
  /** Only one probe runs at a time: the system has few threads for files, and each write that hangs keeps one. */
  #probing: RunningProbe | null = null;
  #sinceProbeMs = 0;
  #stopped = false;

  /** `limitMs`: how long one write of the log may take. */
  constructor(log: Writer, state: Writer, limitMs: number) {
    this.#log = new WriterWatch(log, limitMs);
    this.#all = [this.#log, new WriterWatch(state, FLUSH_LIMITS * limitMs)];
    this.#limitMs = limitMs;
  }

  /** Null if the member can write. */
  get finding(): DiskFinding | null {
    const probing = this.#probing;
    const hung =
      this.#all.find(({ waitedMs, limitMs }) => waitedMs > limitMs) ??
      (probing !== null && probing.waitedMs > probing.limitMs ? probing.of : undefined);
    if (hung !== undefined) return { fault: 'disk-stalled', folder: hung.writer.probe.folder };
    for (const { writer } of this.#all) {
      const { fault, folder } = writer.probe;
      if (fault !== null) return { fault, folder };
    }
    return null;
  }

  /** To be called several times a second, with the time that the process has run since. */
  elapse(ms: number): void {
    const moved = this.#all.filter((watch) => watch.elapse(ms));
    const probing = this.#probing;
    if (probing === null) {
      this.#sinceProbeMs += ms;
      if (this.#sinceProbeMs >= PROBE_INTERVAL_MS && this.#log.waitedMs === 0) void this.#probe();
      return;
    }
    probing.waitedMs = moved.includes(probing.of) ? 0 : probing.waitedMs + ms;
    // The limit is not raised once it is exceeded, so that the finding does not flap.
    if (moved.length > 0 && probing.waitedMs <= probing.limitMs) probing.limitMs = BUSY_PROBE_LIMITS * this.#limitMs;
  }

  stop(): void {
    this.#stopped = true;
    if (this.#probing === null) for (const { writer } of this.#all) writer.probe.close();
  }

  async #probe(): Promise<void> {
    for (const watch of this.#all) {
      if (this.#stopped) break;
      const write = !watch.hasWritten;
      watch.hasWritten = false;
      this.#probing = { of: watch, waitedMs: 0, limitMs: this.#limitMs };
      await watch.writer.probe.run(write);
    }
    this.#probing = null;
    this.#sinceProbeMs = 0;
    if (this.#stopped) this.stop();
  }
}
