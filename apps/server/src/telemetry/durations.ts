/**
 * Durations of frequent events, in buckets, as plain numbers. A histogram reads them at each scrape: its own
 * `observe` looks for labels and buckets each time, which costs some ten times as much.
 */
import { Histogram, type MetricType, type Registry } from 'prom-client';

export class Durations {
  /** How many lasted no longer than each bound, and longer than the one before; the last is for those above all bounds. */
  readonly counts: number[];
  sumMs = 0;
  readonly #boundsMs: readonly number[];

  constructor(boundsMs: readonly number[]) {
    this.#boundsMs = boundsMs;
    this.counts = new Array<number>(boundsMs.length + 1).fill(0);
  }

  observe(ms: number): void {
    const bounds = this.#boundsMs;
    let bucket = 0;
    while (bucket < bounds.length && ms > (bounds[bucket] as number)) bucket += 1;
    this.counts[bucket] = (this.counts[bucket] as number) + 1;
    this.sumMs += ms;
  }
}

export interface DurationHistogramOptions {
  readonly name: string;
  readonly help: string;
  readonly labelNames: readonly string[];
  /** The lowest bound, in milliseconds. */
  readonly firstMs: number;
  /** How many bounds there are, each twice the one before; or all of them, as multiples of the first. */
  readonly bounds: number | readonly number[];
  readonly registers: Registry[];
}

/** Prometheus counts in seconds. */
const seconds = (ms: number): number => Number((ms / 1000).toPrecision(12));

export class DurationHistogram extends Histogram {
  readonly #options: DurationHistogramOptions;
  readonly #boundsMs: readonly number[];
  readonly #rows: { readonly labels: Readonly<Record<string, string>>; readonly durations: Durations }[] = [];

  constructor(options: DurationHistogramOptions) {
    const { name, help, labelNames, registers, firstMs, bounds } = options;
    super({ name, help, labelNames, registers });
    this.#options = options;
    const multiples = typeof bounds === 'number' ? Array.from({ length: bounds }, (_, at) => 2 ** at) : bounds;
    this.#boundsMs = multiples.map((multiple) => firstMs * multiple);
  }

  /** Adds a row for these labels. Keep the result, and observe in it: the same labels must not be added again. */
  add(labels: Readonly<Record<string, string>>): Durations {
    const durations = new Durations(this.#boundsMs);
    this.#rows.push({ labels, durations });
    return durations;
  }

  override get(): ReturnType<Histogram['get']> {
    const { name, help } = this.#options;
    const values = this.#rows.flatMap(({ labels, durations }) => {
      let count = 0;
      const buckets = durations.counts.map((counted, bucket) => {
        count += counted;
        const boundMs = this.#boundsMs[bucket];
        const le = boundMs === undefined ? '+Inf' : seconds(boundMs);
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
