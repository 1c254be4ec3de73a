// The command line: all commands with their flags, and one run of it from arguments to exit code.

import { Command, CommanderError } from 'commander';
import { commandWords } from './called-command.js';
import { addAlarmCommands } from './commands/alarm.js';
import { addAuthCommands } from './commands/auth.js';
import { addBackupCommands } from './commands/backup.js';
import { addBootstrapCommand } from './commands/bootstrap.js';
import { addCheckCommands } from './commands/check.js';
import { addCompletionCommands } from './commands/completion.js';
import { addDefragCommand } from './commands/defrag.js';
import { addDowngradeCommands } from './commands/downgrade.js';
import { addEndpointCommands } from './commands/endpoint.js';
import { addEventsCommand } from './commands/events.js';
import { addCertificateCommand, addInitCommand } from './commands/init.js';
import { addKvCommands } from './commands/kv.js';
import { addLadderCommands } from './commands/ladder.js';
import { addLeaseCommands } from './commands/lease.js';
import { addLeaveCommand } from './commands/leave.js';
import { addLockCommands } from './commands/lock.js';
import { addMirrorCommand } from './commands/make-mirror.js';
import { addMemberCommands } from './commands/member.js';
import { addMigrateCommands } from './commands/migrate.js';
import { addMoveLeaderCommand } from './commands/move-leader.js';
import { addOkToStopCommand } from './commands/ok-to-stop.js';
import { addPreviews } from './commands/previews.js';
import { addRecoverCommand } from './commands/recover.js';
import { addRoleCommands } from './commands/role.js';
import { addScrubCommand } from './commands/scrub.js';
import { addServiceCommands } from './commands/service.js';
import { addSnapshotCommands } from './commands/snapshot.js';
import { addStatusCommand } from './commands/status.js';
import { addTxnCommand } from './commands/txn.js';
import { addUndeleteCommand } from './commands/undelete.js';
import { addUserCommands } from './commands/user.js';
import { addVersionCommand } from './commands/version.js';
import { addWalCommands } from './commands/wal.js';
import { addWatchCommand } from './commands/watch.js';
import { badArgs, CtlError, describeError, ExitCode, exitCodeOf } from './exit-code.js';
import { addGlobalFlags } from './global-flags.js';
import { goStyleArguments } from './go-style-arguments.js';
import { addHelpCommand, type CommandPath, commandAt, configureHelp } from './help.js';
import { type Io, lineWriter } from './io.js';
import { checkPaths } from './path-argument.js';
import type { RunContext } from './run-context.js';
import { unknownCommand, unknownFlag } from './suggestions.js';
import { versionText } from './version.js';

const NAME = 'ctl';

/** If the name of the `called` command is given, others may be left out. */
export function buildProgram(context: RunContext, called?: string): Command {
  const { io } = context;
  const program = new Command(NAME).description('the command line of Understudy, modelled on etcdctl');
  configureHelp(program, io.columns);
  program.version(versionText(), '--version', 'print the version of this tool and of its API');
  program.exitOverride().showHelpAfterError(false);
  program.configureOutput({
    writeOut: (text) => io.stdout(Buffer.from(text)),
    // Errors are printed once, at the end of the run.
    writeErr: () => {},
  });
  addGlobalFlags(program);
  addKvCommands(program, context);
  // Scripts call these in loops, and defining the others takes a twentieth of such a run.
  if (!program.commands.some((command) => command.name() === called)) addOtherCommands(program, context);
  program.hook('preAction', (_, command) => checkPaths(command));
  program
    .argument('[words...]')
    .usage('<command> [options]')
    .action((words: string[]) => {
      if (words[0] !== undefined) throw unknownCommand(program, words[0]);
      program.outputHelp();
    });
  return program;
}

function addOtherCommands(program: Command, context: RunContext): void {
  addUndeleteCommand(program, context);
  addTxnCommand(program, context);
  addWatchCommand(program, context);
  addLeaseCommands(program, context);
  addInitCommand(program, context);
  addServiceCommands(program, context);
  addBootstrapCommand(program, context);
  addStatusCommand(program, context);
  addEventsCommand(program, context);
  addMemberCommands(program, context);
  addEndpointCommands(program, context);
  addMoveLeaderCommand(program, context);
  addAuthCommands(program, context);
  addUserCommands(program, context);
  addRoleCommands(program, context);
  addCertificateCommand(program, context);
  addAlarmCommands(program, context);
  addDefragCommand(program, context);
  addScrubCommand(program, context);
  addDowngradeCommands(program, context);
  addSnapshotCommands(program, context);
  addBackupCommands(program, context);
  addLockCommands(program, context);
  addMirrorCommand(program, context);
  addMigrateCommands(program, context);
  addCheckCommands(program, context);
  addCompletionCommands(program, context);
  addLadderCommands(program, context);
  addLeaveCommand(program, context);
  addOkToStopCommand(program, context);
  addWalCommands(program, context);
  addRecoverCommand(program, context);
  addVersionCommand(program, context);
  addPreviews(program, context);
  addHelpCommand(program);
}

/**
 * Runs one command line.
 * @param args without the names of node and of the script
 * @returns the exit code
 */
export async function run(args: readonly string[], io: Io): Promise<number> {
  const { words, execWords } = goStyleArguments(args);
  const context: RunContext = { io, words, execWords, exitCode: ExitCode.ok };
  const path = commandWords(words);
  const program = buildProgram(context, path[0]);
  const called = commandAt(program, path);
  try {
    // Node has replaced bytes that are not UTF-8, so wrong bytes would be written.
    const damaged = args.find((word) => word.includes('\ufffd'));
    if (damaged !== undefined) throw badArgs(`${JSON.stringify(damaged)} is not UTF-8; put takes any bytes from stdin`);
    refuseUnknownCommand(called);
    await program.parseAsync(words, { from: 'user' });
    return context.exitCode;
  } catch (error) {
    if (error instanceof CommanderError) return commanderFailed(error, called.command, io);
    const prefix = error instanceof CtlError && error.cause === 'program' ? '' : 'Error: ';
    lineWriter(io.stderr)(`${prefix}${describeError(error)}`);
    return exitCodeOf(error);
  }
}

// Before the parse, which would blame the flags of a mistyped command.
function refuseUnknownCommand({ command, rest: [word] }: CommandPath): void {
  if (word === undefined || command.commands.length === 0) return;
  throw unknownCommand(command, word);
}

// Help and similar output end the parse with exit code 0; otherwise the command line is invalid.
function commanderFailed(error: CommanderError, command: Command, io: Io): number {
  if (error.exitCode === 0) return ExitCode.ok;
  const flag = /^error: unknown option '([^']*)'/.exec(error.message)?.[1];
  const text = flag === undefined ? error.message.replace(/^error: /, '') : unknownFlag(command, flag);
  lineWriter(io.stderr)(`Error: ${describeError(text)}`);
  return ExitCode.error;
}
