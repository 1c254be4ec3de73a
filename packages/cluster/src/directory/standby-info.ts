/**
 * A file in which a standby stores its registration and the last report about its cluster, which has the peers to
 * contact after a restart. A machine that has such a report never bootstraps a cluster. An initial member that waits
 * for the others has the file too, without a report. If there is a log, the file has no effect.
 */
import { join } from 'node:path';
import { type Disk, systemDisk } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import { formatId, randomId } from '../records/member-id.js';
import type { ClusterReport } from '../records/member-view.js';
import { DirectoryError } from '../runtime/errors.js';

export const STANDBY_FILE = 'standby.json';
const FORMAT_VERSION = 1;

export interface StandbyInfo {
  /** 16 hexadecimal digits, chosen each time that this machine becomes a standby. An activation refers to it. */
  readonly registration: string;
  /** Null until a member has answered. */
  readonly cluster: ClusterReport | null;
}

export function newStandbyInfo(cluster: ClusterReport | null): StandbyInfo {
  return { registration: formatId(randomId()), cluster };
}

/** Null if there is no such file. Throws DirectoryError if it cannot be read. */
export async function readStandbyInfo(directory: string, disk: Disk = systemDisk): Promise<StandbyInfo | null> {
  const text = await readText(join(directory, STANDBY_FILE), disk);
  if (text === undefined) return null;
  try {
    const { version, registration, cluster } = JSON.parse(text) as StandbyInfo & { version: number };
    if (version === FORMAT_VERSION && /^[0-9a-f]{16}$/.test(registration) && cluster !== undefined) {
      return { registration, cluster };
    }
  } catch {
    // Reported below, like other invalid content.
  }
  const finding = `${join(directory, STANDBY_FILE)} cannot be read`;
  throw new DirectoryError(`${finding}; remove it to let this machine register anew`, { finding, mustJoin: true });
}

export function writeStandbyInfo(directory: string, info: StandbyInfo, disk: Disk = systemDisk): Promise<void> {
  const text = JSON.stringify({ version: FORMAT_VERSION, ...info }, null, 2);
  return writeDurably(directory, STANDBY_FILE, `${text}\n`, disk);
}

/** Called when this machine has become a member, and has a log. */
export async function clearStandbyInfo(directory: string, disk: Disk = systemDisk): Promise<void> {
  await disk.remove(join(directory, STANDBY_FILE));
}
