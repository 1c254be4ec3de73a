// The help: commands by topic and before the explanations of flags, and `help` with any path of commands. Scripts read
// the flags of a group of commands above the heading `Commands:`, and the commands in the indented lines below it.
// A terminal gets the flags only once, with their explanations.
import { type Command, Help } from 'commander';
import { PAGE_COLUMNS } from './output/columns.js';
import { unknownCommand } from './suggestions.js';

/** Subheadings of the commands, in the order in which they are shown. */
const TOPICS: Readonly<Record<string, readonly string[]>> = {
  ' Keys:': ['put', 'get', 'del', 'undelete', 'txn', 'watch', 'lease', 'lock', 'elect', 'compaction'],
  ' Cluster:': [
    'init',
    'bootstrap',
    'status',
    'member',
    'standby',
    'endpoint',
    'move-leader',
    'drain',
    'leave',
    'ok-to-stop',
    'cluster',
  ],
  ' Automation:': ['policy', 'plan', 'events', 'pause', 'resume'],
  ' Users:': ['auth', 'user', 'role', 'certificate'],
  ' Maintenance:': [
    'backup',
    'snapshot',
    'recover',
    'wal',
    'alarm',
    'defrag',
    'scrub',
    'downgrade',
    'make-mirror',
    'migrate',
    'check',
  ],
};
const OTHER_TOPIC = ' Other:';
const COMMANDS = 'Commands:';
const GLOBAL_FLAGS = 'Global Options:';

/** To be called before commands are added, since they copy the settings. */
export function configureHelp(program: Command, columns: number | undefined): void {
  program.helpCommand(false).optionsGroup(GLOBAL_FLAGS);
  program.configureHelp({
    showGlobalOptions: true,
    helpWidth: Math.min(columns ?? PAGE_COLUMNS, PAGE_COLUMNS),
    subcommandTerm: (command) => command.name(),
    formatHelp: (command, helper) => formatHelp(command, helper, columns === undefined),
  });
}

function formatHelp(command: Command, helper: Help, isPiped: boolean): string {
  const order = [COMMANDS, ...Object.keys(TOPICS), OTHER_TOPIC, 'Options:', GLOBAL_FLAGS];
  const rank = (section: string): number => order.findIndex((heading) => section.startsWith(heading));
  const sections = Help.prototype.formatHelp.call(helper, command, helper).trimEnd().split('\n\n');
  sections.sort((a, b) => rank(a) - rank(b));
  if (command.commands.length > 0) {
    const at = sections.findIndex((section) => rank(section) >= 0);
    const flags = [...helper.visibleOptions(command), ...helper.visibleGlobalOptions(command)].map(({ long }) => long);
    const names = helper.boxWrap(`Flags, explained below: ${flags.join(' ')}`, helper.helpWidth ?? PAGE_COLUMNS);
    const first = sections[at] as string;
    sections.splice(at, 1, ...(isPiped ? [names] : []), first.startsWith(COMMANDS) ? first : `${COMMANDS}\n${first}`);
  }
  return `${sections.join('\n\n')}\n`;
}

/** To be called when all other commands are there. */
export function addHelpCommand(program: Command): void {
  const help = program.command('help').description('print the help of a command, as in: help member add');
  help.argument('[words...]').usage('[command...]');
  help.action((words: string[]) => {
    const { command, rest } = commandAt(program, words);
    if (rest[0] !== undefined && command.commands.length > 0) throw unknownCommand(command, rest[0]);
    command.outputHelp();
  });
  for (const command of program.commands) {
    command.helpGroup(Object.keys(TOPICS).find((topic) => TOPICS[topic]?.includes(command.name())) ?? OTHER_TOPIC);
  }
}

export interface CommandPath {
  readonly command: Command;
  /** The words after it. */
  readonly rest: readonly string[];
}

/** The command that the first words name. */
export function commandAt(parent: Command, words: readonly string[]): CommandPath {
  const [word = '', ...rest] = words;
  const child = parent.commands.find((each) => each.name() === word || each.aliases().includes(word));
  return child === undefined ? { command: parent, rest: words } : commandAt(child, rest);
}
