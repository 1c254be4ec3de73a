/** The witnesses of a log as files in its directory. */
import { join } from 'node:path';
import type { Disk } from '@understudy/store';
import type { Scheduler } from '../contracts/high-water-device.js';
import type { Witnesses } from '../contracts/log-home.js';
import { openHighWaterFile } from './high-water-file.js';
import { raiseIdentityFile, readIdentityFile, writeIdentityFile } from './identity-file.js';
import { HIGH_WATER_FILES, OPENED_BY_NOTE } from './layout.js';
import { writeOpenedBy } from './opened-by.js';

/**
 * Reads the witnesses without changing anything, so it can run before the records are opened. Rejects with WalError
 * `newer-format`.
 */
export async function directoryWitnesses(
  deps: { readonly disk: Disk; readonly scheduler: Scheduler },
  directory: string,
): Promise<Witnesses> {
  const { disk } = deps;
  const { copy, raisedTo } = await readIdentityFile(disk, directory);
  return {
    identity: copy,
    raisedTo,
    openHighWater: async (options) => {
      await writeOpenedBy(disk, join(directory, OPENED_BY_NOTE));
      return openHighWaterFile(deps, { ...options, path: join(directory, HIGH_WATER_FILES) });
    },
    writeIdentity: (identity) => writeIdentityFile(disk, directory, identity, raisedTo),
    raiseFormat: (identity, step) => raiseIdentityFile(disk, directory, identity, step),
  };
}
