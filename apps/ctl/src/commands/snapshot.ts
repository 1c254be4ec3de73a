// snapshot save and status: writes the state of one member to a file, and describes the content of such a file.
import type { Command } from 'commander';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { printerFor, resolveGlobalFlags } from '../global-flags.js';
import { lineWriter } from '../io.js';
import { type RunContext, withClient } from '../run-context.js';
import { downloadSnapshot, rescueSnapshot } from '../snapshots/download-snapshot.js';
import { statIfExists } from '../snapshots/stat-if-exists.js';
import { commandGroup } from './command-group.js';
import { CONSISTENCY, type ConsistencyFlag, isSerializable } from './consistency-flag.js';
import { addSnapshotExport } from './snapshot-export.js';
import { addSnapshotRestore } from './snapshot-restore.js';

export function addSnapshotCommands(program: Command, context: RunContext): void {
  const group = commandGroup(
    program,
    'snapshot',
    'save the state of a member to a file, and inspect or restore such files',
  );
  const save = group.command('save').description('save every acknowledged write; of --endpoints, there must be one');
  save.argument('[words...]').usage('[options] <file>');
  save
    .option(...CONSISTENCY)
    .addHelpText('after', '\n--consistency=s needs no quorum. It rescues what the member has, which may lack writes.');
  save.action(async (words: string[], own: ConsistencyFlag) => {
    const [file] = words;
    if (file === undefined || words.length > 1) throw badArgs('snapshot save expects one argument');
    const download = isSerializable(own) ? rescueSnapshot : downloadSnapshot;
    await withClient(context, save, async (scope) => {
      const { flags } = scope;
      // Any machine of a cluster folder's list will do.
      if (flags.endpoints.length > 1 && (flags.hasEndpoints || flags.clusterDir === undefined)) {
        throw badArgs(`snapshot must be requested to one selected node, not multiple [${flags.endpoints.join(' ')}]`);
      }
      // Loads a state machine, which few commands need.
      const { saveSnapshot } = await import('../snapshots/save-snapshot.js');
      const target = await saveSnapshot(download(context, scope), file);
      // If the snapshot itself goes to standard output, messages go to standard error.
      lineWriter(target === 'file' ? context.io.stdout : context.io.stderr)(`Snapshot saved at ${file}`);
    });
  });
  addSnapshotRestore(group, context);
  addSnapshotExport(group, context);
  const status = group.command('status').description('check a snapshot file, and print its revision, keys and size');
  status.argument('[words...]').usage('[options] <file>');
  status.action(async (words: string[]) => {
    const [file] = words;
    if (file === undefined || words.length > 1) throw badArgs('snapshot status requires exactly one argument');
    const printer = printerFor(resolveGlobalFlags(status, context.io.env), context.io);
    const found = await statIfExists(file);
    if (found === null) throw new CtlError(ExitCode.error, `stat ${file}: no such file or directory`);
    if (found.isDirectory()) throw new CtlError(ExitCode.error, `open ${file}: is a directory`);
    // Loads a state machine, which few commands need.
    const { checkSnapshot } = await import('../snapshots/check-snapshot.js');
    const { hash, revision, keys, bytes } = await checkSnapshot(context.io, file);
    printer.snapshotStatus({
      hash: Number.parseInt(hash.slice(0, 8), 16),
      revision,
      totalKey: keys,
      totalSize: bytes,
    });
  });
}
