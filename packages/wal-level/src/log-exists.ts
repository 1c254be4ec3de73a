/** Tells a new directory from one that has a log, for an owner that must choose an identity before it opens a new one. */
import { promisify } from 'node:util';
import { type Done, systemDisk } from '@understudy/store';
import { readRecord, scanLog } from './checks/scan.js';
import { systemScheduler } from './contracts/high-water-device.js';
import { toWalError } from './contracts/wal-error.js';
import { readIdentityFile } from './directory/identity-file.js';
import { readSystemBootId } from './directory/system-boot-id.js';
import type { WalLevelDeps } from './open-arguments.js';
import { openHome } from './open-home.js';
import { readHighWater } from './records/high-water.js';
import { type DirectoryIdentity, decodeIdentity } from './records/identity.js';
import { IDENTITY_KEY, STATE_KEY } from './records/keys.js';

type LogDirectory = Pick<WalLevelDeps, 'directory' | 'disk'>;

/**
 * Whether the directory has a log, intact or damaged. If not, `WalLevel.open` requires an `identity`. Does not increase
 * `bootCount`. Rejects with WalError: `locked`, `newer-format`, `full`, `io`.
 */
export async function logExists({ directory, disk = systemDisk }: LogDirectory): Promise<boolean> {
  try {
    if ((await disk.list(directory)).length === 0) return false;
    const { copy } = await readIdentityFile(disk, directory);
    return copy?.ok === true || (await hasRecords({ directory, disk }));
  } catch (cause) {
    const error = toWalError(cause, `open ${directory}`);
    if (error.code === 'damaged') return true;
    throw error;
  }
}

/**
 * Reads the member and cluster that a log belongs to, without opening or locking the log. Null if the identity file is
 * missing or damaged. Rejects with WalError if the directory cannot be read, or has a newer format.
 */
export async function readLogIdentity({
  directory,
  disk = systemDisk,
}: LogDirectory): Promise<DirectoryIdentity | null> {
  const { copy } = await readIdentityFile(disk, directory).catch((cause: unknown) => {
    throw toWalError(cause, `open ${directory}`);
  });
  return copy?.ok ? copy.value : null;
}

/** Files without an identity file are either a log that has lost it, or the remains of an open that created no log. */
async function hasRecords(deps: LogDirectory): Promise<boolean> {
  const { records, witnesses } = await openHome({ ...deps, scheduler: systemScheduler }, {});
  const { store } = records;
  try {
    if (store.getSync(STATE_KEY) !== undefined || readRecord(store, IDENTITY_KEY, decodeIdentity)?.ok) return true;
    const device = await witnesses.openHighWater({ lagMs: 0, create: witnesses.identity === null });
    const highWater = readHighWater(device.initial);
    await close(device);
    const systemBootId = await readSystemBootId(deps.disk);
    const scan = await promisify(scanLog)({ store, highWater, systemBootId, onEntry: () => undefined });
    return scan?.verdict.kind !== 'new';
  } finally {
    await close(store);
  }
}

function close(part: { close(done: Done): void }): Promise<void> {
  return new Promise((resolve) => part.close(() => resolve()));
}
