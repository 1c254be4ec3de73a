/**
 * Presents a snapshot file as the snapshot that a peer would send. A file has only the key-value records, so an applied
 * record and a table go before them. Those are of a cluster without members, whose version allows value files.
 */
import { type ParsedSnapshot, SnapshotParser } from '@understudy/mvcc/internal';
import { EMPTY_CONF_STATE, type SnapshotMeta } from '@understudy/raft-core';
import { LadderTable } from '../tables/ladder-table.js';
import { RunningTableSum } from '../tables/table-sum.js';
import { APPLIED_KEY, type AppliedRecord, encodeAppliedRecord } from './applied-record.js';
import type { SnapshotDecoder } from './received-records.js';
import type { ReceivedRecord } from './snapshot-stream.js';
import { MVCC_PREFIX, VALUE_FILES_SINCE } from './state-database.js';

/** The position of the received state. */
export const NOTHING_APPLIED: SnapshotMeta = { index: 0, term: 0, confState: EMPTY_CONF_STATE };
/** The lowest version of a restored cluster. Every release supports it. */
export const RESTORED_VERSION = VALUE_FILES_SINCE;

/** Its methods throw as those of `SnapshotParser` do. It checks no records, since their receiver does. */
export class SnapshotFileDecoder implements SnapshotDecoder {
  readonly #parser: SnapshotParser;
  #parsed: ParsedSnapshot | undefined;

  constructor(checkHash: boolean) {
    this.#parser = new SnapshotParser(MVCC_PREFIX, { hash: checkHash ? 'compare' : 'compute', records: false });
  }

  push(chunk: Uint8Array): ReceivedRecord[] {
    const hadHeader = this.#parser.header !== null;
    const records = this.#parser.push(chunk);
    const { header } = this.#parser;
    return hadHeader || header === null ? records : [...firstRecords(header.sum), ...records];
  }

  end(): ParsedSnapshot {
    this.#parsed ??= this.#parser.end();
    return this.#parsed;
  }
}

function firstRecords(recordsSum: AppliedRecord['recordsSum']): ReceivedRecord[] {
  const ladder = new LadderTable();
  ladder.raiseVersion(RESTORED_VERSION);
  const rows = ladder.takeWrites().filter((write) => write.type === 'put');
  const tablesSum = new RunningTableSum();
  tablesSum.apply(rows);
  const applied = encodeAppliedRecord({ ...NOTHING_APPLIED, recordsSum, tablesSum: tablesSum.value() });
  return [{ type: 'put', key: APPLIED_KEY, value: applied }, ...rows];
}
