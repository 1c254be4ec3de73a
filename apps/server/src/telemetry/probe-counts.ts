/** The checks of /livez and /readyz: the last outcome of each, and how often it was which. */
import { type Row, Scraped } from './scraped.js';

interface Check {
  readonly labels: { readonly type: string; readonly name: string };
  good: boolean;
  successes: number;
  failures: number;
}

const LABELS = ['type', 'name'];

export class ProbeCounts {
  readonly #scraped = new Scraped();
  readonly registry = this.#scraped.registry;
  readonly #checks = new Map<string, Check>();

  constructor() {
    this.#scraped.gauges(
      'etcd_server_healthcheck',
      '1 if a check of /livez or /readyz passed when it last ran.',
      LABELS,
      () => [...this.#checks.values()].map(({ labels, good }) => [labels, Number(good)] as const),
    );
    this.#scraped.counters(
      'etcd_server_healthchecks_total',
      'Checks of /livez and /readyz, by outcome.',
      [...LABELS, 'status'],
      () =>
        [...this.#checks.values()].flatMap(({ labels, successes, failures }): Row[] => [
          [{ ...labels, status: 'success' }, successes],
          [{ ...labels, status: 'error' }, failures],
        ]),
    );
  }

  checked(type: string, name: string, good: boolean): void {
    const key = `${type}/${name}`;
    const check = this.#checks.get(key) ?? { labels: { type, name }, good, successes: 0, failures: 0 };
    this.#checks.set(key, check);
    check.good = good;
    if (good) check.successes += 1;
    else check.failures += 1;
  }
}
