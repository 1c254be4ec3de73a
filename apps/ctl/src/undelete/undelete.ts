// The steps of an undelete: read the keys of the old state, exclude those that exist now, follow every put since
// then, and put back the keys that none of them has created again. Nothing is written before all those puts are known.
import { type Client, ClientError, type KeyRange, toWireRange } from '@understudy/client';
import { BackupService, etcdErrorName } from '@understudy/protocol';
import { CtlError, describeError, ExitCode, exitCodeOf } from '../exit-code.js';
import { lineWriter } from '../io.js';
import { pieceWriter } from '../output/piece-writer.js';
import type { CommandScope } from '../run-context.js';
import { counted } from '../snapshots/summary.js';
import { type BackupDeps, laterPutsFromBackups, type Moment, oldKeysFromBackups } from './from-backups.js';
import { KeyTable, type Outcome } from './key-table.js';
import { ProgressLines } from './progress-lines.js';
import { putBack } from './put-back.js';
import { currentRevision, PutWatch } from './put-watch.js';
import { keyText, type OldState, reportJson, reportLines } from './report.js';

interface Request {
  readonly keys: KeyRange;
  readonly moment: Moment;
  readonly isDryRun: boolean;
  readonly isJson: boolean;
}

type Deps = BackupDeps & CommandScope;

/** How often the backups are read for puts. The history may be compacted again meanwhile. */
const MAX_BACKUP_READS = 5;
const PAGE_KEYS = 1000;

export async function undelete(scope: Omit<Deps, 'table' | 'progress'>, request: Request): Promise<void> {
  const { io, flags } = scope;
  const { isDryRun, isJson } = request;
  const deps = { ...scope, table: new KeyTable(), progress: new ProgressLines(io) };
  const { table, progress } = deps;
  try {
    const old = await restore(deps, request).finally(() => progress.stop());
    await pieceWriter(io)(
      isJson ? reportJson(table, old, isDryRun) : reportLines(table, old, { isDryRun, isHex: flags.hex }),
    );
    failIfIncomplete(table, old);
  } catch (error) {
    throw explained(error, io.interrupted.aborted);
  } finally {
    table.close();
  }
}

async function restore(deps: Deps, { keys, moment, isDryRun }: Request): Promise<OldState> {
  await checkCluster(deps.client, keys, moment);
  const old = { ...(await readOldKeys(deps, keys, moment)), hasKeys: deps.table.count() > 0 };
  if (old.hasKeys) await excludePresentKeys(deps, keys, old.revision);
  if (deps.table.count() === 0) return old;
  const watch = await followPuts(deps, keys, old.revision);
  try {
    if (!isDryRun) await write(deps, watch);
  } finally {
    await watch.close();
  }
  return old;
}

async function checkCluster(client: Client, keys: KeyRange, moment: Moment): Promise<void> {
  const current = await currentRevision(client, keys);
  if ('revision' in moment && moment.revision > current) {
    throw new CtlError(ExitCode.error, `--rev is ${moment.revision}, but the cluster is at revision ${current}`);
  }
  // Many releases of etcd report the progress of a watch too early.
  await client.call(BackupService.methods.status, {}).catch((error: ClientError) => {
    if (error.code !== 'UNIMPLEMENTED') throw error;
    throw new CtlError(ExitCode.badFeature, 'undelete needs an Understudy cluster, and this is an etcd');
  });
}

async function readOldKeys(deps: Deps, keys: KeyRange, moment: Moment): Promise<Omit<OldState, 'hasKeys'>> {
  const { client, table, progress } = deps;
  if ('revision' in moment) {
    let count = 0;
    progress.show(() => `Reading revision ${moment.revision}: ${counted(count, 'key')}`);
    try {
      for await (const kv of client.scan(keys, moment)) {
        table.noteOld(kv);
        count++;
      }
      return { revision: moment.revision, source: 'history' };
    } catch (error) {
      if (!(error instanceof ClientError) || etcdErrorName(error.message) !== 'compacted') throw error;
    }
  }
  return { revision: await oldKeysFromBackups(deps, keys, moment), source: 'backups' };
}

/**
 * Afterwards, only absent keys are restorable, so a key that is deleted later stays deleted. Each page is of the newest
 * revision, so no compaction ends the pass.
 */
async function excludePresentKeys({ client, table, progress }: Deps, keys: KeyRange, revision: number): Promise<void> {
  let count = 0;
  progress.show(() => `Comparing with the current keys: ${counted(count, 'key')}`);
  for (let rest = keys; ;) {
    const { kvs, more } = await client.range(rest, { keysOnly: true, limit: PAGE_KEYS });
    for (const kv of kvs) {
      if (kv.createRevision <= revision) table.remove(kv.key);
      else table.noteCurrent(kv);
    }
    count += kvs.length;
    const last = kvs.at(-1);
    if (!more || last === undefined) return;
    rest = { from: Buffer.concat([last.key, Uint8Array.of(0)]), to: toWireRange(keys).rangeEnd };
  }
}

/** Resolves with a watch that has caught up. The table then has every put after `revision`. */
async function followPuts(deps: Deps, keys: KeyRange, revision: number): Promise<PutWatch> {
  const { client, table, progress } = deps;
  for (let reached = revision, reads = 0; ; reads++) {
    const watch = new PutWatch(client, keys, reached, (put) => table.noteLater(put, revision));
    progress.show(() => `Reading later writes: revision ${watch.reached}`);
    try {
      await watch.catchUp();
      return watch;
    } catch (error) {
      await watch.close();
      const compacted = error instanceof ClientError ? error.compactRevision : undefined;
      if (compacted === undefined || reads === MAX_BACKUP_READS) throw error;
      reached = await laterPutsFromBackups(deps, keys, { revision, reached: watch.reached, compacted });
    }
  }
}

async function write({ client, table, progress, io, flags }: Deps, watch: PutWatch): Promise<void> {
  const total = table.count('restorable');
  let written = 0;
  progress.show(() => `Restoring: ${written} of ${counted(total, 'key')}`);
  const onWritten = (key: Uint8Array, outcome: Outcome): void => {
    written++;
    if (outcome !== 'revived') return;
    // At once, since a repeated run could not tell.
    const text = 'was put back, although a client had created and deleted it a moment before';
    lineWriter(io.stderr)(`Warning: ${keyText(key, flags.hex)} ${text}`);
  };
  await putBack({ client, table, watch, onWritten }).catch((cause: unknown) => {
    const [code, text] = io.interrupted.aborted
      ? [ExitCode.interrupted, 'interrupted']
      : [exitCodeOf(cause), describeError(cause)];
    const done = `${written} of ${counted(total, 'key')}`;
    throw new CtlError(
      code,
      `${text}; at least ${done} are restored, and a repeat of this command continues${conditionOf(cause)}`,
      {
        cause,
      },
    );
  });
}

/** What must change before a repeat can succeed. */
function conditionOf(error: unknown): string {
  const name = error instanceof ClientError ? etcdErrorName(error.message) : undefined;
  if (name === 'permissionDenied') return ' once this user may write the keys';
  return name === 'noSpace' ? ' once the database has free space; see "ctl status"' : '';
}

function failIfIncomplete(table: KeyTable, { revision }: OldState): void {
  const [revived, tooLarge] = [table.count('revived'), table.count('too-large')];
  const faults = [
    revived > 0 &&
      `${counted(revived, 'key')} came back just after a client's delete; the warnings name what to delete again`,
    tooLarge > 0 &&
      `${counted(tooLarge, 'key')} of revision ${revision} did not fit; raise --max-request-bytes of the servers, and repeat this command`,
  ].filter((fault) => fault !== false);
  if (faults.length > 0) throw new CtlError(ExitCode.error, faults.join('. '));
}

function explained(error: unknown, isInterrupted: boolean): unknown {
  if (error instanceof CtlError) return error;
  if (isInterrupted) return new CtlError(ExitCode.interrupted, 'interrupted; nothing was written');
  if ((error as NodeJS.ErrnoException).code !== 'ERR_SQLITE_ERROR') return error;
  const text = `cannot keep a temporary copy of the keys: ${describeError(error)}; set TMPDIR to a directory with free space`;
  return new CtlError(ExitCode.io, text, { cause: error });
}
