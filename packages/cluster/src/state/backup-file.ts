/**
 * The file of a backup. The snapshot is what the state's own `backup` wrote, with its checkpoint. Numbers are
 * little-endian.
 *
 *   "understudy replica backup\n" | format u8 | kind of state u8 | length of the snapshot u48 | snapshot
 *   | SHA-256 of all before
 */

import { createHash } from 'node:crypto';
import { type FileHandle, open } from 'node:fs/promises';
import type { StateSnapshot } from '@understudy/raft-node';
import { writeFileAtomic } from '@understudy/store';
import type { ReplicaState } from './contracts.js';

const MAGIC = Buffer.from('understudy replica backup\n');
const FORMAT = 1;
const KINDS = ['state in memory', 'database'] as const;
const LENGTH_AT = MAGIC.length + 2;
const LENGTH_BYTES = 6;
const HEADER_BYTES = LENGTH_AT + LENGTH_BYTES;
const CHECKSUM_BYTES = 32;
const CHUNK_BYTES = 1024 * 1024;
/** One large sync at the end would hold up the syncs of a log on the same volume. */
const SYNC_BYTES = 8 * 1024 * 1024;

export type StateKind = (typeof KINDS)[number];

interface Envelope {
  readonly header: Buffer;
  readonly kind: StateKind;
  readonly snapshotEnd: number;
  readonly checksum: string;
}

export function kindOf(state: ReplicaState): StateKind {
  return 'commit' in state ? 'database' : 'state in memory';
}

/** `snapshot` must know its exact size. */
export async function writeBackup(
  file: FileHandle,
  kind: StateKind,
  snapshot: StateSnapshot,
  signal: AbortSignal,
): Promise<void> {
  const header = Buffer.concat([MAGIC, Buffer.of(FORMAT, KINDS.indexOf(kind))], HEADER_BYTES);
  header.writeUIntLE(snapshot.sizeHint, LENGTH_AT, LENGTH_BYTES);
  const hash = createHash('sha256').update(header);
  await file.writeFile(header);
  let writtenBytes = 0;
  let syncedBytes = 0;
  for await (const chunk of snapshot.chunks(signal)) {
    hash.update(chunk);
    await file.writeFile(chunk);
    writtenBytes += chunk.length;
    if (writtenBytes - syncedBytes < SYNC_BYTES) continue;
    await file.datasync();
    syncedBytes = writtenBytes;
  }
  if (writtenBytes !== snapshot.sizeHint) throw new Error("the state's backup() returned before its file was complete");
  await file.writeFile(hash.digest());
}

/** In hexadecimal. It checks the format and the length, but does not read the snapshot. */
export async function readChecksum(path: string): Promise<string> {
  const file = await open(path);
  return (await readEnvelope(file).finally(() => file.close())).checksum;
}

/** Creates the file `to` only if the whole backup is intact. */
export async function extractSnapshot(path: string, to: string): Promise<StateKind> {
  const file = await open(path);
  return writeFileAtomic(to, async (target) => {
    const { header, kind, snapshotEnd, checksum } = await readEnvelope(file);
    const hash = createHash('sha256').update(header);
    for (let position = HEADER_BYTES; position < snapshotEnd; position += CHUNK_BYTES) {
      const chunk = await readAt(file, position, Math.min(CHUNK_BYTES, snapshotEnd - position));
      hash.update(chunk);
      await target.writeFile(chunk);
    }
    if (hash.digest('hex') !== checksum) throw new Error('it is damaged: its checksum does not match');
    return kind;
  }).finally(() => file.close());
}

async function readEnvelope(file: FileHandle): Promise<Envelope> {
  const { size } = await file.stat();
  const header = await readAt(file, 0, HEADER_BYTES);
  if (header.length < HEADER_BYTES || !header.subarray(0, MAGIC.length).equals(MAGIC))
    throw new Error('it is not a file from replica.backup()');
  const kind = KINDS[header.readUInt8(MAGIC.length + 1)];
  if (header[MAGIC.length] !== FORMAT || kind === undefined)
    throw new Error('it is damaged, or has the format of a later release');
  const snapshotEnd = HEADER_BYTES + header.readUIntLE(LENGTH_AT, LENGTH_BYTES);
  const expected = snapshotEnd + CHECKSUM_BYTES;
  if (size !== expected)
    throw new Error(`it is ${size < expected ? 'truncated' : 'damaged'}: it has ${size} bytes instead of ${expected}`);
  return { header, kind, snapshotEnd, checksum: (await readAt(file, snapshotEnd, CHECKSUM_BYTES)).toString('hex') };
}

async function readAt(file: FileHandle, position: number, length: number): Promise<Buffer> {
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(length), 0, length, position);
  return buffer.subarray(0, bytesRead);
}
