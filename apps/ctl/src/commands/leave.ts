// The command `leave`: a member hands over leadership and vote, and its process ends.
import type { Client } from '@understudy/client';
import { CancelLeaveResponse, LeaveResponse } from '@understudy/protocol';
import type { Command } from 'commander';
import { completeWith } from '../completed-arguments.js';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { type Io, lineWriter } from '../io.js';
import { memberIdOf } from '../member-argument.js';
import { hexId } from '../output/byte-text.js';
import { type CommandScope, type RunContext, withClient } from '../run-context.js';
import { retireStandby } from '../standby-argument.js';
import { waitFlagMs } from '../wait-flag.js';

const CONFIRM_MS = 1000;

export function addLeaveCommand(program: Command, context: RunContext): void {
  const command = program.command('leave').description('have a member hand over its vote and stop; it may return');
  command
    .argument('[words...]')
    .usage('[options] <name or id>')
    .option('--wait <duration>', 'the member stays if it has not left after this time', '1m')
    .option('--cancel', 'withdraw the request, so that the member stays')
    .addHelpText(
      'after',
      '\nIt waits for a successor for half of that time. Unlike "drain", it also leaves without one, and its address is not barred.\nIt refuses a voter that the quorum needs, if nobody can take its place. An interrupt withdraws the request.',
    );
  completeWith(command, 'member');
  command.action(async ([word, ...more]: string[], { wait, cancel }: { wait: string; cancel?: boolean }) => {
    if (!word || more.length > 0) throw badArgs('leave command needs 1 argument: the name or id of a member');
    const waitMs = waitFlagMs(wait);
    const run = async (scope: CommandScope): Promise<void> => {
      const id = await memberIdOf(scope.client, word, retireStandby(word));
      await (cancel ? cancelLeave(scope, id) : leave(scope, context.io, id, waitMs, wait));
    };
    // After an interrupt, the client still has to withdraw the request.
    await withClient(context, command, run, { keepOpen: !cancel });
  });
}

async function leave(
  { client, printer }: CommandScope,
  io: Io,
  id: number,
  waitMs: number,
  wait: string,
): Promise<void> {
  const say = lineWriter(io.stderr);
  const options = { waitMs, signal: io.interrupted, onWait: (reason: string) => say(`waiting: ${reason}`) };
  const answer = await client.ladder.leave(id, options).catch(async (error: unknown) => {
    if (!io.interrupted.aborted) throw error;
    throw new CtlError(ExitCode.interrupted, `interrupted; ${await outcomeOfInterrupt(client, id, wait)}`);
  });
  if (answer.stays) throw new CtlError(ExitCode.error, `member ${hexId(id)} stays: ${answer.waitsFor}`);
  if (!answer.left)
    throw new CtlError(ExitCode.error, `member ${hexId(id)} has not left in ${wait}: ${answer.waitsFor}`);
  printer.report({ type: LeaveResponse, answer, lines: [`Member ${hexId(id)} has left`], tables: [] });
}

/** An aborted call does not tell whether it has withdrawn its request, so the leader is asked once more. */
async function outcomeOfInterrupt(client: Client, id: number, wait: string): Promise<string> {
  const answer = await client.ladder.cancelLeave(id, { timeoutMs: CONFIRM_MS }).catch(() => undefined);
  if (answer === undefined) return `the member may still leave until ${wait} are over`;
  return answer.left ? 'the member had left already' : 'the request is withdrawn, and the member stays';
}

async function cancelLeave({ client, printer }: CommandScope, id: number): Promise<void> {
  const answer = await client.ladder.cancelLeave(id);
  if (answer.left) throw new CtlError(ExitCode.error, `member ${hexId(id)} has left already`);
  printer.report({ type: CancelLeaveResponse, answer, lines: [`Member ${hexId(id)} stays`], tables: [] });
}
