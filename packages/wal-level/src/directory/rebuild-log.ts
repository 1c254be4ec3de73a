/** Decides whether the intact records of a damaged LevelDB take its place. */
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Disk } from '@understudy/store';
import { scanApplied } from '../checks/scan-applied.js';
import { readHighWater } from '../records/high-water.js';
import type { AppliedEntry } from '../records/log-state.js';
import { listSegments } from '../segments/open-segments.js';
import { rebuildLevel } from './damaged-level.js';
import { readHighWaterFiles } from './high-water-file.js';
import { HIGH_WATER_FILES, SEGMENTS_DIRECTORY } from './layout.js';
import { readSystemBootId } from './system-boot-id.js';

interface RebuildOptions {
  readonly directory: string;
  readonly applied: AppliedEntry;
  /** A log that is still damaged is accepted, if it has a state record. */
  readonly recover: boolean;
  /** The folder with a copy of the LevelDB, which is rebuilt in place of the original. */
  readonly scratch?: string;
}

/** Replaces a damaged LevelDB by its intact records, if they form a usable log. False if nothing was changed. */
export async function rebuildLog(
  disk: Disk,
  { directory, applied, recover, scratch }: RebuildOptions,
): Promise<boolean> {
  if ((await listSegments(disk, join(directory, SEGMENTS_DIRECTORY))).length > 0) return false;
  return rebuildLevel(disk, scratch ?? directory, async (store) => {
    const highWater = readHighWater(await readHighWaterFiles(join(directory, HIGH_WATER_FILES), disk));
    const deps = { store, highWater, systemBootId: await readSystemBootId(disk), onEntry: () => undefined };
    const scan = await promisify(scanApplied)(deps, applied);
    return scan?.evidence.state?.ok === true && (recover || scan.verdict.kind !== 'damaged');
  });
}
