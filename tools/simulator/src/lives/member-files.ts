/** Where log and state are in a server's data directory, for what changes them while no process runs. */
import { MemoryFile, type MemoryFiles, MemoryMedium } from '@understudy/store/testing';
import { DATA_DIR } from '../machines/first-flags.js';

export const WAL = `${DATA_DIR}/member/wal`;
export const SEGMENTS = `${WAL}/segments`;
export const IDENTITY = `${WAL}/identity`;
export const STATES = `${DATA_DIR}/member/state`;

export function currentPath(files: MemoryFiles): string {
  return `${STATES}/${Buffer.from(fileAt(files, `${STATES}/CURRENT`).content)
    .toString()
    .trim()}`;
}

export function currentState(files: MemoryFiles): { readonly path: string; readonly medium: MemoryMedium } {
  const path = currentPath(files);
  const medium = files.get(path);
  if (!(medium instanceof MemoryMedium)) throw new Error(`a member has no state ${path}`);
  return { path, medium };
}

export function fileAt(files: MemoryFiles, path: string): MemoryFile {
  const file = files.get(path);
  if (!(file instanceof MemoryFile)) throw new Error(`a member has no file ${path}`);
  return file;
}

/** Durably. */
export function replaceFile(files: MemoryFiles, path: string, content: Uint8Array): void {
  const file = new MemoryFile(content);
  file.sync();
  files.set(path, file);
}
