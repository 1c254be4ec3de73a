/** The files that a killed process would leave in a directory. They include what was written but not synced. */

import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';

/** Contents by relative path, parents first; null for a folder. */
export type CrashImage = ReadonlyMap<string, Uint8Array | null>;

const MAX_ATTEMPTS = 1000;

/** Other threads may be writing, so only two equal readings in a row show the files of one moment. */
export function takeImage(directory: string): CrashImage {
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    try {
      const image = readFiles(directory);
      if (isDeepStrictEqual(image, readFiles(directory))) return image;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  }
  throw new Error(`the files in ${directory} keep changing, so they cannot be copied`);
}

export function writeImage(image: CrashImage, directory: string): void {
  mkdirSync(directory);
  for (const [name, bytes] of image) {
    if (bytes === null) mkdirSync(join(directory, name));
    else writeFileSync(join(directory, name), bytes);
  }
}

function readFiles(directory: string): CrashImage {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' }).sort();
  const read = (path: string): Uint8Array | null => (statSync(path).isDirectory() ? null : readFileSync(path));
  return new Map(names.map((name) => [name, read(join(directory, name))]));
}
