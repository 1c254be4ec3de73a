// Keeps turbo's cache to the outputs that are on disk, since an older entry is not safe to restore. Turbo would write it over
// `dist/`, and leave the other files there. And if a source was saved during a build, the entry has the wrong hash.
import { mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * @typedef {object} Plan a part of what `turbo run --dry=json` prints; the keys of `files` and `inputs` are paths
 * @property {{ files: object }} globalCacheInputs
 * @property {readonly { hash: string, directory: string, inputs: object }[]} tasks
 */

/**
 * Call this before each build. An entry stays only if it has the current hash of a task, and no input of that task was
 * saved since the previous build began.
 *
 * @param {string} root
 * @param {() => Plan} readPlan
 */
export function pruneCache(root, readPlan) {
  const cache = join(root, '.turbo', 'cache');
  const stamp = join(root, '.turbo', 'build-started');
  mkdirSync(cache, { recursive: true });
  const entries = readdirSync(cache);
  if (entries.length > 0) {
    const hashes = unchangedHashes(root, readPlan(), savedAtMs(stamp));
    const outdated = entries.filter((name) => !hashes.some((hash) => name.includes(hash)));
    for (const name of outdated) rmSync(join(cache, name), { force: true, recursive: true });
  }
  writeFileSync(stamp, '');
}

function unchangedHashes(root, { globalCacheInputs, tasks }, sinceMs) {
  const areUnchanged = (folder, files) =>
    Object.keys(files).every((path) => savedAtMs(join(root, folder, path)) < sinceMs);
  if (!areUnchanged('', globalCacheInputs.files)) return [];
  return tasks.filter(({ directory, inputs }) => areUnchanged(directory, inputs)).map(({ hash }) => hash);
}

function savedAtMs(path) {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}
