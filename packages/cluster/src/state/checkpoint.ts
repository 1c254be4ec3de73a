/** The cluster's tables and a position in the log, as the bytes that the user's database commits with its own data. */

import { EMPTY_CONF_STATE, type SnapshotMeta } from '@understudy/raft-core';
import type { StoreRecord } from '@understudy/store';
import { readVersioned, withVersion } from '@understudy/store/internal';
import { AutomationTable } from '../tables/automation-table.js';
import { type ClusterTables, tableOf } from '../tables/conf-changes.js';
import { MemberTable } from '../tables/member-table.js';
import { StandbyTable } from '../tables/standby-table.js';
import { AppliedIds, type SavedIds } from './applied-ids.js';
import { Comparison, type SavedComparison } from './comparison.js';
import { lacksCommand } from './deployed-code.js';
import type { AppCode } from './older-code.js';
import type { PendingParts } from './release-entries.js';
import type { PathTree } from './typed/paths.js';

/** For a typed state with recorded paths, which 0.2.0 must not open. */
const PATHS_FORMAT = 3;
const FORMAT = 2;
/** For a state without an app version or ids. The first replicas open only this, and must run again after a refused upgrade. */
const FIRST_FORMAT = 1;
/** The cluster version with which every cluster of replicas begins. */
export const FIRST_CLUSTER_VERSION = 5;
/** From this cluster version on, typed commands are transactions, and the log has the paths of a typed state. */
export const TRANSACTIONS_SINCE = 6;
/** A clock that is further behind the last entry shows that one of the two is wrong, and that entry must not stop time. */
const MAX_CLOCK_LAG_MS = 60_000;

type Origin = 'initial' | 'backup' | null;

/** A stored checkpoint may lack the optional fields. */
interface Checkpoint {
  readonly meta: SnapshotMeta;
  /** Key and value of each row, in base64. */
  readonly rows: readonly [string, string][];
  readonly appVersion?: number;
  readonly ids?: SavedIds;
  readonly comparison?: SavedComparison;
  readonly firstVersion?: number;
  readonly chosenIds?: SavedIds | undefined;
  readonly usedCommands?: readonly string[];
  readonly origin?: Origin;
  readonly paths?: PathTree | null;
  readonly pendingParts?: PendingParts | null;
  readonly time?: number;
}

const EMPTY: Checkpoint = { meta: { index: 0, term: 0, confState: EMPTY_CONF_STATE }, rows: [], origin: 'initial' };

export class CheckpointTables implements ClusterTables {
  readonly members = new MemberTable();
  readonly ladder = new AutomationTable();
  readonly standbys = new StandbyTable();
  readonly comparison: Comparison;
  readonly ids: AppliedIds;
  /** The version of the app's rules in force. It never falls. */
  appVersion: number;
  /** The version of the code that created the state. */
  firstVersion: number;
  /** Where the state of a new cluster comes from; null after its first command. It never decides what is applied. */
  origin: Origin;
  /** The paths of a typed state's `initial` at `shapeVersion`; null until an entry has recorded them. */
  paths: PathTree | null;
  pendingParts: PendingParts | null;
  /** The time of the last transaction. */
  #time: number;
  /**
   * The ids that callers chose; null while `ids` has no others. Members know this and `usedCommands` since their own
   * upgrade, so both may decide what is proposed, but never what is applied.
   */
  chosenIds: AppliedIds | null;
  readonly usedCommands: Set<string>;
  /** The position of the checkpoint from which the tables were loaded. */
  readonly loadedAt: SnapshotMeta;
  readonly #rows: Map<string, string>;

  constructor(checkpoint: Uint8Array | null, codeVersion = 0) {
    const format = [FIRST_FORMAT, FORMAT].find((known) => known === checkpoint?.[0]) ?? PATHS_FORMAT;
    const saved = checkpoint ? (readVersioned(checkpoint, format, 'the checkpoint') as Checkpoint) : EMPTY;
    const { meta, rows } = saved;
    this.comparison = new Comparison(saved.comparison);
    this.ids = new AppliedIds(saved.ids);
    this.appVersion = saved.appVersion ?? 0;
    this.firstVersion = checkpoint ? (saved.firstVersion ?? 0) : codeVersion;
    this.chosenIds = saved.chosenIds ? new AppliedIds(saved.chosenIds) : null;
    this.usedCommands = new Set(saved.usedCommands);
    this.origin = saved.origin ?? null;
    this.paths = saved.paths ?? null;
    this.pendingParts = saved.pendingParts ?? null;
    this.#time = saved.time ?? 0;
    this.loadedAt = meta;
    this.#rows = new Map(rows);
    this.ladder.raiseVersion(FIRST_CLUSTER_VERSION);
    for (const [key, value] of rows)
      this.#load({ key: Buffer.from(key, 'base64'), value: Buffer.from(value, 'base64') });
  }

  get requiredCode(): AppCode {
    return { version: this.appVersion, commands: [...this.usedCommands] };
  }

  /** The version whose shape the state has. */
  get shapeVersion(): number {
    return Math.max(this.appVersion, this.firstVersion);
  }

  /** A command that the new code lacks is retired. */
  raiseVersion(version: number): void {
    this.appVersion = version;
    for (const name of this.usedCommands)
      if (this.members.list().some((member) => lacksCommand(member, name))) this.usedCommands.delete(name);
  }

  /** Returns the time of the next transaction, whose proposer's clock showed `proposedMs`. */
  advanceTime(proposedMs = this.#time): number {
    if (proposedMs > this.#time || proposedMs < this.#time - MAX_CLOCK_LAG_MS) this.#time = proposedMs;
    return this.#time;
  }

  encode(meta: SnapshotMeta): Uint8Array {
    for (const write of [this.members, this.ladder, this.standbys].flatMap((table) => table.takeWrites())) {
      if (write.type === 'put') this.#rows.set(base64(write.key), base64(write.value));
      else this.#rows.delete(base64(write.key));
    }
    const { origin, pendingParts } = this;
    const comparison = this.comparison.save();
    const saved: Checkpoint = { meta, rows: [...this.#rows], comparison, origin, pendingParts, ...this.#saveApp() };
    if (this.paths !== null) return withVersion(PATHS_FORMAT, saved);
    return withVersion(this.appVersion === 0 && this.ids.isEmpty ? FIRST_FORMAT : FORMAT, saved);
  }

  /** Keeps what belongs to the app, and nothing about machines or the policy. */
  forNewCluster(): CheckpointTables {
    const saved: Checkpoint = { ...EMPTY, origin: 'backup', ...this.#saveApp() };
    const tables = new CheckpointTables(withVersion(PATHS_FORMAT, saved));
    // No member of 0.2.0 could take this state.
    if (this.paths !== null) tables.ladder.raiseVersion(TRANSACTIONS_SINCE);
    return tables;
  }

  #saveApp(): Omit<Checkpoint, 'meta' | 'rows'> {
    const { appVersion, firstVersion, paths } = this;
    const ids = { ids: this.ids.save(), chosenIds: this.chosenIds?.save() };
    return { appVersion, firstVersion, paths, time: this.#time, usedCommands: [...this.usedCommands], ...ids };
  }

  #load(row: StoreRecord): void {
    this[tableOf(row.key)].load(row);
  }
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64');
}
