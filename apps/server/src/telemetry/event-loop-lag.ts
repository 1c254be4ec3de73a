/** How late the event loop runs: how long after their time its timers fire. */
import { createHistogram, type ELDHistogram, type Histogram, monitorEventLoopDelay } from 'node:perf_hooks';

/** Rare, since each sample wakes a process that may have nothing else to do. */
const SAMPLE_INTERVAL_MS = 1000;

/** The lag of the event loop, in seconds. */
export interface LagFigures {
  readonly min: number;
  readonly max: number;
  readonly mean: number;
  readonly stddev: number;
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
}

let monitor: ELDHistogram | undefined;

export class EventLoopLag {
  readonly #histogram: Histogram;
  /** Included in each of its values. */
  readonly #includedNs: number;
  #figures: LagFigures = { min: 0, max: 0, mean: 0, stddev: 0, p50: 0, p90: 0, p99: 0 };

  private constructor(histogram: Histogram, includedNs: number) {
    this.#histogram = histogram;
    this.#includedNs = includedNs;
  }

  /** Measured on a timer that the process has anyway: the returned function is to be called with its lateness. */
  static ofTimer(): { readonly lag: EventLoopLag; readonly observe: (lateMs: number) => void } {
    const histogram = createHistogram();
    return {
      lag: new EventLoopLag(histogram, 0),
      // It takes whole numbers from 1 on.
      observe: (lateMs) => histogram.record(Math.max(1, Math.round(lateMs * 1e6))),
    };
  }

  /** Measured by the runtime from now on, with one timer for the whole process. */
  static sampled(): EventLoopLag {
    monitor ??= monitorEventLoopDelay({ resolution: SAMPLE_INTERVAL_MS });
    monitor.reset();
    monitor.enable();
    return new EventLoopLag(monitor, SAMPLE_INTERVAL_MS * 1e6);
  }

  /** The figures of the last `measure`. They stay the same if there was no sample between two calls. */
  get figures(): LagFigures {
    return this.#figures;
  }

  /** Takes the figures of the time since the call before. */
  measure(): void {
    const histogram = this.#histogram;
    // A reset also forgets when the last sample was.
    if (histogram.count === 0) return;
    const seconds = (ns: number): number => Math.max(0, ns - this.#includedNs) / 1e9;
    this.#figures = {
      min: seconds(histogram.min),
      max: seconds(histogram.max),
      mean: seconds(histogram.mean),
      stddev: histogram.stddev / 1e9,
      p50: seconds(histogram.percentile(50)),
      p90: seconds(histogram.percentile(90)),
      p99: seconds(histogram.percentile(99)),
    };
    histogram.reset();
  }
}
