/**
 * The command that gives the data of a cluster a random id, under which its backups are kept. The id of the cluster is not
 * enough: a second founding with the same flags has it too.
 */
import { readVersioned, withVersion } from '../records/versioned-json.js';
import { command } from './command.js';

export const BACKUPS_SINCE = 4;
const COMMAND_VERSION = 1;

export interface NameBackupOwner {
  /** Sixteen hexadecimal digits. The first one that is applied stays. */
  readonly ownerId: string;
}

export const nameBackupOwner = command({
  kind: 90,
  since: BACKUPS_SINCE,
  codec: {
    encode: (request: NameBackupOwner): Uint8Array => withVersion(COMMAND_VERSION, request),
    decode: (bytes) => readVersioned(bytes, COMMAND_VERSION, 'owner of backups') as NameBackupOwner,
  },
  permission: null,
  needsSpace: 'exempt',
  apply: ({ ownerId }, { ladder }) => {
    if (ladder.backups.ownerId === null) ladder.setBackups({ ...ladder.backups, ownerId });
    return { ok: true as const };
  },
});
