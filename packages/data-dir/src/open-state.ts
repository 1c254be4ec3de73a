/**
 * Opens the state of a member beside its log, and checks that the two belong together. A damaged state is set aside if
 * it can be rebuilt. A log that is behind its state recovers if there are peers to recover from. Everything else is
 * refused.
 */

import { relative } from 'node:path';
import { type DataDirectory, hasPeers, type KnownMembers, reconcileLog } from '@understudy/cluster/internal/directory';
import type { MvccOptions } from '@understudy/mvcc';
import { ReplicatedState, StateDirectory } from '@understudy/state-machine';
import { type Disk, systemDisk } from '@understudy/store';
import type { WalLevel } from '@understudy/wal-level';
import { damagedLogError, damagedStateError } from './damage.js';
import type { Logger } from './logger.js';
import { dropKeptLogs, keepFaultyLogs } from './store-logs.js';

export interface StatePlace {
  readonly directory: DataDirectory;
  /** The disk that it is on; by default the system's. */
  readonly disk?: Disk;
  readonly onFlush: (durationMs: number) => void;
  /** See the option of `ReplicatedState.open`, and its event `damage`. */
  readonly indexedRecords?: number;
  /** The cache of values grows up to this size while reads miss it. By default it stays at 4 MiB. */
  readonly maxCacheBytes?: number;
  /** See the option `now` of `Mvcc`. */
  readonly now?: () => number;
  /** See the option of `Mvcc`. */
  readonly omitDamagedValues?: boolean;
  /** See the option of `Mvcc`. */
  readonly maxGatheredBytes?: number | undefined;
  /** See the option of `ReplicatedState.open`. */
  readonly maxUnflushedBytes?: number | undefined;
  readonly logger: Logger;
  /** See the option of `ReplicatedState.open`. */
  readonly selfRepair?: { readonly scrubIntervalMs: number };
  /** `directory.state`, if the caller has opened it already. */
  readonly states?: StateDirectory;
  /** Called before a damaged state is set aside. */
  readonly onDamage?: (damage: string) => void;
}

export interface StateOptions {
  readonly dataDir: string;
  readonly electionTimeoutMs: number;
}

export interface StateContext {
  readonly log: WalLevel;
  readonly known: KnownMembers;
}

/** Rejects with ConfigError if damage cannot be repaired, and leaves the files as they are. */
export async function openState(
  place: StatePlace,
  config: StateOptions,
  context: StateContext,
): Promise<ReplicatedState> {
  const { log, known } = context;
  const { disk = systemDisk } = place;
  const states = place.states ?? (await StateDirectory.open(place.directory.state, disk));
  const fault = await keepFaultyLogs(states);
  /** Adds the damaged file, if there is one. */
  const located = (damage: string): string =>
    fault === null ? damage : `${damage} (${relative(config.dataDir, states.current)}/${fault})`;
  let isReported = false;
  const reportOrRefuse = (found: string): void => {
    if (isReported) return;
    isReported = true;
    const damage = located(found);
    // A log that begins at entry 1 can rebuild the state by itself.
    if (log.firstIndex() > 1 && !hasPeers(known)) throw damagedStateError(config.dataDir, damage);
    place.logger.error({ damage }, 'the state is damaged: it is set aside and rebuilt');
    place.onDamage?.(damage);
  };
  const open = (): Promise<ReplicatedState> =>
    ReplicatedState.open({
      directory: states,
      mvccOptions: mvccOptions(place, config),
      onFlush: place.onFlush,
      maxUnflushedBytes: place.maxUnflushedBytes,
      ...(place.indexedRecords === undefined ? {} : { indexedRecords: place.indexedRecords }),
      ...(place.selfRepair === undefined ? {} : { selfRepair: place.selfRepair }),
      onDamage: reportOrRefuse,
    });
  const state = await open();
  try {
    const refuse = (damage: string): Error => damagedLogError(config.dataDir, damage);
    const behind = await reconcileLog({ logger: place.logger, refuse }, context, state.durable);
    if (behind === null) {
      await dropKeptLogs(states);
      return state;
    }
    reportOrRefuse(behind);
    // An empty state has nothing to set aside, and each restart would add one.
    if (state.durable.index === 0) return state;
  } catch (error) {
    await state.close();
    throw error;
  }
  await state.close();
  await states.startOver();
  return open();
}

/** The first size of the cache of flushed values. */
const VALUE_CACHE_BYTES = 4 * 1024 * 1024;

/** As in etcd, the minimum time-to-live of a lease is one and a half election timeouts, rounded up to seconds. */
function mvccOptions(
  { maxCacheBytes = 0, now, omitDamagedValues = false, maxGatheredBytes }: StatePlace,
  { electionTimeoutMs }: StateOptions,
): MvccOptions {
  return {
    minLeaseTtl: Math.ceil((3 * electionTimeoutMs) / 2 / 1000),
    cacheBytes: VALUE_CACHE_BYTES,
    maxCacheBytes: Math.max(VALUE_CACHE_BYTES, maxCacheBytes),
    now,
    omitDamagedValues,
    maxGatheredBytes,
  };
}
