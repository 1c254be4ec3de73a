/** Small text files: after a crash, one has either its old or its new content. */
import { join } from 'node:path';
import { systemDisk } from './system-disk.js';

/** Makes or replaces a file. The new content is durable when this resolves. */
export function writeDurably(directory: string, name: string, text: string, disk = systemDisk): Promise<void> {
  return disk.write(join(directory, name), text, { sync: true });
}

/** Renames within a directory or between two. The new name is durable when this resolves. */
export function renameDurably(from: string, to: string, disk = systemDisk): Promise<void> {
  return disk.rename(from, to);
}

/** Undefined if there is no such file. */
export async function readText(path: string, disk = systemDisk): Promise<string | undefined> {
  const bytes = await disk.read(path);
  return bytes === null ? undefined : new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
}
