// What a restore reads. A snapshot of etcd, or the directory of a stopped member, is converted as it is read.
import { stat } from 'node:fs/promises';
import { type Change, type EtcdData, EtcdDataError, openEtcdData } from '@understudy/etcd-data';
import { packSnapshot } from '@understudy/mvcc';
import { CtlError, ExitCode } from '../exit-code.js';
import type { Io } from '../io.js';
import { progressOf } from './progress.js';
import { withSnapshotInput } from './snapshot-input.js';
import { counted, describeState, needsPasswordLine, withPortablePasswords } from './summary.js';

const BARE_DATABASE =
  "for member/snap/db, name the member's directory instead; --skip-hash-check takes the file as it is, perhaps without the last writes";
const CORRUPT =
  'etcd has raised the alarm CORRUPT: its members had different data. Find a member with the right data, run "etcdctl alarm disarm", and save a snapshot of that member';
const FENCED =
  'Warning: this etcd was fenced by a migration. If the cutover was completed, later writes are only in the new cluster';
const UNCHECKED =
  'Warning: no hash was checked, so a changed byte in a key or a value would not be noticed. A snapshot of etcd has a hash';

interface RestoreSource {
  /** Of a snapshot of Understudy. */
  readonly chunks: AsyncIterable<Uint8Array>;
  /** Lines for stdout and for stderr, after all chunks are read. */
  summary(): readonly string[];
  warnings(): readonly string[];
}

type Use = (source: RestoreSource) => Promise<void>;

/** `path` is a file, a pipe, or the directory of an etcd. */
export async function withRestoreSource(io: Io, path: string, checkHash: boolean, use: Use): Promise<void> {
  // A directory is no snapshot of ours, and the reader of etcd's data says what it lacks.
  if ((await stat(path)).isDirectory()) return withEtcd(io, path, checkHash, use);
  return withSnapshotInput(path, progressOf(io, 'Restoring'), async ({ isEtcd, chunks, asFile }) =>
    isEtcd ? withEtcd(io, await asFile(), checkHash, use) : use({ chunks, summary: () => [], warnings: () => [] }),
  );
}

async function withEtcd(io: Io, path: string, checkHash: boolean, use: Use): Promise<void> {
  const onProgress = progressOf(io, 'Checking the hash');
  const data = await openEtcdData(path, { checkHash, onProgress }).catch((cause: unknown) => {
    const isBare = cause instanceof EtcdDataError && cause.code === 'no-hash';
    throw isBare ? new CtlError(ExitCode.error, `${cause.message}; ${BARE_DATABASE}`, { cause }) : cause;
  });
  try {
    if (data.alarms.includes('CORRUPT') && !data.isFenced) throw new CtlError(ExitCode.error, CORRUPT);
    await use(convert(io, data, checkHash));
  } finally {
    await data.close();
  }
}

function convert(io: Io, data: EtcdData, checkHash: boolean): RestoreSource {
  const { state, needPassword } = withPortablePasswords(data.state);
  const history = new History(io, data);
  return {
    chunks: packSnapshot(state, () => history.read()),
    summary: () => [
      `Read from etcd: ${describeState(state, history.changes)}`,
      `Left out: ${leftOut(data).join(', ')}`,
      ...needPassword.map(needsPasswordLine),
    ],
    warnings: () => [
      ...(data.isFenced ? [FENCED] : []),
      ...(checkHash && data.source === 'file' ? [] : [UNCHECKED]),
      ...(history.orphans.size === 0
        ? []
        : [`Warning: ${counted(history.orphans.size, 'key')} with a lease that is gone will not expire, as in etcd`]),
    ],
  };
}

function leftOut({ members, alarms, source }: EtcdData): string[] {
  return [
    'the id of the cluster',
    counted(members, 'member'),
    ...alarms.map((alarm) => (alarm === 'CORRUPT' ? 'the fence of a migration' : `the alarm ${alarm}`)),
    ...(source === 'directory' ? ['the keys of the v2 API, if any'] : []),
  ];
}

/** The passes over the history. The first one counts, and tells the second its length. */
class History {
  changes = 0;
  /** The keys whose newest change names a lease that does not exist. */
  readonly orphans = new Set<string>();
  readonly #io: Io;
  readonly #data: EtcdData;
  readonly #leases: ReadonlySet<bigint>;
  #totalBytes: number | undefined;

  constructor(io: Io, data: EtcdData) {
    this.#io = io;
    this.#data = data;
    this.#leases = new Set(data.state.leases.map(({ id }) => id));
  }

  async *read(): AsyncGenerator<readonly Change[]> {
    const isFirst = this.#totalBytes === undefined;
    const progress = progressOf(this.#io, isFirst ? 'Checking keys and values' : 'Restoring');
    let bytes = 0;
    for await (const changes of this.#data.history()) {
      for (const change of changes) {
        bytes += change.key.length + change.value.length;
        if (isFirst) this.#count(change);
      }
      progress(bytes, this.#totalBytes);
      yield changes;
    }
    this.#totalBytes = bytes;
  }

  #count({ key, lease }: Change): void {
    this.changes++;
    if (lease !== 0n && !this.#leases.has(lease)) this.orphans.add(Buffer.from(key).toString('latin1'));
    else if (this.orphans.size > 0) this.orphans.delete(Buffer.from(key).toString('latin1'));
  }
}
