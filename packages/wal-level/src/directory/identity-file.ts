/**
 * The second copy of the identity, and with it the format of the directory. Up to format 2 it is a file. From format 3 on
 * it is a folder with one file, named after the format. Every release reads this path first, so an earlier one stops
 * before it has changed anything.
 */
import { join } from 'node:path';
import type { Disk } from '@understudy/store';
import { WalError } from '../contracts/wal-error.js';
import { type DirectoryIdentity, decodeIdentity, encodeIdentity, type IdentityCopy } from '../records/identity.js';
import { IDENTITY_FILE } from './layout.js';

export const FIRST_RAISED_FORMAT = 3;
export const NEWEST_FORMAT = 6;

export interface IdentityFile {
  readonly copy: IdentityCopy;
  /** The format to which the directory was raised, or 0. */
  readonly raisedTo: number;
}

/** Rejects with WalError `newer-format`. */
export async function readIdentityFile(disk: Disk, directory: string): Promise<IdentityFile> {
  const path = join(directory, IDENTITY_FILE);
  const names = await disk.list(path).catch(unless('ENOTDIR', null));
  const newest = Math.max(0, ...(names ?? []).map((name) => Number(/^format-(\d+)$/.exec(name)?.[1] ?? 0)));
  if (newest > NEWEST_FORMAT) {
    const text = `${directory} has format ${newest}, and this release opens up to ${NEWEST_FORMAT}: start a later release`;
    throw new WalError('newer-format', text);
  }
  const bytes = await disk.read(fileOf(path, newest)).catch(unless('EISDIR', 'lost' as const));
  if (bytes === 'lost') return { copy: null, raisedTo: FIRST_RAISED_FORMAT };
  return { copy: bytes === null ? null : decodeIdentity(bytes), raisedTo: newest };
}

export function writeIdentityFile(
  disk: Disk,
  directory: string,
  identity: DirectoryIdentity,
  raisedTo: number,
): Promise<void> {
  return disk.write(fileOf(join(directory, IDENTITY_FILE), raisedTo), encodeIdentity(identity), { sync: true });
}

/**
 * Upgrades the directory's format. A crash between the last two steps loses this copy, which the next start restores
 * from the other.
 */
export async function raiseIdentityFile(
  disk: Disk,
  directory: string,
  identity: DirectoryIdentity,
  { from, to }: { readonly from: number; readonly to: number },
): Promise<void> {
  const path = join(directory, IDENTITY_FILE);
  if (from > 0) return disk.rename(fileOf(path, from), fileOf(path, to));
  const building = `${path}.new`;
  await disk.remove(building);
  await disk.makeFolder(building);
  await disk.write(fileOf(building, to), encodeIdentity(identity), { sync: true });
  await disk.remove(path);
  await disk.rename(building, path);
}

function fileOf(path: string, raisedTo: number): string {
  return raisedTo === 0 ? path : join(path, `format-${raisedTo}`);
}

function unless<T>(code: string, value: T): (error: NodeJS.ErrnoException) => T {
  return (error) => {
    if (error.code !== code) throw error;
    return value;
  };
}
