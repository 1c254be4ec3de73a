// ok-to-stop: one answer for a script that is about to stop machines, by its exit code.
import { setTimeout as delay } from 'node:timers/promises';
import { ClusterStatusResponse } from '@understudy/protocol';
import type { Command } from 'commander';
import { completeWith } from '../completed-arguments.js';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { type Io, lineWriter } from '../io.js';
import { visible } from '../output/visible-text.js';
import { type CommandScope, type RunContext, withClient } from '../run-context.js';
import { checkStop } from '../stop-check.js';
import { waitFlagMs } from '../wait-flag.js';

const POLL_MS = 500;
/** The reason has ages in it, so it would differ at every check. */
const PROGRESS_MS = 5000;

const HELP = `
It exits with code 0 only if all other voters are in sync, answer now, and are a quorum. To go on although another voter
is down, name that one too. It reserves nothing, so run one such script at a time.

Example:
  ctl ok-to-stop n2 --wait 5m && ssh n2 'systemctl stop understudy && reboot'
`;

export function addOkToStopCommand(program: Command, context: RunContext): void {
  const command = program
    .command('ok-to-stop')
    .description('whether the cluster keeps its quorum if these machines stop now; changes nothing')
    .argument('[words...]')
    .usage('[options] <name or id>...')
    .option('--wait <duration>', 'check again for so long, unless waiting cannot help')
    .addHelpText('after', HELP);
  completeWith(command, 'member');
  command.action(async (words: string[], { wait }: { wait?: string }) => {
    if (words.length === 0 || words.includes('')) throw badArgs('ok-to-stop command needs the name or id of a machine');
    const untilMs = performance.now() + (wait === undefined ? 0 : waitFlagMs(wait));
    const { io } = context;
    await withClient(context, command, (scope) => awaitStop(scope, io, words, untilMs)).catch((error: unknown) => {
      throw io.interrupted.aborted ? new CtlError(ExitCode.interrupted, 'interrupted') : error;
    });
  });
}

async function awaitStop(scope: CommandScope, io: Io, words: readonly string[], untilMs: number): Promise<void> {
  const who = words.join(', ');
  let reportedAtMs = Number.NEGATIVE_INFINITY;
  for (;;) {
    const verdict = await checkStop(scope, words);
    if (verdict.ok) {
      const lines = [`${who} may stop: ${verdict.reason}`];
      const tables = [{ titles: ['MAY STOP', 'REASON'], rows: [[who, verdict.reason]] }];
      return scope.printer.report({ type: ClusterStatusResponse, answer: verdict.status, lines, tables });
    }
    const nowMs = performance.now();
    if (!verdict.mayChange || nowMs >= untilMs) {
      throw new CtlError(ExitCode.error, `${who} may not stop: ${verdict.reason}`);
    }
    if (nowMs - reportedAtMs >= PROGRESS_MS) {
      lineWriter(io.stderr)(visible(`waiting: ${verdict.reason}`));
      reportedAtMs = nowMs;
    }
    await delay(Math.min(POLL_MS, untilMs - nowMs), undefined, { signal: io.interrupted });
  }
}
