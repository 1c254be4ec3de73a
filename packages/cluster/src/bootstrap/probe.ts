/** Gathers the inputs of the decision: what the data directory holds, and what the other machines answer. */

import type { Disk } from '@understudy/store';
import { logExists } from '@understudy/wal-level';
import { dataDirectoryOf, isUnused } from '../directory/data-directory.js';
import { readStandbyInfo } from '../directory/standby-info.js';
import type { Dial } from '../net/dial.js';
import { askReferred, reportsIn, survey } from '../peers/discovery.js';
import type { DiskState, ProbeResult } from './decision.js';

/** Rejects if the directory cannot be read: that does not show that it is empty. */
export async function readDiskState(dataDir: string, disk: Disk): Promise<DiskState> {
  if (await hasLog(dataDir, disk)) return { hasLog: true };
  return { hasLog: false, standby: await readStandbyInfo(dataDir, disk), isUnused: await isUnused(dataDir, disk) };
}

export function hasLog(dataDir: string, disk: Disk): Promise<boolean> {
  return logExists({ directory: dataDirectoryOf(dataDir).wal, disk });
}

/** Asks the machines at `urls`, and the members to which they refer. Never rejects. */
export async function probeMachines(urls: readonly string[], dial: Dial): Promise<ProbeResult> {
  const machines = await survey(urls, dial);
  const referred = await askReferred(machines, dial);
  return { machines, referred, reports: reportsIn([...machines, ...referred]) };
}
