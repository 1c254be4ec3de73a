// service install: runs this machine's server under systemd, from a copy of the cluster folder. It checks everything
// before it changes anything. It never touches data, and never restarts a server.
import { resolve } from 'node:path';
import type { Command } from 'commander';
import { readClusterDir } from '../cluster-dir/read-cluster-dir.js';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { clusterDirOf, resolveGlobalFlags } from '../global-flags.js';
import { lineWriter } from '../io.js';
import { visible } from '../output/visible-text.js';
import type { RunContext } from '../run-context.js';
import { backupDirectoryOf, prepareBackupDirectory } from '../service/backup-directory.js';
import { environmentOf } from '../service/environment-file.js';
import { folderFiles } from '../service/folder-files.js';
import { recordVersions, refuseStaleCopy } from '../service/folder-history.js';
import { Installer } from '../service/installer.js';
import { dataDirOf, obstacles } from '../service/obstacles.js';
import { serverRefusal } from '../service/server-check.js';
import { userCommand, userNamed } from '../service/system.js';
import { readService, startService } from '../service/systemd.js';
import { installUnit } from '../service/unit-files.js';
import { commandGroup } from './command-group.js';

interface InstallFlags {
  zone?: string;
  start: boolean;
  dryRun?: boolean;
  revert?: boolean;
  skipCheck?: boolean;
}

export function addServiceCommands(program: Command, { io }: RunContext): void {
  const command = commandGroup(program, 'service', 'run the server under systemd')
    .command('install')
    .description('install --cluster-dir and the systemd unit on this machine, and start the server')
    .option('--zone <name>', "this machine's rack or data center (default: as it is installed)")
    .option('--no-start', 'neither start the service, nor enable it at boot')
    .option('--revert', 'let settings and files return to an earlier version')
    .option('--skip-check', "install without the server's check, although the service may then fail to start")
    .option('--dry-run', 'only print the steps')
    .addHelpText('after', '\nExample:\n  sudo ctl --cluster-dir cluster service install --zone a\n');
  command.action(async ({ zone, start, dryRun = false, revert, skipCheck }: InstallFlags) => {
    const source = clusterDirOf(command, io.env);
    if (source === undefined) throw badArgs('service install needs --cluster-dir; sudo does not pass on variables');
    if (!/^\S{0,100}$/.test(zone ?? '')) throw badArgs('--zone must have no space, and at most 100 characters');
    const isJson = resolveGlobalFlags(command, io.env).writeOut === 'json';
    const say = (text: string): void => lineWriter(isJson ? io.stderr : io.stdout)(visible(text));
    const warn = (text: string): void => lineWriter(io.stderr)(`Warning: ${visible(text)}`);
    if (process.getuid?.() !== 0) {
      if (!dryRun) throw new CtlError(ExitCode.error, 'service install needs root; use sudo, or add --dry-run');
      warn('only root can read what is installed, so these checks and steps are those of a first installation');
    }

    const folder = await readClusterDir(source);
    const files = await folderFiles(source, folder);
    const names = [...files.keys()];
    if (!revert) await refuseStaleCopy(source, names);
    const service = readService();
    const environment = environmentOf(service, zone);
    const backups = await backupDirectoryOf(environment.variables['UNDERSTUDY_BACKUP_URL'] || folder.backupUrl);
    const refusal =
      obstacles(service, environment.variables, folder).next().value ??
      (skipCheck ? undefined : serverRefusal(service, { folder, files, variables: environment.variables }, warn));
    if (refusal !== undefined && !dryRun) throw new CtlError(ExitCode.error, refusal);
    const dataDir = dataDirOf(environment.variables);
    if (folder.dataDir !== '' && resolve(folder.dataDir) !== dataDir) {
      warn(`the service ignores data-dir in ${folder.file}, and uses ${dataDir}; to change that, see deploy/README.md`);
    }

    const { userName } = service;
    const installer = new Installer({ say, warn }, dryRun);
    if (userNamed(userName) === undefined) installer.run(userCommand());
    await installer.copyFolder(files, userName);
    await recordVersions(installer, source, names);
    if (backups !== undefined) prepareBackupDirectory(installer, backups, userName, folder.machines.length > 1);
    await installUnit(installer, service, environment.text, backups);
    if (start) await startService(installer, service);
    if (isJson) lineWriter(io.stdout)(JSON.stringify({ steps: installer.steps }));
    if (dryRun) say('This was a dry run. Nothing was changed.');
    if (refusal !== undefined) throw new CtlError(ExitCode.error, refusal);
  });
}
