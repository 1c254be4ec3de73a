// The flags of the commands that read backups from their store, without a cluster.

import type { Archive } from '@understudy/backup';
import type { Command } from 'commander';
import { readClusterDir } from '../cluster-dir/read-cluster-dir.js';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { clusterDirOf } from '../global-flags.js';
import type { Io } from '../io.js';

type BackupPackage = typeof import('@understudy/backup');

export function addArchiveFlags(command: Command): Command {
  return command
    .option(
      '--backup-url <url>',
      'file:///DIRECTORY or s3://BUCKET/PREFIX, as for the server; or UNDERSTUDYCTL_BACKUP_URL',
    )
    .option('--backup-key-file <file>', 'the keys of encrypted backups; or UNDERSTUDYCTL_BACKUP_KEY_FILE');
}

export async function archiveFlagsOf(
  command: Command,
  io: Io,
): Promise<Record<'backupUrl' | 'backupKeyFile', string | undefined>> {
  const path = clusterDirOf(command, io.env);
  const folder = path === undefined ? undefined : await readClusterDir(path);
  const { backupUrl, backupKeyFile } = command.opts<{ backupUrl?: string; backupKeyFile?: string }>();
  return {
    backupUrl: backupUrl ?? (variable(io, 'BACKUP_URL') || folder?.backupUrl),
    backupKeyFile: backupKeyFile ?? (variable(io, 'BACKUP_KEY_FILE') || folder?.backupKeyFile),
  };
}

/** The server's own variables count too, so that the commands work as they are in its container. */
function variable({ env }: Io, name: string): string | undefined {
  return env[`UNDERSTUDYCTL_${name}`] || env[`UNDERSTUDY_${name}`];
}

/** Runs a command's body with the backups that its flags name. */
export async function withArchive<T>(
  command: Command,
  io: Io,
  body: (archive: Archive, backups: BackupPackage) => Promise<T>,
): Promise<T> {
  const { backupUrl, backupKeyFile } = await archiveFlagsOf(command, io);
  if (!backupUrl) throw badArgs(`backup ${command.name()} needs --backup-url, as the servers have it`);
  // Loads a state machine, which few commands need.
  const backups = await import('@understudy/backup');
  const store = fromFlag('backup-url', () => backups.openStore(backupUrl));
  const keys = backupKeyFile ? fromFlag('backup-key-file', () => backups.readKeyFile(backupKeyFile)) : [];
  try {
    return await body({ store, keys }, backups);
  } catch (error) {
    throw io.interrupted.aborted ? new CtlError(ExitCode.interrupted, 'interrupted; nothing was written') : error;
  } finally {
    store.close();
  }
}

export function fromFlag<T>(flag: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw badArgs(`--${flag}: ${(error as Error).message}`);
  }
}
