// Turbo hashes the sources before its tasks read them. If a file is saved in between, the cache gets the new output under
// the old hash, and would restore it whenever that edit is undone.
import { existsSync, lstatSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Runs `build`, and deletes what it has cached if a package's source changed meanwhile. If the process is interrupted, the
 * next call does that.
 *
 * @param {string} root
 * @param {() => Promise<unknown>} build
 */
export async function withCacheGuard(root, build) {
  const cache = join(root, '.turbo', 'cache');
  const marker = join(root, '.turbo', 'build-started');
  const discardIfChanged = (sinceMs) => {
    if (!sourcesOf(root).some((path) => changedAtMs(path) > sinceMs)) return;
    for (const entry of pathsIn(cache)) if (changedAtMs(entry) >= sinceMs) rmSync(entry, { force: true });
  };
  if (existsSync(marker)) discardIfChanged(changedAtMs(marker));
  mkdirSync(cache, { recursive: true });
  writeFileSync(marker, '');
  const startedAtMs = changedAtMs(marker);
  try {
    await build();
  } finally {
    discardIfChanged(startedAtMs);
    rmSync(marker, { force: true });
  }
}

/** Folders are included, since only they show that a file was deleted. */
function sourcesOf(root) {
  const folders = ['apps', 'packages'].flatMap((group) => pathsIn(join(root, group))).map((home) => join(home, 'src'));
  return folders.flatMap((folder) => (existsSync(folder) ? [folder, ...pathsIn(folder, { recursive: true })] : []));
}

function pathsIn(folder, options = {}) {
  return existsSync(folder) ? readdirSync(folder, options).map((name) => join(folder, name)) : [];
}

function changedAtMs(path) {
  return lstatSync(path, { throwIfNoEntry: false })?.ctimeMs ?? 0;
}
