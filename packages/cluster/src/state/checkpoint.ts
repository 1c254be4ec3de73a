/** The cluster's tables and a position in the log, as the bytes that the user's database commits with its own data. */

import { EMPTY_CONF_STATE, type SnapshotMeta } from '@understudy/raft-core';
import type { StoreRecord } from '@understudy/store';
import { readVersioned, withVersion } from '@understudy/store/internal';
import { AutomationTable } from '../tables/automation-table.js';
import { type ClusterTables, tableOf } from '../tables/conf-changes.js';
import { MemberTable } from '../tables/member-table.js';
import { StandbyTable } from '../tables/standby-table.js';

const FORMAT = 1;
/** The tables follow the rules of this cluster version. */
const CLUSTER_VERSION = 5;

interface Checkpoint {
  readonly meta: SnapshotMeta;
  /** Key and value of each row, in base64. */
  readonly rows: readonly [string, string][];
}

const EMPTY: Checkpoint = { meta: { index: 0, term: 0, confState: EMPTY_CONF_STATE }, rows: [] };

export class CheckpointTables implements ClusterTables {
  readonly members = new MemberTable();
  readonly ladder = new AutomationTable();
  readonly standbys = new StandbyTable();
  /** The position of the checkpoint from which the tables were loaded. */
  readonly loadedAt: SnapshotMeta;
  readonly #rows: Map<string, string>;

  constructor(checkpoint: Uint8Array | null) {
    const { meta, rows } = checkpoint ? (readVersioned(checkpoint, FORMAT, 'the checkpoint') as Checkpoint) : EMPTY;
    this.loadedAt = meta;
    this.#rows = new Map(rows);
    this.ladder.raiseVersion(CLUSTER_VERSION);
    for (const [key, value] of rows)
      this.#load({ key: Buffer.from(key, 'base64'), value: Buffer.from(value, 'base64') });
  }

  encode(meta: SnapshotMeta): Uint8Array {
    for (const write of [this.members, this.ladder, this.standbys].flatMap((table) => table.takeWrites())) {
      if (write.type === 'put') this.#rows.set(base64(write.key), base64(write.value));
      else this.#rows.delete(base64(write.key));
    }
    return withVersion(FORMAT, { meta, rows: [...this.#rows] } satisfies Checkpoint);
  }

  #load(row: StoreRecord): void {
    this[tableOf(row.key)].load(row);
  }
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64');
}
