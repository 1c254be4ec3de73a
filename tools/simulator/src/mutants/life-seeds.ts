/** The seed of the life that found each mutant last, by its name. It is a hint: any change of the code may outdate it. */
import { readFileSync, writeFileSync } from 'node:fs';

const FILE = new URL('../../life-seeds.json', import.meta.url);

export function loadLifeSeeds(): Readonly<Record<string, number>> {
  return JSON.parse(readFileSync(FILE, 'utf8')) as Record<string, number>;
}

export function storeLifeSeed(name: string, seed: number): void {
  writeFileSync(FILE, `${JSON.stringify({ ...loadLifeSeeds(), [name]: seed }, null, 2)}\n`);
}
