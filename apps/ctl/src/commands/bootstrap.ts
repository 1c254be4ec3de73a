// bootstrap: asks the empty machines of a cluster folder for their first start, until the cluster runs or they refuse.
import type { Command } from 'commander';
import { attemptBootstrap } from '../bootstrap/attempt.js';
import { findingLines, type Progress } from '../bootstrap/progress.js';
import { endpointAt } from '../cluster-dir/connection.js';
import { readClusterDir } from '../cluster-dir/read-cluster-dir.js';
import { badArgs, CtlError, describeError, ExitCode } from '../exit-code.js';
import { durationFlag, prepareFlags, printerFor, proofFor, resolveGlobalFlags } from '../global-flags.js';
import { lineWriter } from '../io.js';
import { shellArgument } from '../output/join-environment.js';
import { visible } from '../output/visible-text.js';
import type { RunContext } from '../run-context.js';
import { showStatus } from './status.js';

export function addBootstrapCommand(program: Command, context: RunContext): void {
  const command = program
    .command('bootstrap')
    .description('create the cluster of --cluster-dir on its empty machines; safe to repeat');
  command
    .argument('[words...]')
    .usage('[options]')
    .option('--wait <duration>', 'how long to wait for the machines', '5m')
    .option('--start-over', 'start empty although backups or other machines show that the folder has had a cluster')
    .addHelpText(
      'after',
      '\nIt exits with 0 when the cluster runs, also if it ran before. It never deletes data.\n\nExample:\n  ctl --cluster-dir cluster bootstrap\n',
    );
  command.action(async (words: string[], { wait, startOver = false }: { wait: string; startOver?: boolean }) => {
    const { io } = context;
    if (words.length > 0) throw badArgs('bootstrap takes no arguments, as in: ctl --cluster-dir cluster bootstrap');
    const waitMs = durationFlag('wait', wait);
    const given = resolveGlobalFlags(command, io.env);
    if (given.clusterDir === undefined) throw badArgs('bootstrap needs --cluster-dir, the folder from "ctl init"');
    // A wrong output format must not be found after the bootstrap.
    printerFor(given, io);
    const folder = await readClusterDir(given.clusterDir);
    const flags = await prepareFlags({ ...given, hasEndpoints: true }, io);
    const endpoints = [...folder.machines.map(endpointAt), ...(given.hasEndpoints ? given.endpoints : [])];
    const say = (line: string): void => lineWriter(io.stderr)(visible(line));
    const outcome = await attemptBootstrap({
      endpoints,
      intent: startOver ? 'start-over' : 'new',
      waitMs,
      caKey: folder.caKey(),
      tls: proofFor(flags).tls,
      timeoutMs: flags.commandTimeoutMs,
      signal: io.interrupted,
      onWait: say,
    });
    if (outcome === null) throw new CtlError(ExitCode.interrupted, 'interrupted; the machines forget the request');
    const { progress, hasAsked } = outcome;
    if (progress.kind !== 'running') {
      for (const line of findingLines(progress.findings)) say(line);
      throw new CtlError(ExitCode.error, explainEnd(progress.kind, given.clusterDir, wait));
    }
    say(hasAsked ? 'The cluster has started.' : 'The cluster runs already. Nothing was changed.');
    await showStatus(context, command).catch((error: unknown) => say(`Warning: no status: ${describeError(error)}`));
  });
}

function explainEnd(kind: Exclude<Progress['kind'], 'running'>, folder: string, wait: string): string {
  const ctl = `ctl --cluster-dir ${shellArgument(folder)}`;
  switch (kind) {
    case 'empty':
      return `no cluster has started in ${wait}. Start all listed machines, and run this command again`;
    case 'starting':
      return `the cluster does not serve after ${wait}. The logs of its machines say why`;
    case 'sign':
      return `this folder may have had a cluster, so no new one was created. To give its data up and start empty, run: ${ctl} bootstrap --start-over`;
    case 'leaderless':
      return `this folder has a cluster that does not serve, so no new one was created. To get its data back, start its other machines, or run "ctl recover" on a member that has the data, or "ctl backup restore". To give the data up, stop all machines, move their data directories away, start them, and run: ${ctl} bootstrap --start-over`;
  }
}
