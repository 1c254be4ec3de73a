// Tells `recover` whether the backups have writes that a survivor lacks.
import type { Chain } from '@understudy/backup';
import type { Survivor } from '@understudy/data-dir';
import type { Command } from 'commander';
import { CtlError, ExitCode } from '../exit-code.js';
import type { Io } from '../io.js';
import { hexId } from '../output/byte-text.js';
import { archiveFlagsOf, withArchive } from './archive-flags.js';

type Position = Pick<Survivor, 'formerClusterId' | 'revision' | 'lastIndex' | 'knownCommitted' | 'salvage'>;

/** A store that fails does not prevent a recovery: the disaster may have hit it too. */
export async function compareWithBackups(
  command: Command,
  io: Io,
  survivor: Position,
  raisedRevision: number,
): Promise<string[]> {
  if (!(await archiveFlagsOf(command, io)).backupUrl) return [notChecked('if the cluster has any, give --backup-url')];
  let chains: readonly Chain[];
  try {
    ({ chains } = await withArchive(command, io, (archive, { listBackups }) => listBackups(archive, io.interrupted)));
  } catch (error) {
    if (io.interrupted.aborted) throw error;
    return [notChecked((error as Error).message)];
  }
  refuseShortBump(survivor, raisedRevision, chains);
  return comparisonLines(survivor, chains);
}

/** An earlier recovery from another directory may have issued the raised revisions already. Throws CtlError. */
export function refuseShortBump(
  { revision }: Pick<Position, 'revision'>,
  raisedRevision: number,
  chains: readonly Pick<Chain, 'lastRevision'>[],
): void {
  const issued = Math.max(0, ...chains.map(({ lastRevision }) => lastRevision));
  if (raisedRevision === revision || raisedRevision > issued) return;
  const enough = issued - revision + (raisedRevision - revision);
  throw new CtlError(
    ExitCode.error,
    `the backups reach revision ${issued}, so revisions from ${raisedRevision} on would be issued again. Restore them instead, or use --bump-revision ${enough}; nothing was changed`,
  );
}

/** `chains` are oldest first. A cluster may have several timelines, and each is compared. */
export function comparisonLines(survivor: Position, chains: readonly Chain[]): string[] {
  const clusterId = hexId(survivor.formerClusterId);
  const heads = [...new Map(chains.map((chain) => [chain.timeline.number, chain])).values()];
  const firstOwn = heads.findIndex(({ timeline }) => timeline.clusterId === clusterId);
  if (firstOwn === -1) return [notChecked(`that location has no restorable backup of cluster ${clusterId}`)];
  return heads.slice(firstOwn).map((head) => {
    const { timeline, lastRevision, untilMs } = head;
    const end = `timeline ${timeline.number} ends at revision ${lastRevision}, as of ${new Date(untilMs).toISOString()}`;
    const lead =
      timeline.clusterId === clusterId
        ? leadOf(head, survivor)
        : `may be newer, from the later cluster ${timeline.clusterId}`;
    if (lead === null) return `backups: not newer than this member; ${end}`;
    return `backups: ${lead}; ${end}. To keep that state, run "ctl backup restore --timeline ${timeline.number}" instead`;
  });
}

/** Null if the survivor has everything. Revisions alone do not show that: users, roles and leases change without one. */
function leadOf({ lastRevision, lastIndex }: Chain, survivor: Position): string | null {
  if (lastRevision > survivor.revision) return `NEWER than this member, which has revision ${survivor.revision}`;
  if (survivor.salvage) return 'may have keys that the salvage loses';
  const committed = Math.min(survivor.knownCommitted, survivor.lastIndex);
  if (lastIndex <= committed) return null;
  return `may be newer: they reach index ${lastIndex}, and this member's log is certain only up to ${committed}`;
}

function notChecked(reason: string): string {
  return `backups: not checked, so they may be newer than this member; ${reason}`;
}
