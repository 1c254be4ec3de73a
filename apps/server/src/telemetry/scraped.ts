/** Metrics whose values are read from the running server at each scrape, and cost nothing otherwise. */
import { Counter, Gauge, Registry } from 'prom-client';

/** One value of a metric, with its labels. */
export type Row = readonly [Readonly<Record<string, string>>, number];

export class Scraped {
  readonly registry = new Registry();
  readonly #registers = [this.registry];

  gauge(name: string, help: string, read: () => number): void {
    this.gauges(name, help, [], () => [[{}, read()]]);
  }

  gauges(name: string, help: string, labelNames: readonly string[], read: () => readonly Row[]): Gauge {
    return new Gauge({
      name,
      help,
      labelNames,
      registers: this.#registers,
      collect() {
        this.reset();
        // A reset leaves a gauge without labels at 0, which must not pass for a measurement.
        if (labelNames.length === 0) this.remove();
        for (const [labels, value] of read()) this.set(labels, value);
      },
    });
  }

  /** A summary without sum and count. prom-client's own takes single observations only. */
  quantiles(name: string, help: string, read: () => readonly Row[]): void {
    Object.assign(this.gauges(name, help, ['quantile'], read), { type: 'summary' });
  }

  counter(name: string, help: string, read: () => number): void {
    this.counters(name, help, [], () => [[{}, read()]]);
  }

  counters(name: string, help: string, labelNames: readonly string[], read: () => readonly Row[]): void {
    new Counter({
      name,
      help,
      labelNames,
      registers: this.#registers,
      collect() {
        this.reset();
        for (const [labels, value] of read()) this.inc(labels, value);
      },
    });
  }
}
