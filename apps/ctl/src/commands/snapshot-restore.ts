// snapshot restore: makes the data directory of a member from a snapshot file, or from the data of an etcd.
import type { Command } from 'commander';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { type Io, lineWriter } from '../io.js';
import { integerFlag } from '../number-argument.js';
import type { RunContext } from '../run-context.js';
import { statIfExists } from '../snapshots/stat-if-exists.js';
import {
  addMemberFlags,
  type MemberFlags,
  memberOptions,
  restoredLine,
  warnOfClusterOfOne,
} from './restored-member.js';

interface RestoreFlags extends MemberFlags {
  skipHashCheck?: boolean;
  bumpRevision: number;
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
    .option(
      '--bump-revision <count>',
      'raise the revision by this, beyond what was written since the snapshot',
      integerFlag('bump-revision'),
      0,
    )
    .option(
      '--mark-compacted',
      'with --bump-revision, and only then: watches and reads of earlier revisions get the error for compacted ones',
    )
    .option('--wal-dir <directory>', 'refused: log and state live in one directory')
    .addHelpText(
      'after',
      '\nRun it for every member, with the same file and --initial-cluster, and start them all with these flags.\nWithout --initial-cluster, the result is a cluster of one. A snapshot has neither the members nor the policy.\n<file> may also be a snapshot of etcd 3.4 to 3.7, or the data directory of an etcd that was stopped cleanly.\nA snapshot may be in a gzip or zip file.',
    );
  command.action(async (words: string[], flags: RestoreFlags) => {
    const [file] = words;
    if (file === undefined || words.length > 1) throw badArgs('snapshot restore requires exactly one argument');
    if (flags.walDir !== undefined) throw badArgs('--wal-dir: log and state live in one directory, see --data-dir');
    const { bumpRevision, markCompacted = false } = flags;
    if (bumpRevision < 0) throw badArgs(`--bump-revision: the revision cannot go up by ${bumpRevision}`);
    if (bumpRevision > 0 !== markCompacted) {
      throw badArgs('--bump-revision (more than 0) and --mark-compacted go together: one needs the other');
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
  const member = memberOptions(flags);
  const checkHash = flags.skipHashCheck !== true;
  await withRestoreSource(io, file, checkHash, async (source) => {
    const options = { ...member, checkHash, bumpRevision: flags.bumpRevision };
    const restored = await restoreSnapshot(source.chunks, options);
    const print = lineWriter(io.stdout);
    print(restoredLine(restored, member.dataDir));
    for (const line of source.summary()) print(line);
    for (const line of source.warnings()) lineWriter(io.stderr)(line);
  });
}
