// snapshot export: converts a snapshot file for etcd.
import { dirname } from 'node:path';
import type { Command } from 'commander';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { askNewPassword } from '../password.js';
import type { RunContext } from '../run-context.js';
import { statIfExists } from '../snapshots/stat-if-exists.js';

export function addSnapshotExport(group: Command, { io }: RunContext): void {
  const command = group.command('export').description('convert a snapshot file to one that etcd 3.4 to 3.7 restores');
  command
    .argument('[words...]')
    .usage('[options] <file> <etcd-file>')
    .option('--new-root-password', 'ask for the password that the user root gets in etcd, or read it from stdin')
    .addHelpText(
      'after',
      '\nMake <file> with "snapshot save", and restore <etcd-file> with "etcdutl snapshot restore".\netcd cannot verify a password that was set here: each such user is named, and needs a new one.',
    );
  command.action(async (words: string[], flags: { newRootPassword?: boolean }) => {
    const [from, to] = words;
    if (from === undefined || to === undefined || words.length > 2) {
      throw badArgs('snapshot export requires two arguments: a file of "snapshot save", and the file to write');
    }
    await checkFiles(from, to);
    const rootPassword = flags.newRootPassword === true ? await askNewPassword(io, 'root', true) : undefined;
    // Loads a state machine, which few commands need.
    const { exportToEtcd } = await import('../snapshots/export-etcd.js');
    await exportToEtcd(io, { from, to, rootPassword });
  });
}

/** The export replaces `to`, so that must be absent, or a regular file other than the source. */
async function checkFiles(from: string, to: string): Promise<void> {
  const [source, target, folder] = await Promise.all([from, to, dirname(to)].map(statIfExists));
  const refuse = (text: string): CtlError => new CtlError(ExitCode.error, text);
  if (!source) throw refuse(`open ${from}: no such file or directory`);
  if (source.isDirectory()) throw refuse(`open ${from}: is a directory; make a file with "snapshot save"`);
  if (folder?.isDirectory() !== true) throw refuse(`open ${to}: no such directory`);
  if (!target) return;
  if (!target.isFile()) throw refuse(`open ${to}: is not a regular file`);
  if (target.dev === source.dev && target.ino === source.ino) throw badArgs(`${to} is the snapshot itself`);
}
