/** The real restore, run between two events. The virtual time stands still meanwhile. */
import { type Archive, BackupError, openRestore, type Restore, type RestoreOptions } from '@understudy/backup';
import { restoreSnapshot } from '@understudy/data-dir';
import type { MemoryFiles } from '@understudy/store/testing';
import { afterCommand } from '../disasters/offline.js';
import { initialCluster, peerUrl } from '../machines/first-flags.js';
import { withRealTimers } from '../machines/virtual-globals.js';
import type { Image } from './cluster.js';
import { type Contents, contentsOfSnapshot } from './contents.js';
import { History } from './history.js';
import { SCRATCH_FOLDER } from './scratch-files.js';

export interface Restored extends Contents {
  readonly timeline: number;
  /** What the restore says that it does not know. */
  readonly unknown: NonNullable<Restore['unknown']>;
}

/** Resolves with the error if the restore is refused. */
export function restoreContents(archive: Archive, options: RestoreOptions): Promise<Restored | BackupError> {
  return withRestore(archive, options, async (restore) => {
    const { policy, raisedRevision, revision, timeline, unknown = [] } = restore;
    const contents = await contentsOfSnapshot(restore.snapshot(), policy);
    return {
      ...contents,
      revision: contents.revision - (raisedRevision - revision),
      timeline: timeline.number,
      unknown,
    };
  });
}

/** `ctl backup restore` for each voter of a new cluster. Resolves with the error if it is refused. */
export function restoreDisks(archive: Archive, options: RestoreOptions, voters: number): Promise<Image | BackupError> {
  return withRestore(archive, { ...options, defersRaise: true }, async (restore) => {
    const inherited = { policy: restore.policy, restoredFrom: restore.timeline.ownerId };
    const common = {
      initialCluster: initialCluster(voters),
      initialClusterToken: undefined,
      checkHash: true,
      inherited,
      highestRevision: restore.highestRevision,
    };
    const disks: MemoryFiles[] = [];
    for (let number = 1; number <= voters; number++) {
      const flags = { ...common, name: `m${number}`, initialAdvertisePeerUrls: peerUrl(number) };
      disks.push(await afterCommand((dataDir) => restoreSnapshot(restore.snapshot(), { ...flags, dataDir })));
    }
    return { disks, history: new History() };
  });
}

function withRestore<T>(
  archive: Archive,
  options: RestoreOptions,
  use: (restore: Restore) => Promise<T>,
): Promise<T | BackupError> {
  return withRealTimers(async () => {
    try {
      const restore = await openRestore(archive, { access: 'earlier', ...options, temporaryFolder: SCRATCH_FOLDER });
      return await use(restore).finally(() => restore.close());
    } catch (error) {
      if (error instanceof BackupError) return error;
      throw error;
    }
  });
}
