/** The content of a backup: records, each with its kind and its length. The layout is in FORMAT.md. */
import { type Event, EventType, type SnapshotChange, type SnapshotContent } from '@understudy/mvcc';
import { damaged } from '../backup-error.js';
import { ByteQueue } from './byte-queue.js';
import type { Caveats, Provenance } from './notes.js';

/** The settings of the membership policy. A backup keeps them as JSON, and does not interpret them. */
export type Policy = Readonly<Record<string, unknown>>;

export type AuthContent = Pick<SnapshotContent, 'authEnabled' | 'authRevision' | 'users' | 'roles'>;

export type BackupRecord =
  /** The records that follow were applied at this time, or before. */
  | ({ readonly kind: 'time'; readonly timeMs: number } & Caveats)
  | { readonly kind: 'provenance'; readonly provenance: Provenance }
  /** `leaseTtl` is in seconds; 0 if there is no lease, or if it had ended when the change was read. */
  | { readonly kind: 'change'; readonly change: Omit<SnapshotChange, 'sub'>; readonly leaseTtl: number }
  /** `ttl` is in seconds; 0 if the lease has ended. */
  | { readonly kind: 'lease'; readonly id: bigint; readonly ttl: number }
  | { readonly kind: 'access'; readonly access: AuthContent }
  | { readonly kind: 'policy'; readonly policy: Policy | null }
  | { readonly kind: 'compacted'; readonly revision: number }
  /** A piece of a snapshot file. */
  | { readonly kind: 'snapshot'; readonly bytes: Uint8Array };

const KIND = { time: 1, put: 2, delete: 3, lease: 4, access: 5, policy: 6, compacted: 7, snapshot: 8 } as const;
/** Kind and length. */
const HEAD_BYTES = 5;
/** Five numbers, and the length of the key. */
const PUT_BYTES = 44;
const SLAB_BYTES = 64 * 1024;
const MAX_RECORD_BYTES = 1024 ** 3;
const NO_BYTES = new Uint8Array(0);

export class RecordWriter {
  /** Written since the last `take`. */
  bytes = 0;
  #done: Buffer[] = [];
  #slab: Buffer = Buffer.alloc(0);
  /** The slab is taken up to `#from`, and written up to `#end`. */
  #from = 0;
  #end = 0;

  time(timeMs: number, caveats?: Caveats): void {
    this.#time(timeMs, caveats);
  }

  /** It has the time 0, which ends no restore. */
  provenance(provenance: Provenance): void {
    this.#time(0, { provenance });
  }

  /** Adds records that are already encoded. */
  append(records: Buffer): void {
    this.#cut();
    this.#done.push(records);
    this.bytes += records.length;
  }

  compacted(revision: number): void {
    const at = this.#begin(KIND.compacted, 8);
    this.#slab.writeDoubleLE(revision, at);
  }

  change({ type, kv }: Event, leaseTtl: number): void {
    const { key, value } = kv;
    const isDeletion = type === EventType.delete;
    const at = isDeletion
      ? this.#begin(KIND.delete, 8 + key.length)
      : this.#begin(KIND.put, PUT_BYTES + key.length + value.length);
    const slab = this.#slab;
    slab.writeDoubleLE(kv.modRevision, at);
    slab.set(key, at + (isDeletion ? 8 : PUT_BYTES));
    if (isDeletion) return;
    slab.writeDoubleLE(kv.createRevision, at + 8);
    slab.writeDoubleLE(kv.version, at + 16);
    slab.writeBigInt64LE(kv.lease, at + 24);
    slab.writeDoubleLE(leaseTtl, at + 32);
    slab.writeUInt32LE(key.length, at + 40);
    slab.set(value, at + PUT_BYTES + key.length);
  }

  lease(id: bigint, ttl: number): void {
    const at = this.#begin(KIND.lease, 16);
    this.#slab.writeBigInt64LE(id, at);
    this.#slab.writeDoubleLE(ttl, at + 8);
  }

  access(access: AuthContent): void {
    const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');
    const roles = access.roles.map(({ name, permissions }) => ({
      name,
      permissions: permissions.map((each) => ({ ...each, key: base64(each.key), rangeEnd: base64(each.rangeEnd) })),
    }));
    this.#copy(KIND.access, Buffer.from(JSON.stringify({ ...access, roles })));
  }

  policy(policy: Policy | null): void {
    this.#copy(KIND.policy, Buffer.from(JSON.stringify(policy)));
  }

  snapshot(bytes: Uint8Array): void {
    this.#copy(KIND.snapshot, bytes);
  }

  /** The records since the last call. */
  take(): Buffer[] {
    this.#cut();
    this.bytes = 0;
    return this.#done.splice(0);
  }

  #time(timeMs: number, note: object | undefined): void {
    const json = note === undefined ? NO_BYTES : Buffer.from(JSON.stringify(note));
    const at = this.#begin(KIND.time, 8 + json.length);
    this.#slab.writeDoubleLE(timeMs, at);
    this.#slab.set(json, at + 8);
  }

  #copy(kind: number, body: Uint8Array): void {
    const at = this.#begin(kind, body.length);
    this.#slab.set(body, at);
  }

  /** Returns the place of the body in the slab, which may be a new one. */
  #begin(kind: number, bodyBytes: number): number {
    const size = HEAD_BYTES + bodyBytes;
    if (this.#end + size > this.#slab.length) {
      this.#cut();
      // A large record gets a slab of its own, so that little of any slab stays unused.
      this.#slab = Buffer.allocUnsafeSlow(size > SLAB_BYTES / 8 ? size : SLAB_BYTES);
      this.#from = 0;
      this.#end = 0;
    }
    const at = this.#end;
    this.#slab[at] = kind;
    this.#slab.writeUInt32LE(bodyBytes, at + 1);
    this.#end += size;
    this.bytes += size;
    return at + HEAD_BYTES;
  }

  #cut(): void {
    if (this.#end > this.#from) this.#done.push(this.#slab.subarray(this.#from, this.#end));
    this.#from = this.#end;
  }
}

/** Throws BackupError `damaged`. */
export async function* readRecords(
  name: string,
  content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncGenerator<BackupRecord[]> {
  const queue = new ByteQueue();
  for await (const chunk of content) {
    queue.push(chunk);
    const records: BackupRecord[] = [];
    while (queue.length >= HEAD_BYTES) {
      const size = HEAD_BYTES + queue.peek(HEAD_BYTES).readUInt32LE(1);
      if (size > MAX_RECORD_BYTES) throw damaged(name, `it has a record of ${size} bytes`);
      if (queue.length < size) break;
      const bytes = queue.take(size);
      try {
        records.push(decode(bytes[0], bytes.subarray(HEAD_BYTES)));
      } catch {
        throw damaged(name, `a record of kind ${bytes[0]} cannot be read`);
      }
    }
    yield records;
  }
  if (queue.length > 0) throw damaged(name, 'it ends within a record');
}

function decode(kind: number | undefined, body: Buffer): BackupRecord {
  switch (kind) {
    case KIND.time: {
      const note = body.length > 8 ? JSON.parse(body.toString('utf8', 8)) : {};
      if (note.provenance) return { kind: 'provenance', provenance: note.provenance };
      return { ...note, kind: 'time', timeMs: body.readDoubleLE() };
    }
    case KIND.put:
      return decodePut(body);
    case KIND.delete: {
      const nothing = { value: NO_BYTES, createRevision: 0, version: 0, lease: 0n };
      const change = { key: body.subarray(8), ...nothing, modRevision: body.readDoubleLE(), deleted: true };
      return { kind: 'change', change, leaseTtl: 0 };
    }
    case KIND.lease:
      return { kind: 'lease', id: body.readBigInt64LE(), ttl: body.readDoubleLE(8) };
    case KIND.access: {
      const revive = (field: string, value: string): unknown =>
        field === 'key' || field === 'rangeEnd' ? Buffer.from(value, 'base64') : value;
      return { kind: 'access', access: JSON.parse(body.toString(), revive) };
    }
    case KIND.policy:
      return { kind: 'policy', policy: JSON.parse(body.toString()) };
    case KIND.compacted:
      return { kind: 'compacted', revision: body.readDoubleLE() };
    case KIND.snapshot:
      return { kind: 'snapshot', bytes: body };
    default:
      throw new RangeError(`no record has kind ${kind}`);
  }
}

function decodePut(body: Buffer): BackupRecord {
  const valueAt = PUT_BYTES + body.readUInt32LE(40);
  const change = {
    key: body.subarray(PUT_BYTES, valueAt),
    value: body.subarray(valueAt),
    createRevision: body.readDoubleLE(8),
    version: body.readDoubleLE(16),
    lease: body.readBigInt64LE(24),
    modRevision: body.readDoubleLE(),
    deleted: false,
  };
  return { kind: 'change', change, leaseTtl: body.readDoubleLE(32) };
}
