/**
 * The two parts of a stored log. An engine has the records. The witnesses are kept apart from them, so that they show
 * what the engine has lost: the high-water record, and the second copy of the identity.
 */
import type { Damage } from '../records/damage.js';
import type { DirectoryIdentity, IdentityCopy } from '../records/identity.js';
import type { HighWaterDevice } from './high-water-device.js';
import type { LogStore } from './log-store.js';

/** What stores the records of a log: LevelDB, or files of the log's own, which are faster. */
export type WalEngine = 'level' | 'segments';

export interface EngineStore {
  readonly engine: WalEngine;
  /** Closing it releases the lock. */
  readonly store: LogStore;
}

export interface Records extends EngineStore {
  /** LevelDB's files could not be opened and were renamed; `store` is empty. */
  readonly damage: Damage | null;
  /** Describes a fault of the files, if there is one. It explains a loss, if one is found. */
  describeFault(): string | null;
  /** Called once the log is loaded; it may be moved now. The result has the log from now on. */
  settle(firstIndex: number): Promise<EngineStore>;
}

export interface Witnesses {
  readonly identity: IdentityCopy;
  /** The format to which the log was raised, or 0. Releases of earlier formats stop at it. */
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
