// snapshot restore: makes the data directory of a member from a snapshot file, or from the data of an etcd.
import type { Command } from 'commander';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { type Io, lineWriter } from '../io.js';
import type { RunContext } from '../run-context.js';
import { statIfExists } from '../snapshots/stat-if-exists.js';
import { bumpRevisionOption } from './bump-revision-flag.js';
import {
  addMemberFlags,
  type MemberFlags,
  memberOptions,
  restoredLine,
  warnOfClusterOfOne,
} from './restored-member.js';

interface RestoreFlags extends MemberFlags {
  skipHashCheck?: boolean;
  bumpRevision?: number;
  markCompacted?: boolean;
  walDir?: string;
}

export function addSnapshotRestore(group: Command, { io }: RunContext): void {
  const command = group.command('restore').description('create the data directory of a member of a new cluster');
  addMemberFlags(command.argument('[words...]').usage('[options] <file>'), io)
    .option(
      '--skip-hash-check',
      'do not verify the hash of the whole file, only its records; accepts a bare etcd database',
    )
    .addOption(bumpRevisionOption())
    .option('--mark-compacted', 'accepted as in etcd; a raised revision is always marked as compacted')
    .option('--wal-dir <directory>', 'refused: log and state live in one directory')
    .addHelpText(
      'after',
      '\nRun it for every member, with the same file and --initial-cluster, and start them all with these flags.\nWithout --initial-cluster, the result is a cluster of one. A snapshot has neither the members nor the policy.\n<file> may also be a snapshot of etcd 3.4 to 3.7, or the data directory of an etcd that was stopped cleanly.\nA snapshot may be in a gzip or zip file.',
    );
  command.action(async (words: string[], flags: RestoreFlags) => {
    const [file] = words;
    if (file === undefined || words.length > 1) throw badArgs('snapshot restore requires exactly one argument');
    if (flags.walDir !== undefined) throw badArgs('--wal-dir: log and state live in one directory, see --data-dir');
    if (flags.bumpRevision === 0 && flags.markCompacted === true) {
      throw badArgs('--bump-revision 0 keeps the history, so it cannot go with --mark-compacted');
    }
    if ((await statIfExists(file)) === null) {
      throw new CtlError(ExitCode.error, `open ${file}: no such file or directory`);
    }
    await restore(io, file, flags);
    warnOfClusterOfOne(command, io, 'the file');
  });
}

async function restore(io: Io, file: string, flags: RestoreFlags): Promise<void> {
  // Loads parts of the server, which few commands need.
  const { restoreSnapshot } = await import('../server-parts.js');
  const { withRestoreSource } = await import('../snapshots/restore-source.js');
  const { printRestoredRevision } = await import('../snapshots/revision-lines.js');
  const member = memberOptions(flags);
  const checkHash = flags.skipHashCheck !== true;
  await withRestoreSource(io, file, checkHash, async (source) => {
    const options = { ...member, checkHash, bumpRevision: flags.bumpRevision };
    const restored = await restoreSnapshot(source.chunks, options);
    const print = lineWriter(io.stdout);
    print(restoredLine(restored, member.dataDir));
    for (const line of source.summary()) print(line);
    if (flags.bumpRevision !== 0) printRestoredRevision(io, restored, flags);
    for (const line of source.warnings()) lineWriter(io.stderr)(line);
  });
}
