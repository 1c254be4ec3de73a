/** The commands by which a cluster remembers its backups. */

import { versionedCodec } from '@understudy/store/internal';
import type { BackupLocation, BackupsRow } from '../records/backups-row.js';
import { command } from './command.js';

export const BACKUPS_SINCE = 4;
const COMMAND_VERSION = 1;
/** Enough for several starts of every member between two backups. */
const WRITERS_KEPT = 64;

export interface NameBackupOwner {
  /** Sixteen hexadecimal digits. The first one that is applied stays. */
  readonly ownerId: string;
}

/** Gives the data a random id. The id of the cluster is not enough: a second bootstrap with the same flags has it too. */
export const nameBackupOwner = command({
  kind: 90,
  since: BACKUPS_SINCE,
  codec: versionedCodec<NameBackupOwner>(COMMAND_VERSION, 'owner of backups'),
  permission: null,
  needsSpace: 'exempt',
  apply: ({ ownerId }, { ladder }) => {
    if (ladder.backups.ownerId === null) ladder.setBackups({ ...ladder.backups, ownerId });
    return { ok: true as const };
  },
});

export type RecordBackups =
  | { readonly kind: 'register'; readonly writerId: string }
  /** Null forgets the backups. */
  | { readonly kind: 'move'; readonly location: BackupLocation | null }
  /** Replaces only an older head of the same timeline: a former writer may finish late. */
  | { readonly kind: 'advance'; readonly location: BackupLocation };

export const recordBackups = command({
  kind: 91,
  since: 5,
  codec: versionedCodec<RecordBackups>(COMMAND_VERSION, 'record of backups'),
  permission: null,
  needsSpace: 'exempt',
  apply: (request, { ladder }) => {
    ladder.setBackups(changed(ladder.backups, request));
    return { ok: true as const };
  },
});

function changed(row: BackupsRow, request: RecordBackups): BackupsRow {
  if (request.kind === 'register') {
    return { ...row, writers: [...new Set(row.writers).add(request.writerId)].slice(-WRITERS_KEPT) };
  }
  if (request.kind === 'move') return { ...row, location: request.location };
  const { location } = request;
  if (row.location?.url !== location.url || row.location.timeline !== location.timeline) return row;
  return (location.head?.index ?? 0) < (row.location.head?.index ?? 0) ? row : { ...row, location };
}
