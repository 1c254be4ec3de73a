/** Opens the records and the witnesses of a log, in the places that the caller has named. */

import { join } from 'node:path';
import { promisify } from 'node:util';
import { borrowLevel, type Disk, systemDisk } from '@understudy/store';
import type { Scheduler } from './contracts/high-water-device.js';
import { type Records, recordsIn, type Witnesses } from './contracts/log-home.js';
import { databaseWitnesses } from './database/database-witnesses.js';
import { openHighWaterFile } from './directory/high-water-file.js';
import { raiseIdentityFile, readIdentityFile, writeIdentityFile } from './directory/identity-file.js';
import { HIGH_WATER_FILES, OPENED_BY_NOTE } from './directory/layout.js';
import { openRecords } from './directory/open-records.js';
import { writeOpenedBy } from './directory/opened-by.js';
import { engineOf, type WalDatabaseDeps, type WalLevelDeps, type WalLevelOptions } from './open-arguments.js';

interface LogHome {
  readonly records: Records;
  readonly witnesses: Witnesses;
}

type Clocked<Deps> = Deps & { readonly scheduler: Scheduler };

export function openHome(deps: Clocked<WalLevelDeps | WalDatabaseDeps>, options: WalLevelOptions): Promise<LogHome> {
  return hasDatabase(deps) ? inDatabase(deps) : inDirectory(deps, options);
}

export function hasDatabase(deps: WalLevelDeps | WalDatabaseDeps): deps is WalDatabaseDeps {
  return 'db' in deps && deps.db !== undefined;
}

async function inDirectory(deps: Clocked<WalLevelDeps>, options: WalLevelOptions): Promise<LogHome> {
  const { directory, store, scheduler, disk = systemDisk } = deps;
  const witnesses = await directoryWitnesses({ disk, scheduler }, directory);
  await disk.makeFolder(directory);
  if (store !== undefined) return { records: recordsIn(store), witnesses };
  const records = await openRecords(
    { disk, defer: scheduler.defer },
    {
      directory,
      engine: engineOf(options),
      convert: options.convert === true,
      isNew: witnesses.identity === null && options.identity !== undefined,
      level: options.level ?? {},
      recover: options.recover === true,
      identity: witnesses.identity,
    },
  );
  return { records, witnesses };
}

async function inDatabase({ db, directory, scheduler, disk = systemDisk }: Clocked<WalDatabaseDeps>): Promise<LogHome> {
  const store = await borrowLevel(db);
  try {
    if (directory === undefined) return { records: recordsIn(store), witnesses: databaseWitnesses(store) };
    const witnesses = await directoryWitnesses({ disk, scheduler }, directory);
    await disk.makeFolder(directory);
    return { records: recordsIn(store), witnesses };
  } catch (error) {
    await promisify(store.close).call(store);
    throw error;
  }
}

/**
 * Reads the witnesses without changing anything, so it can run before the records are opened. Rejects with WalError
 * `newer-format`.
 */
async function directoryWitnesses(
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
