// The command `standby approve`: root lets the leader activate a standby that has proved nothing.
import { StandbyApproveResponse } from '@understudy/protocol';
import type { Command } from 'commander';
import { badArgs } from '../exit-code.js';
import { type RunContext, withClient } from '../run-context.js';

export function addStandbyApprove(group: Command, context: RunContext): void {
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
