/**
 * Durations of frequent events, in buckets that double, as plain numbers. A histogram reads them at each scrape: its own
 * `observe` looks for labels and buckets each time, which costs some ten times as much.
 */
import { Histogram, type MetricType, type Registry } from 'prom-client';

export class Durations {
  /** How many lasted no longer than each bound, and longer than the one before; the last is for those above all bounds. */
  readonly counts: number[];
  sumMs = 0;
  readonly #firstMs: number;

  constructor(firstMs: number, bounds: number) {
    this.#firstMs = firstMs;
    this.counts = new Array<number>(bounds + 1).fill(0);
  }

  observe(ms: number): void {
    this.sumMs += ms;
    const last = this.counts.length - 1;
    const units = Math.ceil(ms / this.#firstMs);
    const bucket = units <= 1 ? 0 : units > 1 << (last - 1) ? last : 32 - Math.clz32(units - 1);
    this.counts[bucket] = (this.counts[bucket] as number) + 1;
  }
}

export interface DurationHistogramOptions {
  readonly name: string;
  readonly help: string;
  readonly labelNames: readonly string[];
  /** The lowest bound, in milliseconds. */
  readonly firstMs: number;
  /** At most 31. */
  readonly bounds: number;
  readonly registers: Registry[];
}

/** Prometheus counts in seconds. */
const seconds = (ms: number): number => Number((ms / 1000).toPrecision(12));

export class DurationHistogram extends Histogram {
  readonly #options: DurationHistogramOptions;
  readonly #rows: { readonly labels: Readonly<Record<string, string>>; readonly durations: Durations }[] = [];

  constructor(options: DurationHistogramOptions) {
    const { name, help, labelNames, registers } = options;
    super({ name, help, labelNames, registers });
    this.#options = options;
  }

  /** Adds a row for these labels. Keep the result, and observe in it: the same labels must not be added again. */
  add(labels: Readonly<Record<string, string>>): Durations {
    const durations = new Durations(this.#options.firstMs, this.#options.bounds);
    this.#rows.push({ labels, durations });
    return durations;
  }

  override get(): ReturnType<Histogram['get']> {
    const { name, help, firstMs } = this.#options;
    const values = this.#rows.flatMap(({ labels, durations }) => {
      let count = 0;
      const buckets = durations.counts.map((counted, bucket) => {
        count += counted;
        const le = bucket === durations.counts.length - 1 ? '+Inf' : seconds(firstMs * 2 ** bucket);
        return { metricName: `${name}_bucket`, labels: { ...labels, le }, value: count };
      });
      return [
        ...buckets,
        { metricName: `${name}_sum`, labels, value: seconds(durations.sumMs) },
        { metricName: `${name}_count`, labels, value: count },
      ];
    });
    // At run time the value is this text, whatever its type.
    const type = 'histogram' as unknown as MetricType;
    return Promise.resolve({ name, help, type, aggregator: 'sum', collect: () => undefined, values });
  }

  /** What prom-client calls for the text form. */
  getForPromString(): ReturnType<Histogram['get']> {
    return this.get();
  }
}
