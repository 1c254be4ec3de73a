/**
 * Makes the directory of a stopped member a new cluster of one, after a quorum is lost for ever. All steps run on a copy,
 * so a failure changes nothing. The source is a data directory, or one of its archives, which is never changed.
 */

import { constants } from 'node:fs';
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Disk, makeScratchDirectory } from '@understudy/store';
import { finishTree } from '@understudy/store/internal';
import { WalLevel, type WalLevelOptions } from '@understudy/wal-level';
import type { MemberState } from '../tables/member-state.js';
import {
  type DataDirectory,
  dataDirectoryOf,
  finishReplacement,
  hasMemberData,
  ownerOfArchive,
} from './data-directory.js';
import { type ForcedCluster, forceNewCluster, isRemovedAtEnd, newClusterId } from './force-new-cluster.js';
import { matchLogAndState } from './log-and-state.js';
import { withNewMemberId } from './new-member-id.js';
import { recordRecovery } from './recovered-clusters.js';
import { copyDisk, createMember, replaceMember } from './replace-member.js';
import { lockStandby, STANDBY_LOCK } from './standby-lock.js';

interface OpenedState {
  readonly state: Pick<MemberState, 'durable' | 'members'> & { close(): Promise<void> };
}

interface RecoveryHost<Opened extends OpenedState, Result> {
  /** Reads the last entry in the state. Damage to the log before that entry loses nothing. */
  readApplied(copy: DataDirectory): Promise<WalLevelOptions['applied']>;
  openState(copy: DataDirectory, log: WalLevel, disk: Disk): Promise<Opened>;
  /** Chooses the new cluster's first term. Default: the next one. */
  termAfter?(lastTerm: number): number;
  /** Runs when the copy is a cluster of one. It may close the log and the state. */
  finish(forced: ForcedCluster, log: WalLevel, opened: Opened): Promise<Result>;
  /** Creates the error for a source that cannot be recovered. */
  refuse(message: string): Error;
}

/** Rejects with StoreError `locked` or DirectoryError `in-use` if a process runs on the directory. */
export async function recoverMember<Opened extends OpenedState, Result>(
  source: string,
  host: RecoveryHost<Opened, Result>,
): Promise<Result> {
  const owner = ownerOfArchive(source);
  if (owner === null) return replaceMember(source, (copy) => recoverCopy(source, copy, host));
  const unlock = await lockStandby(owner);
  try {
    await finishReplacement(owner);
    if (await hasMemberData(owner)) {
      const { member } = dataDirectoryOf(owner);
      throw host.refuse(`${owner} has the data of a later member: recover that, or move ${member} away first`);
    }
    return await createMember(owner, async (copy) => {
      await copyMember(source, copy.member);
      const result = await recoverCopy(source, copy, host);
      await finishTree(copy.member, source);
      return result;
    });
  } finally {
    await unlock();
    // Root may have created files of the lock, which the machine's own user has to open.
    await finishTree(join(owner, STANDBY_LOCK), owner);
  }
}

/** Like `recoverMember`, but the copy is made in the system's temporary directory, and then discarded. */
export async function rehearseRecovery<Opened extends OpenedState, Result>(
  source: string,
  host: RecoveryHost<Opened, Result>,
): Promise<Result> {
  const scratch = await makeScratchDirectory('understudy-recover');
  try {
    const copy = dataDirectoryOf(scratch.path);
    await copyMember(ownerOfArchive(source) === null ? dataDirectoryOf(source).member : source, copy.member);
    return await recoverCopy(source, copy, host);
  } finally {
    await scratch.remove();
  }
}

async function recoverCopy<Opened extends OpenedState, Result>(
  source: string,
  copy: DataDirectory,
  host: RecoveryHost<Opened, Result>,
): Promise<Result> {
  const applied = await host.readApplied(copy);
  let log = await WalLevel.open({ directory: copy.wal }, { applied, recover: true, newClusterId: newClusterId() });
  let opened: Opened | undefined;
  const close = (): Promise<void> => Promise.resolve(opened?.state.close()).finally(promisify(log.close).bind(log));
  try {
    // The next start would finish the install, and so bring the former members back.
    if (log.pendingInstall !== null)
      throw host.refuse(`${source} was installing a snapshot: start and stop it once, and then recover it`);
    opened = await host.openState(copy, log, copyDisk);
    const { durable, members } = opened.state;
    const match = matchLogAndState(log, durable);
    if (match.kind === 'state-behind') {
      throw host.refuse(
        `the state in ${source} is damaged or outdated: ${match.damage}. Restore the directory from a copy, or recover another member`,
      );
    }
    if (await isRemovedAtEnd(log, durable)) log = await withNewMemberId(log, copy.wal, durable);
    const forced = await forceNewCluster(log, durable, host.termAfter);
    await recordRecovery(copy.member, forced, members.get(forced.memberId)?.peerUrls ?? []);
    const result = await host.finish(forced, log, opened);
    await close();
    return result;
  } catch (error) {
    await close().catch(() => undefined);
    throw error;
  }
}

/** Copies a member's folder without hard links, so that the two can differ from now on. */
function copyMember(from: string, to: string): Promise<void> {
  const filter = (path: string): boolean => !/[\\/]LOCK$/.test(path);
  return cp(from, to, { recursive: true, mode: constants.COPYFILE_FICLONE, filter });
}
