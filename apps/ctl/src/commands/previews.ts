// --dry-run for every command that changes members: the leader plays the command forward, and nothing is changed.
// Without the flag, the same scenario gives the outcome that the command prints.
import { ClientError, type WhatIf } from '@understudy/client';
import { type Command, CommanderError } from 'commander';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { commandAt } from '../help.js';
import { lineWriter } from '../io.js';
import { urlList } from '../member-urls.js';
import type { Question } from '../outcome.js';
import { timelineReport, warningLines } from '../output/timeline-report.js';
import { visible } from '../output/visible-text.js';
import { type RunContext, withClient } from '../run-context.js';
import { policyWords } from '../setting-argument.js';
import { successorNamed } from '../standby-argument.js';
import { waitFlagMs } from '../wait-flag.js';
import { type AddFlags, roleWord } from './member.js';

interface Flags extends AddFlags {
  cancel?: boolean;
  wait?: string;
}

type Scenario = (words: readonly string[], flags: Flags) => WhatIf;

/** A command with the name of one machine, and perhaps more words. */
const on =
  (type: string, mostWords = 1): Scenario =>
  ([machine = '', ...more], { peerUrls, zone }) => {
    if (machine === '') throw badArgs('give the name or id of a machine');
    if (more.length >= mostWords) throw badArgs('too many arguments');
    return { command: { type, machine, peerUrls: urlList('peer-urls', peerUrls), zone } };
  };

const plain =
  (type: string): Scenario =>
  (words) => {
    if (words.length > 0) throw badArgs(`${type} command accepts no arguments`);
    return { command: { type } };
  };

function replacement(words: readonly string[], flags: Flags): Question {
  const { command } = on('replace', 2)(words, flags);
  const [, name] = words;
  return async (client) => {
    const standby = name !== undefined && flags.peerUrls === undefined ? await successorNamed(client, name) : undefined;
    return {
      command: {
        ...command,
        type: 'replace',
        name: standby?.name ?? name,
        ...(standby && { peerUrls: standby.peerUrls }),
      },
    };
  };
}

const SCENARIOS: Readonly<Record<string, (words: readonly string[], flags: Flags) => Question>> = {
  'member add': (words, flags) => {
    const { command } = on('add')(words, flags);
    return { command: { ...command, type: 'add', role: roleWord(flags), promote: flags.promote } };
  },
  'member promote': on('promote'),
  'member demote': on('demote'),
  'member replace': replacement,
  'member remove': on('remove'),
  'member update': on('update'),
  'move-leader': on('move-leader'),
  drain: (words, flags) => on(flags.cancel === true ? 'cancel-drain' : 'drain')(words, flags),
  leave: (words, flags) => {
    if (flags.cancel === true) throw badArgs('leave --cancel has no preview: the member stays as it is');
    const { command } = on('leave')(words, flags);
    return { command: { ...command, type: 'leave', waitMs: waitFlagMs(flags.wait ?? '') } };
  },
  'standby approve': on('approve'),
  'standby remove': on('remove-standby'),
  pause: plain('pause'),
  resume: plain('resume'),
  'policy set': (words) => {
    if (words.length === 0) throw badArgs('policy set command needs at least 1 argument');
    return { policy: policyWords(words) };
  },
};

function mayChangeVoters(path: string, words: readonly string[], flags: Flags): boolean {
  if (path === 'leave') return flags.cancel !== true;
  if (path === 'policy set') return words.some((word) => word.startsWith('activeSize='));
  return !['member update', 'move-leader', 'standby approve', 'standby remove', 'pause'].includes(path);
}

/** To be called when the commands exist. */
export function addPreviews(program: Command, context: RunContext): void {
  for (const [path, scenario] of Object.entries(SCENARIOS)) {
    const { command } = commandAt(program, path.split(' '));
    command.option('--dry-run', 'only show what would happen, step by step').hook('preAction', async () => {
      const { dryRun = false, ...flags } = command.opts<Flags & { dryRun?: boolean }>();
      if (!dryRun) {
        if (mayChangeVoters(path, command.args, flags)) context.forecast = () => scenario(command.args, flags);
        return;
      }
      await printWhatIf(context, command, scenario(command.args, flags));
      // Ends the run as --help does, before the command's own action.
      throw new CommanderError(ExitCode.ok, 'dry-run', '');
    });
  }
}

/** @throws CtlError if the command of the scenario would be refused */
export function printWhatIf(context: RunContext, command: Command, question: Question): Promise<void> {
  return withClient(context, command, async ({ client, printer }) => {
    const scenario = typeof question === 'function' ? await question(client) : question;
    const answer = await client.ladder.whatIf(scenario).catch((error: unknown) => {
      if (!(error instanceof ClientError) || error.code !== 'UNIMPLEMENTED') throw error;
      const server = client.serverKind === 'etcd' ? 'is an etcd' : 'runs an earlier release';
      throw new CtlError(ExitCode.badFeature, `${error.endpoint} ${server}, which has no previews`);
    });
    if (answer.refusal !== '') throw new CtlError(ExitCode.error, `the command would be refused: ${answer.refusal}`);
    printer.report(timelineReport(answer, context.io.columns));
    if (command.opts()['dryRun']) for (const line of warningLines(answer)) lineWriter(context.io.stderr)(visible(line));
  });
}
