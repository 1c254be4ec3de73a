// recover: creates a cluster of one from the data directory of one survivor. It first lists what is kept and what may
// be lost. It discards writes that the backups have only if a flag says so.
import type { Survivor } from '@understudy/data-dir';
import type { Command } from 'commander';
import { addArchiveFlags } from '../backups/archive-flags.js';
import { compareWithBackups, DISCARD_FLAG, waysOn } from '../backups/compare-survivor.js';
import { unlistedSurvivorLines } from '../cluster-dir/unlisted-survivor.js';
import { CtlError, ExitCode } from '../exit-code.js';
import { clusterDirOf, resolveGlobalFlags } from '../global-flags.js';
import { type Io, lineWriter, readLine } from '../io.js';
import { hexId } from '../output/byte-text.js';
import { salvageLines } from '../output/salvage-lines.js';
import type { RunContext } from '../run-context.js';
import { bumpRevisionOption } from './bump-revision-flag.js';

const WORD = 'recover';
const REFUSAL = `the backups may have writes that this member lacks, so nothing was changed. Restore them with "ctl backup restore", or add ${DISCARD_FLAG}; the output has the details`;

interface RecoverFlags {
  yes?: boolean;
  dryRun?: boolean;
  salvage?: boolean;
  bumpRevision?: number;
  discardBackedUpWrites?: boolean;
}

export function addRecoverCommand(program: Command, context: RunContext): void {
  addArchiveFlags(program.command('recover'))
    .description('after a permanent loss of quorum, make the directory of a survivor a cluster of one')
    .argument('<data-dir>', 'the --data-dir of a member that does not run, or a folder removed-… in it')
    .option('--yes', 'do not ask')
    .option('--dry-run', 'only list what would be kept and lost')
    .addOption(bumpRevisionOption())
    .option('--salvage', 'if the state is damaged, keep its intact records and list the lost keys')
    .option(DISCARD_FLAG, 'recover even if the backups have writes that the survivor lacks, or cannot be read')
    .action(async (dataDir: string, flags: RecoverFlags, command: Command) => {
      const line = lineWriter(context.io.stdout);
      // Imported only here: it is a whole server, which no other command needs.
      const parts = await import('../server-parts.js');
      const { printPlannedRevision } = await import('../snapshots/revision-lines.js');
      const options = { mode: flags.salvage ? 'salvage' : 'exact' } as const;
      const inspection = await reached(() => parts.inspectRecovery(dataDir, options));
      const { survivor } = inspection;
      const ownDir = parts.ownerOfArchive(dataDir) ?? dataDir;
      if (flags.dryRun === true && resolveGlobalFlags(command, context.io.env).writeOut === 'json') {
        return line(survivorJson(survivor));
      }
      for (const text of survivorLines(survivor)) line(text);
      const backups = await compareWithBackups(command, context.io, inspection);
      const raise = { bumpRevision: flags.bumpRevision, highestRevision: backups.highestRevision };
      await reached(async () => printPlannedRevision(context.io, inspection, raise));
      for (const text of backups.findings) line(`backups: ${text}`);
      if (backups.mayLoseWrites && flags.discardBackedUpWrites !== true) {
        const ways = waysOn(context, command, inspection, { dataDir: ownDir, timeline: backups.newerTimeline });
        for (const text of ways) line(text);
        if (flags.dryRun !== true) throw new CtlError(ExitCode.error, REFUSAL);
      }
      if (flags.dryRun === true) return;
      if (flags.yes !== true && !(await confirmed(context.io))) {
        throw new CtlError(ExitCode.error, 'nothing was changed');
      }
      const { clusterId, memberId, raisedRevision } = await reached(() =>
        parts.recover(dataDir, { ...options, ...raise, inspected: survivor }),
      );
      if (raisedRevision !== undefined) line(`revision: raised to ${raisedRevision}`);
      line(`done: ${ownDir} is cluster ${hexId(clusterId)} now, of member ${hexId(memberId)} alone`);
      line('start it with its flags as they were, then add new members with empty directories');
      line('standbys follow it if they know its address; any other machine needs an empty directory and --join');
      for (const text of await unlistedSurvivorLines(clusterDirOf(command, context.io.env), ownDir)) line(text);
    });
}

/** What a script needs to compare survivors. */
function survivorJson({ memberId, formerClusterId, lastTerm, lastIndex, revision, damage }: Survivor): string {
  const ids = { memberId: hexId(memberId), clusterId: hexId(formerClusterId) };
  return JSON.stringify({ ...ids, lastTerm, lastIndex, revision, damage });
}

export function survivorLines(survivor: Survivor): string[] {
  const { memberId, formerClusterId, lastIndex, lastTerm, knownCommitted, revision, removed, damage } = survivor;
  const lines = [
    `member ${hexId(memberId)} of cluster ${hexId(formerClusterId)}`,
    survivor.salvage
      ? `kept: only a part, see below; the new revision is ${revision}`
      : `kept: everything up to index ${lastIndex} of term ${lastTerm}, revision ${revision}`,
  ];
  if (knownCommitted < lastIndex) {
    lines.push(
      `kept, though this member does not know whether it was committed: index ${knownCommitted + 1} to ${lastIndex}`,
    );
  }
  lines.push(
    `to compare survivors: last term ${lastTerm}, last index ${lastIndex}; the highest term wins, then the highest index`,
    // A later leader may have replaced every entry that is not known to be committed.
    `may be lost: whatever the others acknowledged after index ${Math.min(knownCommitted, lastIndex)}`,
  );
  if (damage !== null) lines.push(`the log is damaged: ${damage}`);
  if (survivor.acknowledgedIndex > lastIndex) {
    lines.push(`lost for certain: index ${lastIndex + 1} to ${survivor.acknowledgedIndex}, which this member had`);
  }
  lines.push(`removed: ${removed.length === 0 ? 'nobody' : removed.map(hexId).join(', ')}`);
  lines.push(
    'the other members need empty data directories; with their old ones, they refuse to start once they reach this one',
  );
  return survivor.salvage ? lines.concat(salvageLines(survivor.salvage)) : lines;
}

async function confirmed(io: Io): Promise<boolean> {
  io.stdout(Buffer.from(`type "${WORD}" to continue: `));
  return (await readLine(io))?.trim() === WORD;
}

async function reached<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (cause) {
    const { code, message } = cause as { code?: string; message: string };
    throw new CtlError(code === 'io' ? ExitCode.io : ExitCode.error, message, { cause });
  }
}
