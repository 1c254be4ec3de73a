// downgrade: whether the cluster could go back to the release before this one, as etcd's servers can. Ours say why not.
import { DowngradeAction, DowngradeResponse, MaintenanceService } from '@understudy/protocol';
import type { Command } from 'commander';
import { badArgs } from '../exit-code.js';
import { type RunContext, withClient } from '../run-context.js';
import { commandGroup } from './command-group.js';

const ACTIONS = [
  { name: 'validate', action: DowngradeAction.VALIDATE, description: 'always refused, since no etcd reads the data' },
  { name: 'enable', action: DowngradeAction.ENABLE, description: 'always refused, for the same reason' },
  { name: 'cancel', action: DowngradeAction.CANCEL, description: 'does nothing, since no downgrade ever begins' },
] as const;

export function addDowngradeCommands(program: Command, context: RunContext): void {
  const group = commandGroup(
    program,
    'downgrade',
    'for compatibility with etcdctl; Understudy needs no command to downgrade',
  );
  for (const { name, action, description } of ACTIONS) {
    const command = group.command(name).description(description);
    const hasTarget = action !== DowngradeAction.CANCEL;
    command.argument('[words...]').usage(hasTarget ? '[options] <target-version>' : '[options]');
    command.action(async (words: string[]) => {
      const [version = ''] = words;
      if (hasTarget && version === '') throw badArgs('TARGET_VERSION not provided');
      if (words.length > (hasTarget ? 1 : 0)) throw badArgs('too many arguments');
      await withClient(context, command, async ({ client, printer }) => {
        const answer = await client.call(MaintenanceService.methods.downgrade, { action, version });
        const lines = [`Downgrade ${name} success, cluster version ${answer.version}`];
        printer.plain({ type: DowngradeResponse, answer, lines, fields: undefined });
      });
    });
  }
}
