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

export const FORMAT = 3;
const NAME = `format-${FORMAT}`;

export interface IdentityFile {
  readonly copy: IdentityCopy;
  /** The directory has format 3. */
  readonly isRaised: boolean;
}

/** Rejects with WalError `newer-format`. */
export async function readIdentityFile(disk: Disk, directory: string): Promise<IdentityFile> {
  const path = join(directory, IDENTITY_FILE);
  const names = await disk.list(path).catch(unless('ENOTDIR', null));
  const newest = Math.max(0, ...(names ?? []).map((name) => Number(/^format-(\d+)$/.exec(name)?.[1] ?? 0)));
  if (newest > FORMAT) {
    const text = `${directory} has format ${newest}, and this release opens up to ${FORMAT}: start a later release`;
    throw new WalError('newer-format', text);
  }
  const bytes = await disk.read(newest === 0 ? path : join(path, NAME)).catch(unless('EISDIR', 'lost' as const));
  if (bytes === 'lost') return { copy: null, isRaised: true };
  return { copy: bytes === null ? null : decodeIdentity(bytes), isRaised: newest > 0 };
}

export function writeIdentityFile(
  disk: Disk,
  directory: string,
  identity: DirectoryIdentity,
  { isRaised }: Pick<IdentityFile, 'isRaised'>,
): Promise<void> {
  const path = join(directory, IDENTITY_FILE);
  return disk.write(isRaised ? join(path, NAME) : path, encodeIdentity(identity), { sync: true });
}

/** A crash between the last two steps loses this copy, which the next start restores from the other. */
export async function raiseIdentityFile(disk: Disk, directory: string, identity: DirectoryIdentity): Promise<void> {
  const path = join(directory, IDENTITY_FILE);
  const building = `${path}.new`;
  await disk.makeFolder(building);
  await disk.write(join(building, NAME), encodeIdentity(identity), { sync: true });
  await disk.remove(path);
  await disk.rename(building, path);
}

function unless<T>(code: string, value: T): (error: NodeJS.ErrnoException) => T {
  return (error) => {
    if (error.code !== code) throw error;
    return value;
  };
}
