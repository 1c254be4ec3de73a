/** Syncs by path, as each system allows them. On macOS, Node's sync is `F_FULLFSYNC`, which also empties the drive's cache. */
import { chown, open, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

/** What a file system answers if it has no sync for folders, as shared folders and some on a network. */
const NO_FOLDER_SYNC: ReadonlySet<unknown> = new Set(['EINVAL', 'ENOTSUP']);

/** Makes the content of a file durable. */
export function syncFile(path: string): Promise<void> {
  // Windows flushes only a handle that may write. Elsewhere that is not needed, and may not be permitted.
  return sync(path, process.platform === 'win32' ? 'r+' : 'r');
}

/** Makes the names in a folder durable: those of files that were made, renamed or deleted. */
export async function syncFolder(path: string): Promise<void> {
  // Windows cannot flush a folder; its file system orders changes of names itself.
  if (process.platform === 'win32') return;
  try {
    await sync(path, 'r');
  } catch (error) {
    if (!NO_FOLDER_SYNC.has((error as NodeJS.ErrnoException).code)) throw error;
  }
}

/**
 * Completes a write of LevelDB to `folder`. On macOS, LevelDB's `fsync` only hands the bytes to the drive. A sync of Node
 * then empties the drive's whole cache. It is that of the folder, since LevelDB replaces its files at any time.
 */
export function afterDriveFlush(
  written: Promise<void>,
  options: { readonly sync: boolean },
  folder: string,
): Promise<void> {
  return options.sync && process.platform === 'darwin' ? written.then(() => syncFolder(folder)) : written;
}

async function sync(path: string, flags: string): Promise<void> {
  const handle = await open(path, flags);
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Makes all files in `path` durable. If root runs this, they get the owner of `model`, who has to use them. */
export async function finishTree(path: string, model: string): Promise<void> {
  const owner = process.getuid?.() === 0 ? await stat(model) : null;
  const finish = async (inside: string, isFolder: boolean): Promise<void> => {
    const entries = isFolder ? await readdir(inside, { withFileTypes: true }) : [];
    for (const entry of entries) await finish(join(inside, entry.name), entry.isDirectory());
    if (owner !== null) await chown(inside, owner.uid, owner.gid);
    await (isFolder ? syncFolder(inside) : syncFile(inside));
  };
  await finish(path, true);
}
