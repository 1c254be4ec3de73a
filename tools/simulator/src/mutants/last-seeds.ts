/** The seed that found each mutant last. It is a hint: any change of the code may outdate it. */

import { readFileSync, writeFileSync } from 'node:fs';
import type { RunKind } from '../runs/kinds.js';
import type { Mutant } from './mutant.js';

const FILE = new URL('../../mutant-seeds.json', import.meta.url);

export function lastSeed({ name, runs = 'clusters' }: Mutant): number | undefined {
  return load()[runs][name];
}

export function storeLastSeed({ name, runs = 'clusters' }: Mutant, seed: number): void {
  const seeds = load();
  seeds[runs][name] = seed;
  writeFileSync(FILE, `${JSON.stringify(seeds, null, 2)}\n`);
}

function load(): Record<RunKind, Record<string, number>> {
  return JSON.parse(readFileSync(FILE, 'utf8'));
}
