import {
  DrainResponse,
  LadderService,
  PauseResponse,
  PolicyGetResponse,
  ResumeResponse,
  StandbyApproveResponse,
  StandbyRemoveResponse,
} from '@understudy/protocol';
import type { Command } from 'commander';
import { completeWith } from '../completed-arguments.js';
import { badArgs } from '../exit-code.js';
import { memberIdOf, memberWord } from '../member-argument.js';
import { integerFlag } from '../number-argument.js';
import { hexId } from '../output/byte-text.js';
import { policyReport, standbyReport, statusReport } from '../output/ladder-reports.js';
import type { Report } from '../output/report.js';
import { type CommandScope, type RunContext, withClient } from '../run-context.js';
import { settingArgument } from '../setting-argument.js';
import { commandGroup } from './command-group.js';
import { addPlanCommand } from './plan.js';

const { methods } = LadderService;

export function addLadderCommands(program: Command, context: RunContext): void {
  addClusterStatus(program, context);
  addPlanCommand(program, context);
  addDrain(program, context);
  addPause(program, context);
  addPolicy(program, context);
  addStandbyList(program, context);
}

/** Sends a request, and prints the answer. */
function reporting<T extends object>(
  context: RunContext,
  command: Command,
  ask: (scope: CommandScope) => Promise<Report<T>>,
): Promise<void> {
  return withClient(context, command, async (scope) => scope.printer.report(await ask(scope)));
}

function noArguments(words: readonly string[], name: string): void {
  if (words.length > 0) throw badArgs(`${name} command accepts no arguments`);
}

function addClusterStatus(program: Command, context: RunContext): void {
  const group = commandGroup(program, 'cluster', 'the status of the cluster, for scripts');
  const command = group
    .command('status')
    .description('the leader\'s view and its last hundred actions, as lines for scripts; people use "status"');
  command.argument('[words...]').usage('[options]');
  command.action(async (words: string[]) => {
    noArguments(words, 'cluster status');
    await reporting(context, command, async ({ client }) => statusReport(await client.call(methods.clusterStatus, {})));
  });
}

function addDrain(program: Command, context: RunContext): void {
  const command = program
    .command('drain')
    .description('have a member replaced and removed as soon as that costs no failure tolerance');
  command.argument('[words...]').usage('[options] <name or id>').option('--cancel', 'cancel the drain');
  completeWith(command, 'member');
  command.action(async (words: string[], { cancel = false }: { cancel?: boolean }) => {
    const word = memberWord(words);
    await reporting(context, command, async ({ client }) => {
      const id = await memberIdOf(client, word);
      const answer = await client.call(methods.drain, { id, cancel });
      const lines = [`Member ${hexId(id)} ${cancel ? 'stays' : 'is drained'}`];
      return { type: DrainResponse, answer, lines, tables: [] };
    });
  });
}

function addPause(program: Command, context: RunContext): void {
  const pause = program.command('pause').description('pause automatic membership changes');
  const resume = program.command('resume').description('resume automatic membership changes');
  for (const command of [pause, resume]) command.argument('[words...]').usage('[options]');
  pause.action(async (words: string[]) => {
    noArguments(words, 'pause');
    await reporting(context, pause, async ({ client }) => {
      const answer = await client.call(methods.pause, {});
      const lines = [answer.changed ? 'automation paused' : 'automation was paused already'];
      return { type: PauseResponse, answer, lines, tables: [] };
    });
  });
  resume.action(async (words: string[]) => {
    noArguments(words, 'resume');
    await reporting(context, resume, async ({ client }) => {
      const answer = await client.call(methods.resume, {});
      const lines = [answer.changed ? 'automation resumed' : 'automation was not paused'];
      return { type: ResumeResponse, answer, lines, tables: [] };
    });
  });
}

function addPolicy(program: Command, context: RunContext): void {
  const group = commandGroup(program, 'policy', 'the policy of the automation');
  const get = group.command('get').description('print all settings, or those that are named');
  get.argument('[words...]').usage('[options] [name...]');
  completeWith(get, 'setting');
  get.action(async (names: string[]) => {
    await reporting(context, get, async ({ client }) => {
      const answer = await client.call(methods.policyGet, {});
      const unknown = names.find((name) => !answer.settings.some((setting) => setting.name === name));
      if (unknown !== undefined) {
        const known = answer.settings.map((setting) => setting.name).join(', ');
        throw badArgs(`there is no policy setting ${JSON.stringify(unknown)}; there are ${known}`);
      }
      return policyReport(answer, names);
    });
  });
  const set = group.command('set').description('change settings, all of them or none');
  set
    .argument('[words...]')
    .usage('[options] <name=value>...')
    .option('--if-version <number>', 'only if the policy has this version', integerFlag('if-version'), 0)
    .addHelpText('after', '\nThe value "default" resets a setting. Durations are written 500ms, 15s, 1m30s.');
  completeWith(set, 'assignment');
  set.action(async (words: string[], { ifVersion }: { ifVersion: number }) => {
    if (words.length === 0) throw badArgs('policy set command needs at least 1 argument');
    const settings = words.map(settingArgument);
    const reset = settings.filter(({ value }) => value === 'default').map(({ name }) => name);
    const fields = settings.filter(({ value }) => value !== 'default');
    await reporting(context, set, async ({ client }) => {
      const {
        header,
        version,
        settings: all,
      } = await client.call(methods.policySet, {
        fields,
        reset,
        version: ifVersion,
      });
      const names = settings.map(({ name }) => name);
      return policyReport(PolicyGetResponse.create({ header, version, settings: all }), names);
    });
  });
}

function addStandbyList(program: Command, context: RunContext): void {
  const group = commandGroup(program, 'standby', 'list, approve and remove standbys');
  const command = group.command('list').description('list all registered standbys');
  command.argument('[words...]').usage('[options]');
  command.action(async (words: string[]) => {
    noArguments(words, 'standby list');
    await reporting(context, command, async ({ client }) => standbyReport(await client.call(methods.standbyList, {})));
  });
  addStandbyApprove(group, context);
  addStandbyRemove(group, context);
}

/** `standby approve`: root lets the leader activate a standby that has proved nothing. */
function addStandbyApprove(group: Command, context: RunContext): void {
  const command = group.command('approve').description('let a standby become a member while authentication is enabled');
  command
    .argument('[words...]')
    .usage('[options] <name|registration|peer URL>')
    .addHelpText(
      'after',
      '\nA member gets all keys. Any machine may report any name: check the URLs in "standby list".',
    );
  command.action(async ([standby, ...more]: string[]) => {
    if (standby === undefined || more.length > 0) {
      throw badArgs('standby approve command needs 1 argument: the name, registration or peer URL of a standby');
    }
    await withClient(context, command, async ({ client, printer }) => {
      const answer = await client.ladder.standbyApprove(standby);
      const who = `Standby ${answer.standby?.registration} at ${JSON.stringify(answer.standby?.peerUrls.join(','))}`;
      const lines = [`${who} ${answer.changed ? 'is approved' : 'was trusted already'}`];
      printer.report({ type: StandbyApproveResponse, answer, lines, tables: [] });
    });
  });
}

function addStandbyRemove(group: Command, context: RunContext): void {
  const command = group.command('remove').description('forget standbys that are gone for good');
  command
    .argument('[words...]')
    .usage('[options] <name|registration|peer URL>...')
    .addHelpText('after', '\nStop the standby first. If its machine starts again, it registers again.');
  command.action(async (words: string[]) => {
    if (words.length === 0)
      throw badArgs('standby remove command needs the name, registration or peer URL of a standby');
    await withClient(context, command, async ({ client, printer }) => {
      for (const word of new Set(words)) {
        const answer = await client.ladder.standbyRemove(word);
        const lines = [`Standby ${answer.standby?.name} (${answer.standby?.registration}) is removed`];
        printer.report({ type: StandbyRemoveResponse, answer, lines, tables: [] });
      }
    });
  });
}
