/** The figures of a run: the same of our cluster and of etcd's, taken in turns, so that the ratios hold on a busy machine. */
import type { ServerKind } from '@understudy/testbed';
import { median } from './latencies.js';
import { print } from './print.js';

/** What a figure says. */
export interface Measure {
  readonly name: string;
  readonly unit: string;
  readonly better: 'more' | 'less';
}

/** A figure of all runs. */
export interface Line extends Measure {
  readonly ours: number;
  /** Ours to etcd's; null if etcd was not measured. */
  readonly ratio: { readonly median: number; readonly lowest: number; readonly highest: number } | null;
}

const NAME_WIDTH = 46;

export class Comparison {
  readonly #values = new Map<string, { measure: Measure; of: Record<ServerKind, number[]> }>();

  add(kind: ServerKind, measure: Measure, value: number): void {
    let found = this.#values.get(measure.name);
    if (found === undefined) {
      found = { measure, of: { understudy: [], etcd: [] } };
      this.#values.set(measure.name, found);
    }
    found.of[kind].push(value);
  }

  lines(): Line[] {
    return [...this.#values.values()].map(({ measure, of }) => {
      const ratios = of.understudy.flatMap((ours, run) => {
        const theirs = of.etcd[run];
        return theirs === undefined || theirs === 0 ? [] : [ours / theirs];
      });
      const ratio =
        ratios.length === 0
          ? null
          : { median: median(ratios), lowest: Math.min(...ratios), highest: Math.max(...ratios) };
      return { ...measure, ours: median(of.understudy), ratio };
    });
  }

  print(): void {
    print();
    print(`${'median of all runs'.padEnd(NAME_WIDTH)} ${'ours'.padStart(12)}        to etcd's   from   to`);
    for (const { name, unit, ours, ratio } of this.lines()) {
      const figure = `${name.padEnd(NAME_WIDTH)} ${shown(ours).padStart(12)} ${unit.padEnd(6)}`;
      const compared = ratio === null ? '' : ` x${[ratio.median, ratio.lowest, ratio.highest].map(shown).join('   ')}`;
      print(figure + compared);
    }
  }
}

export function shown(value: number): string {
  return value >= 100 ? String(Math.round(value)) : String(Number(value.toPrecision(3)));
}
