/** The buckets of etcd's database, and what they mean together. */
import { setImmediate } from 'node:timers/promises';
import type { Entry } from '../bolt/bolt-page.js';
import type { BoltReader, Direction } from '../bolt/bolt-reader.js';
import { damaged, EtcdDataError } from '../etcd-data-error.js';
import type { Change, EtcdState } from '../etcd-state.js';
import { type Alarms, decodeAlarms } from './alarms.js';
import { decodeChange, decodeRevision, encodeRevision, FIRST_REVISION, HistoryCheck, isWithin } from './history.js';
import {
  decodeLease,
  decodeRole,
  decodeUser,
  encodeLease,
  encodeRole,
  encodeUint64,
  encodeUser,
  quoted,
} from './tables.js';

export const HISTORY_BUCKET = 'key';
type Bucket = typeof HISTORY_BUCKET | keyof ReturnType<typeof encodeState>;

const KNOWN_STORAGE = /^3\.[4-7]\./;
const BATCH_BYTES = 256 * 1024;

export class Database {
  readonly #bolt: BoltReader;
  readonly #buckets: ReadonlyMap<string, Buffer>;
  readonly state: EtcdState;
  /** The last entry of the WAL that is known to be applied. */
  readonly consistentIndex: number;
  readonly members: number;
  readonly alarms: Alarms;

  constructor(bolt: BoltReader) {
    this.#bolt = bolt;
    this.#buckets = bolt.buckets();
    const meta = this.#settings('meta');
    const version = meta.get('storageVersion');
    if (version !== undefined && !KNOWN_STORAGE.test(version.toString())) {
      throw new EtcdDataError('unsupported', `the data is of etcd ${quoted(version)}; 3.4 to 3.7 are supported`);
    }
    this.consistentIndex = decodeCounter(meta, 'consistent_index');
    // A compaction counts from the moment it is scheduled.
    const marks = [meta.get('scheduledCompactRev'), meta.get('finishedCompactRev')];
    const compactRevision = Math.max(...marks.map((mark) => (mark ? decodeRevision(mark).modRevision : -1)));
    const auth = this.#settings('auth');
    this.state = {
      // A compaction may have removed the last change.
      revision: Math.max(this.#lastRevision(), compactRevision),
      compactRevision,
      leases: this.#entries('lease').map(decodeLease),
      authEnabled: decodeEnabled(auth),
      authRevision: Math.max(1, decodeCounter(auth, 'authRevision')),
      users: this.#entries('authUsers').map(decodeUser),
      roles: this.#entries('authRoles').map(decodeRole),
    };
    this.members = this.#entries('members').length;
    const keysOf = (bucket: Bucket): Buffer[] => this.#entries(bucket).map(({ key }) => key);
    const removed = this.#buckets.has('members_removed') ? keysOf('members_removed') : [];
    this.alarms = decodeAlarms(keysOf('alarm'), [...keysOf('members'), ...removed]);
  }

  async *history(onBump?: (revision: number) => void): AsyncGenerator<readonly Change[]> {
    const check = new HistoryCheck();
    let batch: Change[] = [];
    let bytes = 0;
    for (const leaf of this.#leaves(HISTORY_BUCKET)) {
      for (const entry of leaf) {
        const change = decodeChange(entry);
        if (change === null) {
          onBump?.(decodeRevision(entry.key).modRevision);
          continue;
        }
        const fault = check.next(change);
        if (fault !== null) throw damaged(fault);
        batch.push(change);
        bytes += entry.key.length + entry.value.length;
      }
      if (bytes < BATCH_BYTES) continue;
      yield batch;
      [batch, bytes] = [[], 0];
      await setImmediate();
    }
    const fault = check.end(this.state);
    if (fault !== null) throw damaged(fault);
    if (batch.length > 0) yield batch;
  }

  #lastRevision(): number {
    const [leaf] = this.#leaves(HISTORY_BUCKET, 'descending');
    const last = leaf?.at(-1);
    return last === undefined ? FIRST_REVISION : decodeRevision(last.key).modRevision;
  }

  #leaves(name: Bucket, direction?: Direction): Iterable<readonly Entry[]> {
    const bucket = this.#buckets.get(name);
    if (bucket !== undefined) return this.#bolt.leaves(bucket, direction);
    if (this.#buckets.has(HISTORY_BUCKET) || this.#buckets.has('authUsers'))
      throw damaged(`it has no bucket "${name}"`);
    throw new EtcdDataError('foreign', 'the file is a bbolt database of another program than etcd');
  }

  #entries(name: Bucket): Entry[] {
    return [...this.#leaves(name)].flat();
  }

  #settings(name: Bucket): Map<string, Buffer> {
    return new Map(this.#entries(name).map(({ key, value }) => [key.toString(), value]));
  }
}

/**
 * All buckets but the history, which ends at `lastRevision`. It has nothing that only some versions of etcd know, so
 * that one file serves them all.
 */
export function encodeState(state: EtcdState, lastRevision: number) {
  const { revision, compactRevision, authEnabled, authRevision } = state;
  if (!isWithin(authRevision, 1)) throw new EtcdDataError('invalid', `the auth revision is ${authRevision}`);
  const setting = (name: string, value: Buffer): Entry => ({ key: Buffer.from(name), value });
  const mark = encodeRevision({ modRevision: compactRevision, sub: 0, deleted: false });
  const meta = [setting('consistent_index', encodeUint64(0n))];
  // etcd then removes the compacted changes that are left.
  if (compactRevision >= 0) meta.push(setting('scheduledCompactRev', mark));
  // Without this mark, early releases of 3.4 and 3.5 would go back to the revision of the last change.
  if (revision > lastRevision) meta.push(setting('finishedCompactRev', mark));
  return {
    meta,
    lease: state.leases.map(encodeLease),
    auth: [
      setting('authEnabled', Buffer.of(authEnabled ? 1 : 0)),
      setting('authRevision', encodeUint64(BigInt(authRevision))),
    ],
    authUsers: state.users.map(encodeUser),
    authRoles: state.roles.map(encodeRole),
    alarm: [],
    cluster: [],
    members: [],
    members_removed: [],
  };
}

/** 0 if it is absent. */
function decodeCounter(settings: ReadonlyMap<string, Buffer>, name: string): number {
  const bytes = settings.get(name);
  if (bytes === undefined) return 0;
  const value = bytes.length === 8 ? Number(bytes.readBigUInt64BE()) : Number.NaN;
  if (!Number.isSafeInteger(value)) throw damaged(`its ${name} is 0x${bytes.toString('hex', 0, 16)}`);
  return value;
}

/** Strict, since damage must not switch authentication off. */
function decodeEnabled(auth: ReadonlyMap<string, Buffer>): boolean {
  const other = [...auth.keys()].find((name) => name !== 'authEnabled' && name !== 'authRevision');
  if (other !== undefined) throw damaged(`the bucket "auth" has the key ${quoted(Buffer.from(other))}`);
  const flag = auth.get('authEnabled')?.toString('hex', 0, 16) ?? '00';
  if (flag !== '00' && flag !== '01') throw damaged(`its authEnabled is 0x${flag}`);
  return flag === '01';
}
