// The command `leave`: a member hands over leadership and vote, and its process ends.
import { ClientError } from '@understudy/client';
import { parseLongDuration } from '@understudy/membership';
import { LeaveResponse } from '@understudy/protocol';
import type { Command } from 'commander';
import { completeWith } from '../completed-arguments.js';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { lineWriter } from '../io.js';
import { memberIdOf } from '../member-argument.js';
import { hexId } from '../output/byte-text.js';
import { type RunContext, withClient } from '../run-context.js';
import { retireStandby } from '../standby-argument.js';

const MAX_WAIT_MS = 86_400_000;

export function addLeaveCommand(program: Command, context: RunContext): void {
  const command = program.command('leave').description('have a member hand over its vote and stop; it may return');
  command
    .argument('[words...]')
    .usage('[options] <name or id>')
    .option('--wait <duration>', 'the member stays if it has not left after this time', '1m')
    .addHelpText(
      'after',
      '\nIt waits for a successor for half of that time. Unlike "drain", it also leaves without one, and its address is not barred.',
    );
  completeWith(command, 'member');
  command.action(async ([word, ...more]: string[], { wait }: { wait: string }) => {
    if (!word || more.length > 0) throw badArgs('leave command needs 1 argument: the name or id of a member');
    const timeoutMs = leaveWaitMs(wait);
    await withClient(context, command, async ({ client, printer }) => {
      const id = await memberIdOf(client, word, retireStandby(word));
      const say = lineWriter(context.io.stderr);
      const onWait = (reason: string): void => say(`waiting: ${reason}`);
      const answer = await client.ladder.leave(id, { waitMs: timeoutMs, onWait }).catch((error: unknown) => {
        if (!(error instanceof ClientError) || !context.io.interrupted.aborted) throw error;
        throw new CtlError(ExitCode.interrupted, `interrupted; the member may still leave until ${wait} are over`);
      });
      if (!answer.left)
        throw new CtlError(ExitCode.error, `member ${hexId(id)} has not left in ${wait}: ${answer.waitsFor}`);
      printer.report({ type: LeaveResponse, answer, lines: [`Member ${hexId(id)} has left`], tables: [] });
    });
  });
}

export function leaveWaitMs(wait: string): number {
  const waitMs = Math.ceil(parseLongDuration(wait) ?? 0);
  if (waitMs >= 1 && waitMs <= MAX_WAIT_MS) return waitMs;
  throw badArgs(`--wait: ${JSON.stringify(wait)} is not a duration from 1ms to 24h; write 30s or 5m`);
}
