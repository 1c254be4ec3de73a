/**
 * The two parts of a stored log. An engine stores the records. The witnesses (the high-water record and the second copy
 * of the identity) are stored separately, so that they reveal what the engine has lost.
 */
import type { Damage } from '../records/damage.js';
import type { DirectoryIdentity, IdentityCopy } from '../records/identity.js';
import type { HighWaterDevice } from './high-water-device.js';
import type { LogStore } from './log-store.js';

/** The storage engine of a log: LevelDB, or append-only segment files, which are faster. */
export type WalEngine = 'level' | 'segments';

export interface EngineStore {
  readonly engine: WalEngine;
  /** Closing the store releases the lock. */
  readonly store: LogStore;
}

export interface Records extends EngineStore {
  /** LevelDB's files could not be opened and were renamed; `store` is empty. */
  readonly damage: Damage | null;
  /** Describes a fault of the files, if there is one. It explains a loss, if one is found. */
  describeFault(): string | null;
  /**
   * Called once the log is loaded. Converts it to another engine if requested, and returns the store to use from now
   * on.
   */
  settle(firstIndex: number): Promise<EngineStore>;
}

export interface Witnesses {
  readonly identity: IdentityCopy;
  /** The format to which the log was raised, or 0. Releases that know only earlier formats refuse the log. */
  readonly raisedTo: number;
  /** Called under the lock. Only for a new log (`create`) is a missing record made. */
  openHighWater(options: { readonly lagMs: number; readonly create: boolean }): Promise<HighWaterDevice>;
  writeIdentity(identity: DirectoryIdentity): Promise<void>;
  raiseFormat(identity: DirectoryIdentity, step: { readonly from: number; readonly to: number }): Promise<void>;
}

/** The records in a store that the caller has provided. */
export function recordsIn(store: LogStore): Records {
  const kept: EngineStore = { engine: 'level', store };
  return { ...kept, damage: null, describeFault: () => null, settle: async () => kept };
}
