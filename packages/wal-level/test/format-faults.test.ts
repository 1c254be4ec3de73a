/** Records with a right checksum and a wrong form, and the faults of segments that explain a loss. */
import { crc32c } from '@understudy/store';
import { expect, test } from 'vitest';
import { CHAIN_START, RollingChain } from '../src/records/chain.js';
import { decodeHighWater, newHighWaterFile } from '../src/records/high-water.js';
import { decodeIdentity, encodeIdentity } from '../src/records/identity.js';
import { entryKey } from '../src/records/keys.js';
import { decodeState, encodeState, NEW_LOG_STATE } from '../src/records/log-state.js';
import {
  ENTRY_HEADER_BYTES,
  frameRecord,
  type RecordKind,
  type RecordRead,
  readEntry,
  unframeRecord,
  writeEntry,
} from '../src/records/record.js';
import { decodeSnapshot, encodeSnapshot } from '../src/records/snapshot-record.js';
import { frameBytes, writeFrame } from '../src/segments/frame.js';
import { findBrokenValues, SegmentScan } from '../src/segments/segment-scan.js';
import { entryAt, MEMBER, snapshotAt } from './memory-log.js';

const identity = encodeIdentity({ ...MEMBER, directoryId: 'ab'.repeat(16), bootCount: 1, formerClusterId: 0 });

test.each<[string, Uint8Array, (bytes: Uint8Array) => RecordRead<unknown>]>([
  ['identity', identity, decodeIdentity],
  ['state', encodeState(NEW_LOG_STATE), decodeState],
  ['high-water', newHighWaterFile(), decodeHighWater],
  ['snapshot', encodeSnapshot(snapshotAt(9, 2)), decodeSnapshot],
])('a %s record with a short body is refused', (_name, record, decode) => {
  const kind = record[1] as RecordKind;
  const read = unframeRecord(kind, record);
  const body = read.ok ? read.value : expect.unreachable();
  for (const length of [0, 19, 30, body.length - 1]) {
    expect(decode(frameRecord(kind, body.subarray(0, length))), `${length}`).toEqual({ ok: false, reason: 'length' });
  }
});

test.each([
  ['version', 0],
  ['length', 4],
  ['field', 23],
])('an entry with a wrong %s is refused', (reason, at) => {
  const bytes = Buffer.alloc(ENTRY_HEADER_BYTES + 20);
  writeEntry(bytes, 0, entryAt(5), new RollingChain(CHAIN_START));
  bytes[at] = 0xff;
  bytes.writeUInt32LE(crc32c(bytes, crc32c(bytes, 0, ENTRY_HEADER_BYTES), 0, 32), 32);
  expect(readEntry(5, bytes)).toEqual({ ok: false, reason });
});

test('a record of another version is refused', () => {
  const bytes = Buffer.from(identity);
  bytes[0] = 0xff;
  bytes.writeUInt32LE(crc32c(bytes, crc32c(bytes, 0, 12), 0, 8), 8);
  expect(decodeIdentity(bytes)).toEqual({ ok: false, reason: 'version' });
});

const MARK = Uint8Array.of(7, 1, 7, 2, 7, 3, 7, 4);

/** A write of 50 bytes. */
function frame(sequence: number): Uint8Array {
  const writes = [{ type: 'put', key: entryKey(sequence), value: new Uint8Array(6) }] as const;
  const bytes = new Uint8Array(frameBytes(writes));
  writeFrame(bytes, MARK, sequence, writes);
  return bytes;
}

test.each<[string, number, Record<number, Uint8Array[]>]>([
  ['the file is missing', 2, { 1: [frame(1)], 3: [frame(3)] }],
  ['the file is missing', 2, { 1: [frame(1)], 5: [frame(5)] }],
  ['bytes 50 to 99 are not readable', 1, { 1: [frame(1), new Uint8Array(50), frame(3)] }],
  ['write 2 before byte 50 is missing', 1, { 1: [frame(1), frame(3)] }],
  ['writes 2 to 4 before byte 50 are missing', 1, { 1: [frame(1), frame(5)] }],
  ['writes 2 to 4 at its end are missing', 1, { 1: [frame(1)], 2: [frame(5)] }],
])('a scan notes that %s in segment %i', (detail, segment, files) => {
  const scan = new SegmentScan(MARK);
  for (const [number, parts] of Object.entries(files)) scan.add(Number(number), Buffer.concat(parts));
  expect(scan.finish().fault).toEqual({ segment, detail });
});

test('a scan notes a last write with any one byte changed', () => {
  for (let at = 50; at < 100; at++) {
    const bytes = Buffer.concat([frame(1), frame(2), new Uint8Array(50)]);
    bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
    const scan = new SegmentScan(MARK);
    scan.add(1, bytes);
    expect(scan.finish().fault, `byte ${at}`).toEqual({
      segment: 1,
      detail: 'the last write, at byte 50, is incomplete',
    });
  }
});

test('a write with a changed value is found by its position', () => {
  const bytes = Buffer.concat([frame(1), frame(2), frame(3)]);
  bytes[99] = 1;
  expect(findBrokenValues(4, bytes, MARK)).toEqual({ segment: 4, detail: 'the write at byte 50 fails its checksum' });
});
