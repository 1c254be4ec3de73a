// backup status, now and reset ask the cluster; backup list and verify read the store, and need no cluster.
import type { Chain } from '@understudy/backup';
import { BackupNowResponse, BackupResetResponse, BackupService, BackupStatusResponse } from '@understudy/protocol';
import type { Command } from 'commander';
import { addArchiveFlags, withArchive } from '../backups/archive-flags.js';
import { timeText } from '../backups/time-argument.js';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { lineWriter } from '../io.js';
import { backupLines } from '../output/backup-status.js';
import { humanBytes } from '../output/human-bytes.js';
import { textTable } from '../output/text-table.js';
import { visible } from '../output/visible-text.js';
import { type RunContext, withClient } from '../run-context.js';
import { progressOf } from '../snapshots/progress.js';
import { counted } from '../snapshots/summary.js';
import { addBackupRestore } from './backup-restore.js';
import { commandGroup } from './command-group.js';
import { wantsJson } from './wants-json.js';

const { methods } = BackupService;
/** Unless --command-timeout is given: a full backup of a large store takes minutes. */
const NOW_TIMEOUT_MS = 3_600_000;

export function addBackupCommands(program: Command, context: RunContext): void {
  const group = commandGroup(program, 'backup', 'the continuous backups of servers with --backup-url');
  const add = (name: string, description: string, run: (command: Command, context: RunContext) => Promise<void>) => {
    const command = group.command(name).description(description).argument('[words...]').usage('[options]');
    return command.action(async (words: string[]) => {
      if (words.length > 0) throw badArgs(`backup ${name} accepts no arguments`);
      await run(command, context);
    });
  };
  add('status', 'the age of the last good backup, and the member that writes backups', status);
  add('now', 'make a full backup, and wait until it is uploaded and read back', now).option(
    '--changes-only',
    'upload only the changes since the last backup',
  );
  add(
    'reset',
    'forget backups that are lost or turned off, or continue after those of a replaced cluster; deletes nothing',
    reset,
  );
  addArchiveFlags(add('list', 'the revisions and times that can be restored', list));
  addArchiveFlags(add('verify', 'read every backup as a restore would, and look for gaps', verify));
  addBackupRestore(group, context);
}

function status(command: Command, context: RunContext): Promise<void> {
  return withClient(context, command, async ({ client, printer }) => {
    const answer = await client.call(methods.status, {});
    const lines = answer.status?.enabled
      ? backupLines(answer.status)
      : ['No backups are made: no member has --backup-url.'];
    const tables = [{ titles: ['BACKUPS'], rows: lines.map((line) => [line]) }];
    printer.report({ type: BackupStatusResponse, answer, lines, tables });
  });
}

function now(command: Command, context: RunContext): Promise<void> {
  return withClient(context, command, async ({ client, printer, flags }) => {
    const { changesOnly = false, commandTimeout } = command.optsWithGlobals();
    // This fails within the usual time if there is no cluster to wait for.
    await client.call(methods.status, {});
    const timeoutMs = commandTimeout === undefined ? NOW_TIMEOUT_MS : flags.commandTimeoutMs;
    const answer = await client.call(methods.now, { changesOnly }, { timeoutMs });
    const what = changesOnly ? 'the changes' : `a full backup of ${humanBytes(answer.bytes)}`;
    const line = `${answer.status?.memberName} has uploaded ${what}, up to revision ${answer.revision}, to ${answer.status?.url}`;
    printer.report({
      type: BackupNowResponse,
      answer,
      lines: [line],
      tables: [{ titles: ['BACKUP'], rows: [[line]] }],
    });
  });
}

function reset(command: Command, context: RunContext): Promise<void> {
  return withClient(context, command, async ({ client, printer }) => {
    const answer = await client.call(methods.reset, {});
    const line =
      answer.url === ''
        ? 'The cluster remembers no backups.'
        : `The cluster's record of ${visible(answer.url)} is reset. Members with --backup-url continue their timeline there, or start the next one.`;
    printer.report({
      type: BackupResetResponse,
      answer,
      lines: [line],
      tables: [{ titles: ['BACKUP'], rows: [[line]] }],
    });
  });
}

function list(command: Command, { io }: RunContext): Promise<void> {
  const isJson = wantsJson(command, io);
  return withArchive(command, io, async (archive, { listBackups }) => {
    const { chains, cutOff, warnings = [] } = await listBackups(archive, io.interrupted);
    const print = lineWriter(io.stdout);
    if (isJson) print(JSON.stringify({ chains: chains.map(chainJson), cutOff: cutOff.map(({ name }) => name) }));
    else if (chains.length === 0) print(visible(`${archive.store.url} has no backup`));
    else for (const line of textTable(CHAIN_TITLES, chains.map(chainRow), io.columns)) print(line);
    for (const warning of warnings) lineWriter(io.stderr)(`Warning: ${warning}`);
    if (cutOff[0] === undefined) return;
    const text = `${counted(cutOff.length, 'backup')} cannot be restored, since one before ${cutOff[0].name} is missing`;
    lineWriter(io.stderr)(`Warning: ${text}`);
  });
}

const CHAIN_TITLES = ['TIMELINE', 'CLUSTER', 'REVISIONS', 'FULL BACKUP', 'UNTIL', 'CHANGES', 'SIZE'];

function chainRow({ timeline, firstRevision, lastRevision, full, untilMs, changes, bytes }: Chain): string[] {
  const span = [`${firstRevision} to ${lastRevision}`, timeText(full.timeMs), timeText(untilMs)];
  return [String(timeline.number), timeline.clusterId, ...span, String(changes), humanBytes(bytes)];
}

function chainJson({ timeline, full, untilMs, ...rest }: Chain): object {
  const times = { fullTime: timeText(full.timeMs), until: timeText(untilMs) };
  return { timeline: timeline.number, clusterId: timeline.clusterId, fullRevision: full.revision, ...times, ...rest };
}

function verify(command: Command, { io }: RunContext): Promise<void> {
  const isJson = wantsJson(command, io);
  return withArchive(command, io, async (archive, { verifyBackups }) => {
    const verified = await verifyBackups(archive, { onProgress: progressOf(io, 'Verifying'), signal: io.interrupted });
    const { backups, bytes, newest, faults, warnings = [] } = verified;
    const state =
      newest && `revision ${newest.revision} of timeline ${newest.timeline}, as of ${timeText(newest.timeMs)}`;
    const lines = [
      ...faults,
      `Good: ${counted(backups, 'backup')} of ${humanBytes(bytes)}`,
      ...(state === null ? [] : [`The newest state that can be restored is ${state}`]),
    ];
    for (const line of isJson ? [JSON.stringify(verified)] : lines) lineWriter(io.stdout)(line);
    for (const warning of warnings) lineWriter(io.stderr)(`Warning: ${warning}`);
    if (faults.length > 0)
      throw new CtlError(ExitCode.error, `${archive.store.url} has ${counted(faults.length, 'fault')}`);
    if (newest === null) throw new CtlError(ExitCode.error, `${archive.store.url} has no backup`);
  });
}
