// The directory of a `file:` URL for backups. A fault here is only a warning: a voter must start without its backups too.
import { existsSync, readdirSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { fromFlag } from '../backups/archive-flags.js';
import { shellArgument } from '../output/join-environment.js';
import type { Installer } from './installer.js';
import { attempt, isHiddenFromService, tryRun, UID, userNamed } from './system.js';

/** Undefined for S3, and without backups. @throws CtlError if the URL is invalid */
export async function backupDirectoryOf(url: string): Promise<string | undefined> {
  if (url === '') return undefined;
  const { openStore } = await import('@understudy/backup');
  fromFlag('backup-url', () => openStore(url)).close();
  return url.startsWith('file:') ? resolve(fileURLToPath(url)) : undefined;
}

export function prepareBackupDirectory(
  installer: Installer,
  directory: string,
  userName: string,
  mustBeShared: boolean,
): void {
  const { warn } = installer.output;
  if (isHiddenFromService(directory)) {
    warn(
      `backups will fail or be lost, since the service sees neither home directories nor /tmp; choose another backup-url than ${directory}`,
    );
    return;
  }
  const user = userNamed(userName);
  const asUser = (...command: string[]): boolean => user !== undefined && tryRun(command, user).failure === undefined;
  if (!asUser('test', '-w', directory)) {
    installer.step(`Make ${directory} writable for the user ${userName}`, () => {
      // On NFS with root_squash, the user may write where root may not.
      if (asUser('mkdir', '-p', '-m', '700', directory) && asUser('test', '-w', directory)) return;
      // Servers on other machines may still write these backups as their present owner.
      const isUnused =
        !existsSync(directory) || attempt(() => readdirSync(directory))?.every((name) => name === 'lost+found');
      if (isUnused) tryRun(['install', '-d', '-m', '700', '-o', userName, directory]);
      if (asUser('test', '-w', directory)) return;
      const word = shellArgument(directory);
      warn(
        `backups will fail, since the user ${userName} cannot write to ${directory}. Run "mkdir -p ${word} && chown -R ${user?.uid ?? UID} ${word}" as root, for NFS on the file server, and restart the service`,
      );
    });
  }
  if (mustBeShared && attempt(() => statSync(directory).dev) === statSync('/').dev) {
    warn(`${directory} is on this machine's root file system; all machines must see the same backups there`);
  }
}
