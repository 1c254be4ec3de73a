// backup restore: makes the data directory of a member of a new cluster from the backups, at any revision or time.
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { BackupError, Restore, RestoreOptions } from '@understudy/backup';
import { type Command, Option } from 'commander';
import { addArchiveFlags, withArchive } from '../backups/archive-flags.js';
import { lateVoterWarning } from '../backups/late-voter.js';
import { parseTime, timeText } from '../backups/time-argument.js';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { type Io, lineWriter } from '../io.js';
import { atLeast } from '../number-argument.js';
import { visible } from '../output/visible-text.js';
import type { RunContext } from '../run-context.js';
import { progressOf } from '../snapshots/progress.js';
import { counted } from '../snapshots/summary.js';
import { retyped } from '../typed-command.js';
import { bumpRevisionOption } from './bump-revision-flag.js';
import {
  addMemberFlags,
  type MemberFlags,
  memberOptions,
  restoredLine,
  warnOfClusterOfOne,
} from './restored-member.js';

interface RestoreFlags extends MemberFlags {
  toRevision?: number;
  toTime?: number;
  timeline?: number;
  bumpRevision?: number;
  access?: 'newest' | 'earlier';
}

export function addBackupRestore(group: Command, context: RunContext): void {
  const { io } = context;
  const command = group.command('restore').description('create the data directory of a member of a new cluster');
  addArchiveFlags(command.argument('[words...]').usage('[options]'))
    .option('--to-revision <revision>', 'the state right after this revision was made', atLeast(1, 'to-revision'))
    .option('--to-time <time>', 'the last state at or before this time, as 2031-05-17T14:30:00Z', parseTime)
    .option(
      '--timeline <number>',
      'a timeline from "backup list" (default: the newest that has the state; required if several ran at the same time)',
      atLeast(1, 'timeline'),
    )
    .addOption(
      new Option(
        '--access <which>',
        'the users, passwords and roles of the newest backup, or the earlier ones even if they were revoked since (default: the earlier ones, unless any was revoked)',
      ).choices(['newest', 'earlier']),
    )
    .addOption(bumpRevisionOption());
  addMemberFlags(command, io).addHelpText(
    'after',
    '\nWithout --to-revision or --to-time, it restores the newest state: keys, leases, users, roles and the policy.\nRun it for every voter with the same flags, or for one, and let the others --join. It does not change the backups.',
  );
  command.action(async (words: string[], flags: RestoreFlags) => {
    if (words.length > 0) throw badArgs('backup restore accepts no arguments; the backups are named by --backup-url');
    if (flags.toRevision !== undefined && flags.toTime !== undefined) {
      throw badArgs('give --to-revision or --to-time, not both');
    }
    await restore(command, context, flags);
    warnOfClusterOfOne(command, io, 'the backup');
  });
}

function restore(command: Command, context: RunContext, flags: RestoreFlags): Promise<void> {
  const { io } = context;
  return withArchive(command, io, async (archive, { listBackups, openRestore }) => {
    const { checkRestore, restoreSnapshot } = await import('../server-parts.js');
    const { printRestoredRevision } = await import('../snapshots/revision-lines.js');
    const member = { ...memberOptions(flags), checkHash: true };
    await checkRestore(member);
    const state = await openRestore(archive, restoreOptions(io, flags, member.dataDir)).catch((error: BackupError) => {
      throw withWayOn(context, error, flags);
    });
    try {
      const mustAgree = flags.timeline === undefined && member.initialCluster?.includes(',');
      const chains = mustAgree ? (await listBackups(archive, io.interrupted)).chains : [];
      const notes = [...warnings(state, flags), ...lateVoterWarning(chains, state, Date.now())];
      const raise = { bumpRevision: flags.bumpRevision, highestRevision: state.highestRevision };
      const inherited = { policy: state.policy, restoredFrom: state.timeline.ownerId };
      const sourceClusterId = state.timeline.clusterId;
      const restored = await restoreSnapshot(withProgress(io, state), {
        ...member,
        ...raise,
        inherited,
        sourceClusterId,
      });
      for (const line of [restoredLine(restored, member.dataDir), ...summary(state, flags)])
        lineWriter(io.stdout)(line);
      printRestoredRevision(io, restored, raise);
      for (const line of notes) lineWriter(io.stderr)(`Warning: ${line}`);
    } finally {
      await state.close();
    }
  });
}

/** If the operator has to decide, it prints the choices. They are lines of their own, since an error is shortened. */
function withWayOn(context: RunContext, error: BackupError, { access }: RestoreFlags): Error {
  if (error.reason === 'branches') return badArgs(`${error.message}; choose one with --timeline`);
  if (error.reason !== 'revoked-access' && error.reason !== 'unknown-access') return error;
  const line = lineWriter(context.io.stderr);
  const hasNewest = error.reason === 'revoked-access';
  line(visible(error.message));
  if (hasNewest) line(`for the newest users, passwords and roles, run: ${retyped(context, '--access=newest')}`);
  line(`for the earlier users, passwords and roles, run: ${retyped(context, '--access=earlier')}`);
  const choice = access === undefined ? 'choose the users with --access' : 'only --access=earlier can be restored';
  return new CtlError(ExitCode.error, `nothing was written; ${choice}`, { cause: error });
}

function restoreOptions(io: Io, flags: RestoreFlags, dataDir: string): RestoreOptions {
  // On the volume that is to take the data: the system's temporary folder may be small, or in memory.
  let temporaryFolder = resolve(dataDir);
  while (!existsSync(temporaryFolder)) temporaryFolder = dirname(temporaryFolder);
  const { toRevision: revision, toTime: timeMs, timeline, bumpRevision, access } = flags;
  const onProgress = progressOf(io, 'Downloading');
  const transfer = { temporaryFolder, onProgress, signal: io.interrupted };
  return { revision, timeMs, timeline, bumpRevision, defersRaise: true, access, ...transfer };
}

async function* withProgress(io: Io, state: Restore): AsyncGenerator<Uint8Array> {
  const progress = progressOf(io, 'Restoring');
  let bytes = 0;
  for await (const chunk of state.snapshot()) {
    bytes += chunk.length;
    progress(bytes);
    yield chunk;
  }
}

function summary(state: Restore, { access }: RestoreFlags): string[] {
  const { timeline, revision, timeMs, leases, users, policy, authEnabled } = state;
  const rest = `${counted(leases, 'lease')}, ${counted(users, 'user')} and ${policy === null ? 'no' : 'the'} policy`;
  return [
    `It is the state of revision ${revision} of timeline ${timeline.number}, as of ${timeText(timeMs)}, with ${rest}`,
    ...(access === undefined
      ? []
      : [
          `It has the ${access} users, passwords and roles, and authentication is ${authEnabled ? 'enabled' : 'disabled'}`,
        ]),
  ];
}

function warnings({ warnings: found, unknown, timeMs }: Restore, { toTime = 0 }: RestoreFlags): string[] {
  const isEarlier = toTime > timeMs && !unknown?.includes('time');
  return [...found, ...(isEarlier ? [`the backups have no change between ${timeText(timeMs)} and --to-time`] : [])];
}
