// Compares the survivor of `recover` with the backups, and words the refusals that follow from them.
import type { SurvivorComparison } from '@understudy/backup/internal';
import type { Inspection } from '@understudy/data-dir/internal';
import type { Command } from 'commander';
import { clusterDirOf } from '../global-flags.js';
import type { Io } from '../io.js';
import { shellArgument } from '../output/join-environment.js';
import type { RunContext } from '../run-context.js';
import { commandLine, retyped } from '../typed-command.js';
import { archiveFlagsOf, withArchive } from './archive-flags.js';

export const DISCARD_FLAG = '--discard-backed-up-writes';

export async function compareWithBackups(
  command: Command,
  io: Io,
  { position }: Inspection,
): Promise<SurvivorComparison> {
  const { compareSurvivor, knownBackups, notCompared } = await import('@understudy/backup/internal');
  if (!(await archiveFlagsOf(command, io)).backupUrl) {
    const known = knownBackups(position);
    if (known === null) return notCompared('if the cluster has any, give --backup-url', false);
    const endpoint = known.endpoint === undefined ? '' : `?endpoint=${known.endpoint}`;
    return notCompared(`the cluster has backups, so add --backup-url ${shellArgument(known.url + endpoint)}`);
  }
  try {
    return await withArchive(command, io, (archive) => compareSurvivor(archive, position, io.interrupted));
  } catch (error) {
    if (io.interrupted.aborted) throw error;
    // The disaster may have hit the key file too, and that must not prevent every recovery.
    return notCompared((error as Error).message);
  }
}

/** The lines with the commands that go on if the backups may have writes that the survivor in `dataDir` lacks. */
export function waysOn(
  { io, words }: RunContext,
  command: Command,
  { member }: Inspection,
  { dataDir, timeline }: { readonly dataDir: string; readonly timeline: number | undefined },
): string[] {
  const forced = retyped({ words: words.filter((word) => word !== '--dry-run') }, DISCARD_FLAG);
  const discard = `to recover this member without what the backups have, run: ${forced}`;
  if (timeline === undefined) return [discard];
  const { backupUrl, backupKeyFile } = command.opts<{ backupUrl?: string; backupKeyFile?: string }>();
  const folder = clusterDirOf(command, io.env);
  // A folder supplies the name and the URL of the new member.
  const own = folder === undefined ? member : undefined;
  const flags = {
    'cluster-dir': folder,
    'backup-url': backupUrl,
    'backup-key-file': backupKeyFile,
    timeline,
    'data-dir': dataDir,
    name: own?.name,
    'initial-advertise-peer-urls': own?.peerUrls.join(),
    'initial-cluster': own?.peerUrls.map((url) => `${own.name}=${url}`).join(),
  };
  const given = Object.entries(flags).flatMap(([flag, value]) => (value ? `--${flag}=${value}` : []));
  const restore = commandLine(['backup', 'restore', ...given]);
  return [`to restore the backups instead, move the content of ${dataDir} away, and run: ${restore}`, discard];
}
