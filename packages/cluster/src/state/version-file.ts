/** A copy of the app's version in force, beside the state. Older code stops at it, before it opens the log or the state. */

import { join } from 'node:path';
import type { Disk } from '@understudy/store';
import { invalidArgument } from '../runtime/errors.js';

const FILE = 'version';

/** Throws `invalid-argument`. */
export function refuseOlderCode(ownVersion: number, inForce: number): void {
  if (ownVersion >= inForce) return;
  throw invalidArgument(
    'version',
    `this code has ${ownVersion}, but the cluster has risen to ${inForce} and cannot go back; start code of version ${inForce} or later`,
  );
}

/** 0 if the file is missing or damaged: the checkpoint and the log have the version too. */
export async function readVersionFile(folder: string, disk: Disk): Promise<number> {
  const bytes = await disk.read(join(folder, FILE)).catch(() => null);
  return Number(Buffer.from(bytes ?? []).toString()) || 0;
}

export function writeVersionFile(folder: string, disk: Disk, version: number): Promise<void> {
  return disk.write(join(folder, FILE), `${version}\n`, { sync: true });
}
