/**
 * Makes a fleet old. Its voters found a cluster and stop; then their files are changed into what years of writes and
 * compactions would have left. No function of the server can do that, so this file knows the format of two records.
 */
import { type RecordsSum, raiseRevision } from '@understudy/mvcc';
import type { SnapshotMeta } from '@understudy/raft-core';
import { crc32c } from '@understudy/store';
import { MemoryDisk, type MemoryFiles, type MemoryMedium, MemoryStore } from '@understudy/store/testing';
import { WalLevel } from '@understudy/wal-level';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import { withRealTimers } from '../machines/virtual-globals.js';
import type { Age } from './age.js';
import { currentState, fileAt, IDENTITY, replaceFile, SEGMENTS, WAL } from './member-files.js';

const FOUNDING_MS = 30_000;
const APPLIED_KEY = Uint8Array.of(0x01);
const MVCC_PREFIX = 0x10;
const CRC_BYTES = 4;
/** Positions in the file of the identity. */
const IDENTITY_AT = { checksum: 8, body: 12, bootCount: 28 };

/** Resolves with the entry after which the logs begin. No machine runs then. */
export async function growOld(fleet: Fleet, voters: readonly Machine[], age: Age): Promise<SnapshotMeta> {
  for (const machine of voters) machine.start();
  const isFounded = (): boolean => fleet.leader !== null && fleet.view.members.every(({ started }) => started);
  await fleet.until('the cluster is founded', FOUNDING_MS, isFounded);
  const leader = fleet.leader as Machine;
  await fleet.done(leader.call(({ node }) => node.snapshot({ keepEntries: 0 })));
  for (const machine of voters) machine.stop();
  await fleet.until('the voters have stopped', FOUNDING_MS, () => !voters.some(({ running }) => running));
  const { medium } = currentState(leader.files);
  const meta = ageState(medium, age);
  for (const { files } of voters) {
    files.set(currentState(files).path, medium.clone());
    ageSegments(files, age.segment);
    await withRealTimers(() => beginLogAt(files, meta));
    ageIdentity(files, age.starts);
  }
  return meta;
}

/** The applied record is a version byte, JSON and a checksum. */
function ageState(medium: MemoryMedium, { index, revision, term }: Age): SnapshotMeta {
  const young = Buffer.from(medium.get(APPLIED_KEY) as Uint8Array);
  const applied = JSON.parse(young.subarray(1, -CRC_BYTES).toString()) as SnapshotMeta & { recordsSum: RecordsSum };
  const store = new MemoryStore({ medium: medium.clone() });
  const { sum, write } = raiseRevision(store, MVCC_PREFIX, applied.recordsSum, revision - 1);
  const json = JSON.stringify({ ...applied, index, term, recordsSum: sum });
  const old = Buffer.concat([young.subarray(0, 1), Buffer.from(json), Buffer.alloc(CRC_BYTES)]);
  old.writeUInt32LE(crc32c(old.subarray(0, -CRC_BYTES)), old.length - CRC_BYTES);
  medium.apply([write, { type: 'put', key: APPLIED_KEY, value: old }], true);
  return { index, term, confState: applied.confState };
}

function ageSegments(files: MemoryFiles, first: number): void {
  for (const name of files.names(SEGMENTS)) {
    const old = name.replace(/^\d+/, (number) => `${Number(number) - 1 + first}`.padStart(number.length, '0'));
    files.move(`${SEGMENTS}/${name}`, `${SEGMENTS}/${old}`);
  }
}

/** As after the install of a snapshot. */
async function beginLogAt(files: MemoryFiles, meta: SnapshotMeta): Promise<void> {
  const log = await WalLevel.open({ directory: WAL, disk: new MemoryDisk({ files }) });
  const hardState = { term: meta.term, vote: 0, commit: meta.index };
  await ended((done) => log.append({ hardState, entries: [], snapshot: meta, mustSync: true }, done));
  await ended((done) => log.close(done));
}

/** Of the two copies of the identity, the one with more starts counts. */
function ageIdentity(files: MemoryFiles, starts: number): void {
  // From format 3 on, it is the only file of a folder.
  const path = [IDENTITY, ...files.names(IDENTITY)].join('/');
  const bytes = Buffer.from(fileAt(files, path).content);
  bytes.writeBigUInt64LE(BigInt(starts), IDENTITY_AT.bootCount);
  const ofBody = crc32c(bytes.subarray(IDENTITY_AT.body));
  bytes.writeUInt32LE(crc32c(bytes, ofBody, 0, IDENTITY_AT.checksum), IDENTITY_AT.checksum);
  replaceFile(files, path, bytes);
}

function ended(start: (done: (error: Error | null) => void) => void): Promise<void> {
  return new Promise((resolve, reject) => start((error) => (error === null ? resolve() : reject(error))));
}
