/**
 * The witnesses of a log that has no directory: three more records in its database. They show a loss in the middle of
 * the log, but not one that affects them too, such as an older copy of the database.
 */

import { promisify } from 'node:util';
import type { StoreWrite } from '@understudy/store';
import type { HighWaterDevice } from '../contracts/high-water-device.js';
import type { Witnesses } from '../contracts/log-home.js';
import type { LogStore } from '../contracts/log-store.js';
import { WalError } from '../contracts/wal-error.js';
import { joinSlots, newHighWaterFile, SLOT_BYTES } from '../records/high-water.js';
import { decodeIdentity, encodeIdentity } from '../records/identity.js';
import { HIGH_WATER_KEYS, SECOND_IDENTITY_KEY } from '../records/keys.js';

export function databaseWitnesses(store: LogStore): Witnesses {
  const identity = store.getSync(SECOND_IDENTITY_KEY);
  return {
    identity: identity === undefined ? null : decodeIdentity(identity),
    // No release before format 3 opens a database.
    raisedTo: 3,
    raiseFormat: async (_identity, { to }) => {
      throw new WalError(
        'invalid-argument',
        `a log in a database has format 3; only a directory can have format ${to}`,
      );
    },
    writeIdentity: (written) => put(store, [SECOND_IDENTITY_KEY], encodeIdentity(written)),
    openHighWater: async ({ create }) => {
      const read = (): Uint8Array | null => joinSlots(HIGH_WATER_KEYS.map((key) => store.getSync(key) ?? null));
      if (create && read() === null) await put(store, HIGH_WATER_KEYS, newHighWaterFile().subarray(0, SLOT_BYTES));
      return highWaterIn(store, read());
    },
  };
}

/**
 * A high-water record inside the database. It needs no background sync: a loss of the last writes would affect it too.
 */
function highWaterIn(store: LogStore, initial: Uint8Array | null): HighWaterDevice {
  return {
    initial,
    write: (slot, value, sync, then) =>
      store.batch([{ type: 'put', key: HIGH_WATER_KEYS[slot], value }], { sync }, then),
    onFailure: () => {},
    close: (then) => then(null),
  };
}

function put(store: LogStore, keys: readonly Uint8Array[], value: Uint8Array): Promise<void> {
  const writes = keys.map((key): StoreWrite => ({ type: 'put', key, value }));
  return promisify(store.batch).call(store, writes, { sync: true });
}
