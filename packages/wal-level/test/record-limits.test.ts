/** Records that are too short, too long or out of range, and what can be concluded from intact ones. */
import type { InstallIntent } from '@understudy/raft-node';
import { crc32c } from '@understudy/store';
import { describe, expect, test } from 'vitest';
import { CHAIN_START, RollingChain, sameChain } from '../src/records/chain.js';
import { type Damage, withLogFault } from '../src/records/damage.js';
import { decodeHighWater, isExact, newHighWaterFile, UNKNOWN_BOOT_ID } from '../src/records/high-water.js';
import { entryKey, indexOfKey } from '../src/records/keys.js';
import { decodeState, encodeState, NEW_LOG_STATE } from '../src/records/log-state.js';
import {
  ENTRY_HEADER_BYTES,
  frameRecord,
  RECORD_HEADER_BYTES,
  RecordKind,
  readEntry,
  unframeRecord,
  writeEntry,
} from '../src/records/record.js';
import { decodeInstall, decodeSnapshot, encodeInstall, encodeSnapshot } from '../src/records/snapshot-record.js';
import { entryAt, SYSTEM_BOOT, snapshotAt } from './memory-log.js';

const WRONG_LENGTH = { ok: false, reason: 'length' };

describe('an entry record', () => {
  function header(): Buffer {
    const bytes = Buffer.alloc(ENTRY_HEADER_BYTES);
    writeEntry(bytes, 0, entryAt(5, 1, 0), new RollingChain(CHAIN_START));
    return bytes;
  }

  test('that ends within its header has a wrong length', () => {
    expect(readEntry(5, header().subarray(0, -1))).toEqual(WRONG_LENGTH);
  });

  test('that is intact but names another kind is misplaced', () => {
    const bytes = header();
    bytes[1] = RecordKind.State;
    bytes.writeUInt32LE(crc32c(bytes, 0, 0, 32), 32);
    expect(readEntry(5, bytes)).toEqual({ ok: false, reason: 'misplaced' });
  });
});

describe('a record of another kind', () => {
  test('that is cut short anywhere has a wrong length', () => {
    const bytes = frameRecord(RecordKind.State, Uint8Array.of(1, 2, 3));
    for (let length = 0; length < bytes.length; length++) {
      expect(unframeRecord(RecordKind.State, bytes.subarray(0, length)), `${length}`).toEqual(WRONG_LENGTH);
    }
  });

  test('may consist of its header alone', () => {
    const body = new Uint8Array(0);
    expect(unframeRecord(RecordKind.State, frameRecord(RecordKind.State, body))).toEqual({ ok: true, value: body });
  });
});

describe('a record about a snapshot', () => {
  const INTENT: InstallIntent = { ...snapshotAt(9, 2), hash: 'beef' };
  const BODY = encodeInstall(INTENT).subarray(RECORD_HEADER_BYTES);
  const withBody = (body: Uint8Array) => decodeInstall(frameRecord(RecordKind.Install, body));

  test.each([true, false])('round-trips with autoLeave %s', (autoLeave) => {
    const meta = { index: 9, term: 2, confState: { ...INTENT.confState, autoLeave } };
    expect(decodeSnapshot(encodeSnapshot(meta))).toEqual({ ok: true, value: meta });
  });

  test('whose body ends early is refused, though its checksum is right', () => {
    for (let length = 0; length < BODY.length; length++) {
      expect(withBody(BODY.subarray(0, length)), `${length}`).toEqual(WRONG_LENGTH);
    }
  });

  test('whose body goes on after the hash is refused', () => {
    expect(withBody(Uint8Array.of(...BODY, 0))).toEqual(WRONG_LENGTH);
  });

  test.each<[string, number, (count: number) => InstallIntent]>([
    ['bytes of hash', 1024, (count) => ({ ...INTENT, hash: 'a'.repeat(count) })],
    [
      'members in a list',
      100_000,
      (count) => ({ ...INTENT, confState: { ...INTENT.confState, learners: new Array<number>(count).fill(9) } }),
    ],
  ])('is refused with more %s than %i', (_what, limit, intentWith) => {
    const reads = [limit, limit + 1].map((count) => decodeInstall(encodeInstall(intentWith(count))));
    expect(reads.map((read) => (read.ok ? 'read' : read.reason))).toEqual(['read', 'length']);
  });
});

test.each(['highWaterIndex', 'highWaterTerm'])('a state whose %s is 2^53 is refused', (field) => {
  const recovery = { highWaterIndex: 9, highWaterTerm: 2, voteProven: true, [field]: 2 ** 53 };
  expect(decodeState(encodeState({ ...NEW_LOG_STATE, recovery }))).toEqual({ ok: false, reason: 'field' });
});

test('the last key of an entry is that of the index 2^53 - 1', () => {
  expect([2 ** 53 - 1, 2 ** 53].map((index) => indexOfKey(entryKey(index)))).toEqual([2 ** 53 - 1, null]);
});

test.each([
  [1, 2, true],
  [1, 3, false],
  [3, 2, false],
])('two chains are the same only if both halves are: 1 and 2 against %i and %i', (hi, lo, same) => {
  expect(sameChain({ hi: 1, lo: 2 }, { hi, lo })).toBe(same);
});

test.each([
  ['is certainly the newest within one boot of the system', SYSTEM_BOOT, false, true],
  ['may be outdated if the boots of the system cannot be told apart', UNKNOWN_BOOT_ID, false, false],
  ['that was synced with each batch is the newest even if the boot is unknown', UNKNOWN_BOOT_ID, true, true],
])('a high-water record %s', (_what, systemBootId, paranoid, exact) => {
  const read = decodeHighWater(newHighWaterFile());
  const highWater = read.ok ? read.value : expect.unreachable();
  expect(isExact({ ...highWater, systemBootId, paranoid }, systemBootId)).toBe(exact);
});

test.each([
  [null, 'the record is gone'],
  ['a file is cut short', 'the record is gone (a file is cut short)'],
])('withLogFault appends the file fault, if any, to the damage detail: %s', (fault, detail) => {
  const damage: Damage = { what: 'missing', where: 'entry', index: 17, detail: 'the record is gone' };
  expect(withLogFault(damage, fault)).toEqual({ ...damage, detail });
});
