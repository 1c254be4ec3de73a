// Reads from the backups what the history no longer has. The cluster says which backups are its own.
import { accessSync, constants } from 'node:fs';
import { tmpdir } from 'node:os';
import type { Archive, BackupError } from '@understudy/backup';
import type { ConfirmedBackup } from '@understudy/backup/internal';
import { type Client, type KeyRange, toWireRange } from '@understudy/client';
import type { KeyValue } from '@understudy/mvcc';
import { BackupService, type BackupStatus } from '@understudy/protocol';
import type { Command } from 'commander';
import { archiveFlagsOf, withArchive } from '../backups/archive-flags.js';
import { timeText } from '../backups/time-argument.js';
import { CtlError, describeError, ExitCode } from '../exit-code.js';
import { type Io, lineWriter } from '../io.js';
import { hexId } from '../output/byte-text.js';
import { humanBytes } from '../output/human-bytes.js';
import type { KeyTable } from './key-table.js';
import type { ProgressLines } from './progress-lines.js';

/** The old state. */
export type Moment = { readonly revision: number } | { readonly timeMs: number };

export interface BackupDeps {
  readonly client: Client;
  readonly command: Command;
  readonly io: Io;
  readonly table: KeyTable;
  readonly progress: ProgressLines;
}

/** What the backups are needed for. */
interface Need {
  /** Why the history is not enough. */
  readonly why: string;
  /** The backups must reach this. */
  readonly upTo: Moment;
  /** What the user can do without them. */
  readonly wayOut: string;
}

const { methods } = BackupService;
const UPLOAD_TIMEOUT_MS = 60_000;
const OTHER_TIMELINES =
  'undelete reads only the current timeline of this cluster; "ctl backup restore" makes a copy of any state in "ctl backup list"';
/** On many systems, /tmp is in memory. SQLite prefers this folder too. */
const LARGE_TMP = '/var/tmp';

/** Fills the table with the keys of the old state, and resolves with its revision. */
export function oldKeysFromBackups(deps: BackupDeps, keys: KeyRange, moment: Moment): Promise<number> {
  const need =
    'revision' in moment
      ? { why: `revision ${moment.revision} is compacted`, wayOut: OTHER_TIMELINES }
      : { why: 'only backups have the times of revisions', wayOut: 'give --rev instead' };
  return withOwnBackups(deps, { ...need, upTo: moment }, async (archive, confirmed) => {
    const { readStateAt } = await import('@understudy/backup/internal');
    const state = await readStateAt(archive, confirmed, { ...moment, ...readOptions(deps) }, (changes) => {
      deps.table.clear();
      return readChanges(deps, changes, keys, (change) => deps.table.noteOld(change));
    });
    for (const warning of state.warnings) lineWriter(deps.io.stderr)(`Warning: ${warning}`);
    return state.revision;
  });
}

interface Span {
  /** Of the old state. */
  readonly revision: number;
  /** The table has the puts up to this revision. */
  readonly reached: number;
  /** The history has the puts from this revision on. */
  readonly compacted: number;
}

/** Notes the puts that the history lacks, and resolves with the revision up to which the table then has all. */
export function laterPutsFromBackups(deps: BackupDeps, keys: KeyRange, span: Span): Promise<number> {
  const { revision, reached, compacted } = span;
  const need = {
    why: `the history before revision ${compacted} is compacted, so only backups can show which keys were written again`,
    upTo: { revision: compacted - 1 },
    wayOut: `to choose the keys yourself, restore a copy with "ctl backup restore --to-revision ${revision} --data-dir DIRECTORY"`,
  };
  return withOwnBackups(deps, need, async (archive, confirmed) => {
    const { readPutsAfter } = await import('@understudy/backup/internal');
    const puts = readPutsAfter(archive, confirmed, { revision: reached, ...readOptions(deps) });
    await readChanges(deps, puts, keys, (put) => deps.table.noteLater(put, revision));
    return confirmed.revision;
  });
}

async function withOwnBackups<T>(
  deps: BackupDeps,
  need: Need,
  read: (archive: Archive, confirmed: ConfirmedBackup) => Promise<T>,
): Promise<T> {
  const confirmed = await confirmBackups(deps, need);
  return withArchive(deps.command, deps.io, (archive) =>
    read(archive, confirmed).catch((error: BackupError) => {
      if (error.name !== 'BackupError') throw error;
      throw refusal(need, `${error.message}; ${remedyFor(error) ?? need.wayOut}`);
    }),
  );
}

function remedyFor({ code }: BackupError): string | undefined {
  if (code === 'no-key') return 'give the key with --backup-key-file';
  if (code === 'other-cluster') return 'compare --backup-url with "ctl backup status"';
  if (code === 'denied') return 'run this as a user who can read the backups';
  if (code === 'unavailable') return 'repeat this command when the backups can be reached';
  if (code === 'full') return 'set TMPDIR to a directory with more free space';
  return undefined;
}

/** If the last upload is too old, it asks for one. */
async function confirmBackups({ client, command, io, progress }: BackupDeps, need: Need): Promise<ConfirmedBackup> {
  const { upTo } = need;
  const { header, status: before } = await client.call(methods.status, {});
  if (!before?.enabled) {
    throw refusal(need, `this cluster makes no backups${'timeMs' in upTo ? `; ${need.wayOut}` : ''}`);
  }
  if (!(await archiveFlagsOf(command, io)).backupUrl) {
    throw refusal(need, `add --backup-url for the backups at ${before.url}, and --backup-key-file if they have a key`);
  }
  let status = before;
  if (!reaches(status, upTo)) {
    progress.show(() => 'Waiting for a backup of the latest changes');
    const upload = client.call(methods.now, { changesOnly: true }, { timeoutMs: UPLOAD_TIMEOUT_MS });
    const answer = await upload.catch((error: unknown) => {
      if (io.interrupted.aborted) throw error;
      throw refusal(need, tooOld(before, upTo, `the request for an upload failed: ${describeError(error)}`));
    });
    status = answer.status ?? before;
    if (!reaches(status, upTo)) throw refusal(need, tooOld(status, upTo, 'an upload has not changed that'));
  }
  const { timeline, index, revision, lastGoodMs: timeMs, lastFullMs: fullTimeMs } = status;
  return { clusterId: hexId(header?.clusterId ?? 0), timeline, index, revision, timeMs, fullTimeMs };
}

function reaches({ revision, lastGoodMs }: BackupStatus, moment: Moment): boolean {
  return 'revision' in moment ? revision >= moment.revision : lastGoodMs >= moment.timeMs;
}

function tooOld({ revision }: BackupStatus, moment: Moment, cause: string): string {
  const needed = 'revision' in moment ? `revision ${moment.revision}` : timeText(moment.timeMs);
  const end = revision === 0 ? 'no good backup is known' : `the backups end at revision ${revision}`;
  return `${end}, and ${cause}; repeat this command when "ctl backup status" has reached ${needed}`;
}

function refusal({ why }: Need, text: string): CtlError {
  return new CtlError(ExitCode.error, `${why}: ${text}`);
}

function readOptions({ io, progress }: BackupDeps) {
  const onProgress = (bytes: number, totalBytes: number): void =>
    progress.show(() => `Downloading backups: ${humanBytes(bytes)} of ${humanBytes(totalBytes)}`);
  return { temporaryFolder: io.env['TMPDIR'] || defaultTemporaryFolder(), onProgress, signal: io.interrupted };
}

function defaultTemporaryFolder(): string {
  try {
    accessSync(LARGE_TMP, constants.W_OK);
    return LARGE_TMP;
  } catch {
    return tmpdir();
  }
}

/** Passes on the changes of these keys. */
async function readChanges(
  { progress }: BackupDeps,
  batches: AsyncIterable<readonly KeyValue[]>,
  keys: KeyRange,
  onChange: (change: KeyValue) => void,
): Promise<void> {
  const isWanted = matcherOf(keys);
  let count = 0;
  for await (const changes of batches) {
    for (const change of changes) if (isWanted(change.key)) onChange(change);
    count += changes.length;
    progress.show(() => `Reading backups: ${count} changes`);
  }
}

function matcherOf(keys: KeyRange): (key: Uint8Array) => boolean {
  const { key: first, rangeEnd } = toWireRange(keys);
  if (rangeEnd.length === 0) return (key) => Buffer.compare(key, first) === 0;
  const isOpen = rangeEnd.length === 1 && rangeEnd[0] === 0;
  return (key) => Buffer.compare(key, first) >= 0 && (isOpen || Buffer.compare(key, rangeEnd) < 0);
}
