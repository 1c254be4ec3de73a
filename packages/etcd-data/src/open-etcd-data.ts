/** Opens a snapshot of etcd, or the directory of a stopped member. It only reads. */
import { open, stat } from 'node:fs/promises';
import { BoltReader, isBoltFile } from './bolt/bolt-reader.js';
import { EtcdDataError } from './etcd-data-error.js';
import type { Change, EtcdState } from './etcd-state.js';
import { checkStopped, findMember } from './member/member-directory.js';
import { Database } from './schema/database.js';
import { checkHash } from './snapshot-hash.js';

export interface OpenOptions {
  /** False: a file may have a wrong hash or none, such as a copy of `member/snap/db`. Default true. */
  readonly checkHash?: boolean;
  /** Called while the hash is checked. If it throws, the opening rejects with that error. */
  readonly onProgress?: (bytes: number, totalBytes: number) => void;
}

export interface EtcdData {
  readonly source: 'file' | 'directory';
  /** The size of the database, with its free pages. */
  readonly bytes: number;
  readonly state: EtcdState;
  /** How many members the cluster had. */
  readonly members: number;
  /** The raised alarms: `NOSPACE`, or `CORRUPT` if the members had different data. */
  readonly alarms: readonly string[];
  /** `CORRUPT` is raised only for ids that never were members: it is the fence of a migration, and the data is intact. */
  readonly isFenced: boolean;
  /**
   * All changes in order, in batches; each call begins again. It may find damage as late as at its end, and then throws
   * an EtcdDataError: use no change for good before that. `onBump` gets the revision of each entry without a key, which
   * `etcdutl snapshot restore --bump-revision` leaves: it is no change, but etcd's hash includes it.
   */
  history(onBump?: (revision: number) => void): AsyncIterable<readonly Change[]>;
  close(): Promise<void>;
}

/** Whether `path` is a bbolt file or has a member's database, intact or not. It reads nothing from a pipe. */
export async function isEtcdData(path: string): Promise<boolean> {
  const found = await stat(path);
  if (!found.isFile()) return (await findMember(path)) !== null;
  const file = await open(path);
  try {
    return isBoltFile(file.fd);
  } finally {
    await file.close();
  }
}

/** `path` is a snapshot file or a data directory. Rejects with an EtcdDataError, or an error of the file system. */
export async function openEtcdData(path: string, options: OpenOptions = {}): Promise<EtcdData> {
  const member = await findMember(path);
  const name = member?.database ?? path;
  if (!(await stat(name)).isFile()) {
    throw new EtcdDataError('foreign', `${name} is neither a regular file nor a directory with member/snap/db`);
  }
  const file = await open(name);
  try {
    const { size } = await file.stat();
    const bolt = new BoltReader(file.fd, size);
    if (member === null && options.checkHash !== false) await checkHash(file, size, options.onProgress);
    const database = new Database(bolt);
    if (member !== null) await checkStopped(member, database);
    return {
      source: member === null ? 'file' : 'directory',
      bytes: size,
      state: database.state,
      members: database.members,
      alarms: database.alarms.names,
      isFenced: database.alarms.isFenced,
      history: (onBump) => database.history(onBump),
      close: () => file.close(),
    };
  } catch (error) {
    await file.close();
    throw error;
  }
}
