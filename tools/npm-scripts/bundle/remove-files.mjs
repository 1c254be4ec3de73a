import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/** Code and declarations share a `dist/`, and are built at the same time. So each build removes only its own files. */
export function removeFiles(folder, isOwn) {
  if (!existsSync(folder)) return;
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    if (entry.isFile() && isOwn(entry.name)) rmSync(join(entry.parentPath, entry.name));
  }
}
