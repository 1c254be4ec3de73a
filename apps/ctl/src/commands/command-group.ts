// A command that only has subcommands: without one it prints its help, with an unknown one it fails.
import type { Command } from 'commander';
import { unknownCommand } from '../suggestions.js';

export function commandGroup(program: Command, name: string, description: string): Command {
  const group = program.command(name).description(description);
  group
    .argument('[words...]')
    .usage('<command>')
    .action(([word]: string[]) => {
      if (word !== undefined) throw unknownCommand(group, word);
      group.outputHelp();
    });
  return group;
}
