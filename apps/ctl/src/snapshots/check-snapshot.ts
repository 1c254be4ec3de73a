// Reads a whole snapshot, Understudy's or etcd's, for `snapshot status`.
import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { openEtcdData } from '@understudy/etcd-data';
import { readSnapshot, type SnapshotStatus } from '@understudy/mvcc';
import type { Io } from '../io.js';
import { type Progress, progressOf } from './progress.js';
import { withSnapshotInput } from './snapshot-input.js';

type Checked = Pick<SnapshotStatus, 'hash' | 'revision' | 'keys' | 'bytes'>;

/** The prefix that the records would get in a store; without effect, since the file is only read. */
const ANY_PREFIX = 0;
const SHA256_BYTES = 32;

/** Rejects if it is no snapshot, or damaged. */
export function checkSnapshot(io: Io, path: string): Promise<Checked> {
  const progress = progressOf(io, 'Checking');
  return withSnapshotInput(path, progress, async ({ isEtcd, chunks, asFile }) =>
    isEtcd ? checkEtcd(await asFile(), progress) : readSnapshot(chunks, ANY_PREFIX),
  );
}

async function checkEtcd(path: string, onProgress: Progress): Promise<Checked> {
  const { state, bytes, history, close } = await openEtcdData(path, { onProgress });
  try {
    const keys = new Set<string>();
    for await (const changes of history()) {
      onProgress(bytes, bytes);
      for (const { key, deleted } of changes) keys[deleted ? 'delete' : 'add'](Buffer.from(key).toString('latin1'));
    }
    const hash = await buffer(createReadStream(path, { start: bytes - SHA256_BYTES }));
    return { hash: hash.toString('hex'), revision: state.revision, keys: keys.size, bytes };
  } finally {
    await close();
  }
}
