/** The directory of a member of etcd: where its database is, and whether that has all that the member knew. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { EtcdDataError } from '../etcd-data-error.js';
import type { Database } from '../schema/database.js';
import { countUnapplied } from './unapplied-entries.js';
import { isWalFile, walEntries } from './wal-entries.js';

/** A database that the leader has sent, by its index. It replaces `db` once it is applied. */
const RECEIVED_DATABASE = /^([0-9a-f]{16})\.snap\.db$/;
/** A running etcd keeps the next file of its WAL ready, and deletes it when it stops. */
const PREPARED_FILE = /^\d+\.tmp$/;
const ADVICE = 'start etcd, save a snapshot with "etcdctl snapshot save", and use that file';

export interface MemberDirectory {
  readonly database: string;
  readonly snap: string;
  readonly wal: string;
}

/** `path` is a data directory, or the folder `member` in it. Null if it has no database of etcd. */
export async function findMember(path: string): Promise<MemberDirectory | null> {
  for (const member of [join(path, 'member'), path]) {
    const snap = join(member, 'snap');
    if ((await namesIn(snap)).includes('db')) return { database: join(snap, 'db'), snap, wal: join(member, 'wal') };
  }
  return null;
}

/** Rejects with `not-stopped` unless the member was stopped cleanly, with all of its WAL applied. */
export async function checkStopped({ snap, wal }: MemberDirectory, database: Database): Promise<void> {
  const { consistentIndex } = database;
  const names = await namesIn(wal);
  if (!names.some(isWalFile)) throw notStopped(`${wal} has no WAL, so the database may lack the last writes`);
  const isNewer = (name: string): boolean =>
    Number.parseInt(RECEIVED_DATABASE.exec(name)?.[1] ?? '0', 16) > consistentIndex;
  const received = (await namesIn(snap)).find(isNewer);
  if (received !== undefined) throw notStopped(`the member has not applied the database ${received} from its leader`);
  const unapplied = await countUnapplied(walEntries(wal, names, consistentIndex), database).catch((error: unknown) => {
    // A write that a crash has torn looks like damage.
    throw error instanceof EtcdDataError ? new EtcdDataError(error.code, `${error.message}; ${ADVICE}`) : error;
  });
  if (unapplied > 0) {
    const writes = unapplied === 1 ? '1 write' : `${unapplied} writes`;
    throw notStopped(`the WAL has ${writes} after entry ${consistentIndex} that the database may lack`);
  }
  const prepared = names.find((name) => PREPARED_FILE.test(name));
  if (prepared !== undefined) {
    const text = `etcd is running, or did not stop cleanly, since ${join(wal, prepared)} exists`;
    throw new EtcdDataError(
      'not-stopped',
      `${text}: stop it with SIGTERM and delete that file if it stays, or ${ADVICE}`,
    );
  }
}

function notStopped(reason: string): EtcdDataError {
  return new EtcdDataError('not-stopped', `${reason}: ${ADVICE}`);
}

function namesIn(folder: string): Promise<string[]> {
  return readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return [];
    throw error;
  });
}
