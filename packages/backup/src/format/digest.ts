/**
 * The digest of a history: a hash that is rolled over every change of a key. It depends only on the changes, not on how
 * they are split into objects, so overlapping backups can be compared at any revision that both have.
 */
import { hash, randomBytes } from 'node:crypto';
import type { BackupRecord } from './records.js';

const DIGEST_BYTES = 16;
const KEY_AT = DIGEST_BYTES + 28;

/** A revision together with the history that led to it. */
export interface HistoryPoint {
  readonly revision: number;
  /** 32 hexadecimal digits. */
  readonly digest: string;
}

/** Starts a chain whose earlier changes are not known. */
export function randomDigest(): string {
  return randomBytes(DIGEST_BYTES).toString('hex');
}

export function digestOf(content: string | Buffer): string {
  return hash('sha256', content).slice(0, 2 * DIGEST_BYTES);
}

export class RollingDigest implements HistoryPoint {
  revision: number;
  digest: string;
  readonly #startRevision: number;

  constructor({ revision, digest }: HistoryPoint) {
    this.revision = revision;
    this.digest = digest;
    this.#startRevision = revision;
  }

  /** Ignores records other than changes, and changes that the start already covers. */
  add(record: BackupRecord): void {
    if (record.kind !== 'change' || record.change.modRevision <= this.#startRevision) return;
    const { modRevision, version, lease, key, value } = record.change;
    const input = Buffer.allocUnsafe(KEY_AT + key.length + value.length).fill(0, 0, DIGEST_BYTES);
    input.write(this.digest, 0, DIGEST_BYTES, 'hex');
    input.writeDoubleLE(modRevision, DIGEST_BYTES);
    input.writeDoubleLE(version, DIGEST_BYTES + 8);
    input.writeBigInt64LE(lease, DIGEST_BYTES + 16);
    input.writeUInt32LE(key.length, DIGEST_BYTES + 24);
    input.set(key, KEY_AT);
    input.set(value, KEY_AT + key.length);
    this.digest = digestOf(input);
    this.revision = modRevision;
  }
}
