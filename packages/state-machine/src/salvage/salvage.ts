/**
 * The last resort for a state of which no good copy is left: a new database from its intact records. The caller replays
 * the log on it, and then calls `finish`.
 */
import { randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import type { KvSalvage } from '@understudy/mvcc';
import { DeleteRangeRequest, RangeRequest } from '@understudy/protocol';
import { EMPTY_CONF_STATE, type SnapshotMeta } from '@understudy/raft-core';
import type { StateMachine } from '@understudy/raft-node';
import type { StoreRecord } from '@understudy/store';
import { APPLIED_KEY, encodeAppliedRecord } from '../database/applied-record.js';
import { MVCC_PREFIX, StateDamageError, type StateDatabase } from '../database/state-database.js';
import type { StateDirectory } from '../database/state-directory.js';
import { FIRST_KEY } from '../database/store-keys.js';
import { DamagedState } from './damaged-state.js';
import { doubtfulKeys, type KeySpan } from './doubtful-keys.js';
import { type Survey, surveyState } from './survey.js';
import { writeDatabase } from './write-database.js';

/** What a salvage could not keep. */
export interface Losses {
  /** These keys are deleted. */
  readonly keys: Readonly<KvSalvage['lostKeys']>;
  /** Replayed entries may have written these keys otherwise than they did before. Set if `commandsAfter` was given. */
  readonly doubtful?: readonly KeySpan[];
  readonly records: KvSalvage['lostRecords'];
  /** At least so many more records are lost or surplus: their keys may be missing, older, or back after a deletion. */
  readonly unaccounted: number;
  /** The revision of the damaged state. */
  readonly intactRevision: number;
  /** The entries of the log that were applied again; null if it is unknown where the state ends, so that none were. */
  readonly replayedEntries: number | null;
  /** Members, policy, standbys and events do not match their sum. */
  readonly areTablesInDoubt: boolean;
  readonly isAuthEnabled: boolean;
  /** Authentication is enabled, and root cannot log in with a password until that is reset. */
  readonly isRootLocked: boolean;
}

interface SalvageSource {
  readonly directory: StateDirectory;
  readonly memberId: number;
  /** The first and the last entry of the log. */
  readonly log: { readonly firstIndex: number; readonly lastIndex: number; readonly lastTerm: number };
  /** The data of the commands in the log after `index`. */
  readonly commandsAfter?: (index: number) => AsyncIterable<Uint8Array>;
}

export interface Salvaged {
  /** A verified, closed database for `directory.replaceCurrent`. */
  readonly path: string;
  /** Deletes the keys that the log has not overwritten, and all history. Only for a cluster of one that serves nobody. */
  finish(state: Pick<StateDatabase, 'mvcc'> & Pick<StateMachine, 'flush'>): Promise<Losses>;
}

/** Salvages the most recent of the damaged states. Rejects with StateDamageError if too little of it is left. */
export async function salvageState({ directory, memberId, log, commandsAfter }: SalvageSource): Promise<Salvaged> {
  const surveys: Survey[] = [];
  for (const path of directory.damaged) surveys.push(await surveyState(directory.disk, path));
  const [survey] = surveys
    .filter(({ memberIds }) => memberIds.includes(memberId))
    .sort((a, b) => b.kv.revision - a.kv.revision);
  if (survey === undefined) throw new StateDamageError('no damaged state has an intact record of this member');
  const { applied, kv, tables, memberIds } = survey;
  const replayFrom = applied !== null && applied.index >= log.firstIndex - 1 ? applied : null;
  const at = replayFrom ?? {
    index: log.lastIndex,
    term: log.lastTerm,
    confState: { ...EMPTY_CONF_STATE, voters: memberIds },
  };
  const marker = randomBytes(16);
  const source = await DamagedState.open(directory.disk, survey.path);
  const path = await writeDatabase(directory, recordsOf(source, survey, at, marker)).finally(source.close);
  const doubtful = commandsAfter && (await doubtfulKeys(commandsAfter(at.index)));
  const finish: Salvaged['finish'] = async (state) => {
    const { mvcc } = state;
    const keys = kv.lostKeys.filter(({ key }) => {
      const found = mvcc.range(RangeRequest.create({ key }));
      return found.ok && found.kvs.some(({ value }) => marker.equals(value));
    });
    for (const { key } of keys) mvcc.deleteRange(DeleteRangeRequest.create({ key }));
    await promisify(state.flush).call(state);
    // No entry made more than one revision, so no client has seen this one.
    mvcc.copy.raiseRevision(mvcc.revision + Math.max(0, log.lastIndex - (applied?.index ?? 0)) + 1);
    mvcc.compact(mvcc.revision);
    await promisify(state.flush).call(state);
    const root = mvcc.auth.user('root');
    return {
      keys,
      ...(doubtful && { doubtful }),
      records: kv.lostRecords,
      unaccounted: kv.unaccounted(applied?.recordsSum?.records),
      intactRevision: kv.revision,
      replayedEntries: replayFrom && Math.max(0, log.lastIndex - replayFrom.index),
      areTablesInDoubt: tables.value().sum !== applied?.tablesSum.sum,
      isAuthEnabled: mvcc.auth.enabled,
      isRootLocked: mvcc.auth.enabled && root?.passwordHash === '' && !root.noPassword,
    };
  };
  return { path, finish };
}

async function* recordsOf(
  source: DamagedState,
  { kv, tables }: Survey,
  at: SnapshotMeta,
  marker: Uint8Array,
): AsyncGenerator<StoreRecord> {
  yield* tables.rows();
  for await (const record of source.records(FIRST_KEY)) {
    if (record.isIntact && record.key[0] === MVCC_PREFIX && kv.keep(record)) yield record;
  }
  yield* kv.finish(marker);
  yield { key: APPLIED_KEY, value: encodeAppliedRecord({ ...at, recordsSum: kv.sum, tablesSum: tables.value() }) };
}
