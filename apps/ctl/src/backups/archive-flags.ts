// The flags of the commands that read backups from their store, without a cluster.
import type { Archive } from '@understudy/backup';
import type { Command } from 'commander';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import type { Io } from '../io.js';

type BackupPackage = typeof import('@understudy/backup');

export function addArchiveFlags(command: Command): Command {
  return command
    .option(
      '--backup-url <url>',
      'file:///DIRECTORY or s3://BUCKET/PREFIX, as for the server; or UNDERSTUDY_BACKUP_URL',
    )
    .option('--backup-key-file <file>', 'the keys of encrypted backups; or UNDERSTUDY_BACKUP_KEY_FILE');
}

/** Runs a command's body with the backups that its flags name. */
export async function withArchive(
  command: Command,
  io: Io,
  body: (archive: Archive, backups: BackupPackage) => Promise<void>,
): Promise<void> {
  // The server's own variables count too, so that the commands work as they are in its container.
  const variable = (name: string): string | undefined =>
    io.env[`UNDERSTUDYCTL_${name}`] || io.env[`UNDERSTUDY_${name}`];
  const { backupUrl = variable('BACKUP_URL'), backupKeyFile = variable('BACKUP_KEY_FILE') } = command.opts<{
    backupUrl?: string;
    backupKeyFile?: string;
  }>();
  if (!backupUrl) throw badArgs(`backup ${command.name()} needs --backup-url, as the servers have it`);
  // Loads a state machine, which few commands need.
  const backups = await import('@understudy/backup');
  const store = fromFlag('backup-url', () => backups.openStore(backupUrl));
  const keys = backupKeyFile ? fromFlag('backup-key-file', () => backups.readKeyFile(backupKeyFile)) : [];
  try {
    await body({ store, keys }, backups);
  } catch (error) {
    throw io.interrupted.aborted ? new CtlError(ExitCode.interrupted, 'interrupted; nothing was written') : error;
  } finally {
    store.close();
  }
}

function fromFlag<T>(flag: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw badArgs(`--${flag}: ${(error as Error).message}`);
  }
}
