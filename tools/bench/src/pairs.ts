/** Runs of the same work on two sides in turns, each on a new cluster, by default of three. */
import { setTimeout as delay } from 'node:timers/promises';
import { TestCluster, type TestClusterOptions } from '@understudy/testbed';
import type { Comparison, Measure } from './comparison.js';
import { type LoadClient, type LoadShape, type Measurement, measure } from './measure.js';
import { print } from './print.js';
import { QUIET } from './server-flags.js';
import { shown } from './table.js';

export interface Side extends Pick<TestClusterOptions, 'kind' | 'command' | 'flags' | 'tls' | 'voters'> {
  /** As the comparison knows it. */
  readonly name: string;
}

export interface PairsOptions {
  readonly sides: readonly Side[];
  readonly runs: number;
  /** Multiplies the requests, keys and seconds of each load. */
  readonly scale: number;
  readonly client: LoadClient;
  /** Starts the cluster of a run. Default `TestCluster.start`. */
  readonly start?: (options: TestClusterOptions) => Promise<TestCluster>;
}

export type Shape = Omit<LoadShape, 'client'>;
export type Work = (run: Run) => Promise<void>;

/** The load that stores keys before a measurement. */
export const FILL = { op: 'put', clients: 200, connections: 20 } as const;

const AFTER_WARM_UP_MS = 300;

/** The sides take turns at being first, so that neither always finds the disk busy with what the other has left. */
export async function inPairs(comparison: Comparison, options: PairsOptions, works: readonly Work[]): Promise<void> {
  const { start = TestCluster.start } = options;
  for (let pair = 1; pair <= options.runs; pair += 1) {
    for (const work of works) {
      for (const side of pair % 2 === 1 ? options.sides : options.sides.toReversed()) {
        print(`pair ${pair} of ${options.runs}, ${side.name}`);
        const cluster = await start({ ...side, flags: [...QUIET, ...(side.flags ?? [])] });
        try {
          await work(new Run(comparison, cluster, side.name, options));
        } finally {
          await Promise.all(cluster.members.map(({ process }) => process.end('SIGKILL')));
          await cluster.stop();
        }
      }
    }
  }
}

/** One side's run: loads its cluster, and gives the figures and all failures to the comparison. */
export class Run {
  readonly cluster: TestCluster;
  readonly #comparison: Comparison;
  readonly #side: string;
  readonly #options: PairsOptions;

  constructor(comparison: Comparison, cluster: TestCluster, side: string, options: PairsOptions) {
    this.cluster = cluster;
    this.#comparison = comparison;
    this.#side = side;
    this.#options = options;
  }

  scaled(count: number): number {
    return Math.ceil(count * this.#options.scale);
  }

  async load(name: string, shape: Shape): Promise<Measurement> {
    const { requests, keys, firstKey, seconds, compactSeconds } = shape;
    const sizes = {
      ...(requests !== undefined && { requests: this.scaled(requests) }),
      ...(keys !== undefined && { keys: this.scaled(keys) }),
      ...(firstKey !== undefined && { firstKey: this.scaled(firstKey) }),
      ...(seconds !== undefined && { seconds: seconds * this.#options.scale }),
      ...(compactSeconds !== undefined && { compactSeconds: compactSeconds * this.#options.scale }),
    };
    const result = await measure(this.cluster, { ...shape, ...sizes, client: this.#options.client });
    this.addFailures(name, result.failures);
    return result;
  }

  /** The same after a warm-up, in which V8 compiles the code: the whole load once before, changed by `warmUp`. */
  async warmLoad(name: string, shape: Shape, warmUp: Partial<Shape> = {}): Promise<Measurement> {
    await this.load(name, { ...shape, ...warmUp });
    await delay(AFTER_WARM_UP_MS);
    const result = await this.load(name, shape);
    print(`  ${name}: ${shown(result.seconds, 's')}, while other processes used ${result.otherCores.toFixed(2)} cores`);
    return result;
  }

  async fill(keys: number, valueBytes: number): Promise<void> {
    await this.load('puts before a load', { ...FILL, requests: keys, valueBytes });
  }

  add(name: string, value: number, unit: string, better: Measure['better'] = 'less'): void {
    this.#comparison.add(this.#side, { name, unit, better }, value);
    print(`  ${name}: ${shown(value, unit)}`);
  }

  addFailures(name: string, count: number): void {
    this.#comparison.addFailures(this.#side, name, count);
    if (count > 0) print(`  ${name}: ${count} failed requests`);
  }
}
