/**
 * The figures that were committed last, in `figures.json`. Only ratios are compared, since absolute figures depend on the
 * machine. A line is worse if the runs of now are all beyond those of then, and the ratios differ by more than noise.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Failures, Line } from './comparison.js';

const FILE = fileURLToPath(new URL('../figures.json', import.meta.url));
/** Medians of two runs of the same code differ by so much on a quiet machine. */
const NOISE = 0.1;

export interface ScenarioFigures {
  readonly machine: string;
  readonly lines: readonly Line[];
  readonly failures: readonly Failures[];
}

/** By the name of the scenario. */
export type Figures = Readonly<Record<string, ScenarioFigures>>;

export const linesOf = (figures: Figures): Line[] => Object.values(figures).flatMap(({ lines }) => lines);

export function readFigures(file = FILE): Figures {
  try {
    return JSON.parse(readFileSync(file, 'utf8')) as Figures;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return {};
    throw error;
  }
}

/** Keeps only `scenarios`, in their order. Those that were not measured this time stay as they are. */
export function saveFigures(scenarios: readonly string[], measured: Figures, file = FILE): Figures {
  const known = { ...readFigures(file), ...measured };
  const all = Object.fromEntries(scenarios.flatMap((name) => (known[name] === undefined ? [] : [[name, known[name]]])));
  writeFileSync(file, `${JSON.stringify(all, null, 2)}\n`);
  return all;
}

export function worseLines(now: readonly Line[], before: readonly Line[]): string[] {
  return now.flatMap(({ name, better, ratio }) => {
    const then = before.find((line) => line.name === name)?.ratio;
    if (ratio === null || then === null || then === undefined) return [];
    const worse =
      better === 'more'
        ? ratio.highest < then.lowest && ratio.overall < then.overall * (1 - NOISE)
        : ratio.lowest > then.highest && ratio.overall > then.overall * (1 + NOISE);
    return worse ? [`${name}: x${ratio.overall.toFixed(2)} of etcd's, was x${then.overall.toFixed(2)}`] : [];
  });
}
