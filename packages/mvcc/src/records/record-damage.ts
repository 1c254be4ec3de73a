/** Checks stored records, and describes what is wrong. */
import type { Damage } from '../contracts/mvcc-error.js';
import { isNamedKind, kindOfKey, leaseKey, namedKey, readUint32, readUint53 } from './record-key.js';
import { equalSums, type NamedKind, RecordKind, type RecordsSum } from './records-sum.js';
import { decodeLease, decodeRow, SMALL_RECORD_BYTES, stateFaultOf } from './state-record.js';
import { faultOf, mainOf, subOf } from './version-record.js';

/** Null if a record of any kind matches its checksum, and is stored under the key that belongs to it. */
export function verifyRecord(key: Uint8Array, value: Uint8Array): Damage | null {
  const kind = kindOfKey(key);
  if (kind === RecordKind.revision) return damageOfVersion(key, value);
  if (kind === null) return damageAt('misplaced-record', key, 'no record of this state has such a key');
  const fault = stateFaultOf(value, isNamedKind(kind) ? undefined : SMALL_RECORD_BYTES);
  if (fault !== null) return damageAt(fault, key, describeFault(fault, value));
  if (kind === RecordKind.meta) return null;
  const prefix = key[0] as number;
  if (kind === RecordKind.lease) {
    const { id } = decodeLease(value);
    if (Buffer.compare(leaseKey(prefix, id), key) === 0) return null;
    return damageAt('misplaced-record', key, `it contains lease ${id}`);
  }
  return isRowOf(key, kind, value) ? null : damageAt('misplaced-record', key, 'it contains a row with another name');
}

function isRowOf(key: Uint8Array, kind: NamedKind, value: Uint8Array): boolean {
  try {
    return Buffer.compare(namedKey(key[0] as number, kind, decodeRow(value).name), key) === 0;
  } catch {
    // A record of another kind is not JSON.
    return false;
  }
}

/** Null if the record of a version is valid and has the key that belongs to it. */
export function damageOfVersion(key: Uint8Array, value: Uint8Array): Damage | null {
  const fault = faultOf(value);
  if (fault !== null) return damageAt(fault, key, describeFault(fault, value));
  const main = mainOf(value);
  const sub = subOf(value);
  if (readUint53(key, 2) === main && readUint32(key, 10) === sub) return null;
  return damageAt('misplaced-record', key, `it contains version ${main}.${sub}`);
}

/** Null if the sums are equal. */
export function damageOfSum(found: RecordsSum, expected: RecordsSum): Damage | null {
  if (equalSums(found, expected)) return null;
  const message = `${found.records} valid records with sum ${hex(found)}; ${expected.records} with sum ${hex(expected)} were written`;
  return { kind: 'wrong-sum', message };
}

export function describeFault(fault: 'unknown-version' | 'bad-record', value: Uint8Array): string {
  if (fault === 'unknown-version') return `format version ${value[0]} is unknown`;
  return `its ${value.length} bytes do not match their checksum`;
}

export function damageAt(kind: Damage['kind'], key: Uint8Array, what: string): Damage {
  const hexKey = Buffer.from(key).toString('hex');
  return { kind, key: hexKey, message: `record ${hexKey}: ${what}` };
}

function hex(sum: RecordsSum): string {
  return sum.high.toString(16).padStart(8, '0') + sum.low.toString(16).padStart(8, '0');
}
