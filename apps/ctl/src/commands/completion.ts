// completion: scripts for shells. They call this tool with the hidden command `__complete` to get the possible next
// words.

import { memberArgument } from '@understudy/membership/internal';
import { LadderService } from '@understudy/protocol';
import { Command } from 'commander';
import { commandWords } from '../called-command.js';
import { withClusterDir } from '../cluster-dir/connection.js';
import { argumentKindOf } from '../completed-arguments.js';
import { addGlobalFlags, clientFor, resolveGlobalFlags } from '../global-flags.js';
import { commandAt } from '../help.js';
import { lineWriter } from '../io.js';
import { FORMATS } from '../output/formats.js';
import type { RunContext } from '../run-context.js';
import { flagsOf, subcommandsOf } from '../suggestions.js';
import { commandGroup } from './command-group.js';

const NAMES = ['understudyctl', 'ctl'] as const;

const SCRIPTS = {
  bash: `# bash completion of ctl: source <(ctl completion bash)
_understudyctl() {
  local IFS=$'\\n'
  COMPREPLY=($("\${COMP_WORDS[0]}" __complete -- "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null))
}
complete -o default -F _understudyctl ${NAMES.join(' ')}
`,
  zsh: `#compdef ${NAMES.join(' ')}
# zsh completion of ctl: source <(ctl completion zsh)
_understudyctl() {
  local -a found
  found=("\${(@f)$("\${words[1]}" __complete -- "\${(@)words[2,CURRENT]}" 2>/dev/null)}")
  compadd -a found || _files
}
compdef _understudyctl ${NAMES.join(' ')}
`,
  fish: `# fish completion of ctl: ctl completion fish | source
function __understudyctl_complete
  set -l words (commandline -opc) (commandline -ct)
  $words[1] __complete -- $words[2..-1] 2>/dev/null
end
${NAMES.map((name) => `complete -c ${name} -a '(__understudyctl_complete)'`).join('\n')}
`,
  powershell: `# PowerShell completion of ctl: ctl completion powershell | Out-String | Invoke-Expression
Register-ArgumentCompleter -Native -CommandName ${NAMES.join(',')} -ScriptBlock {
  param($word, $ast, $cursor)
  $words = @($ast.CommandElements | Select-Object -Skip 1 | ForEach-Object { $_.ToString() })
  if ($word -eq '') { $words += '' }
  & $ast.CommandElements[0].ToString() __complete '--' @words 2>$null
}
`,
} as const;

export function addCompletionCommands(program: Command, context: RunContext): void {
  const group = commandGroup(program, 'completion', 'print a completion script for a shell');
  for (const [shell, script] of Object.entries(SCRIPTS)) {
    const command = group.command(shell).description(`for ${shell}`);
    command.action(() => context.io.stdout(Buffer.from(script)));
  }
  const complete = program.command('__complete', { hidden: true }).argument('[words...]');
  complete.action(async (words: string[]) => {
    const line = lineWriter(context.io.stdout);
    const last = words.at(-1) ?? '';
    const all = await candidates(program, context, words);
    for (const candidate of [...new Set(all)].sort()) if (candidate.startsWith(last)) line(candidate);
  });
}

const FLAG_VALUES: Readonly<Record<string, readonly string[]>> = {
  '--consistency': ['l', 's'],
  '--load': ['s', 'm', 'l', 'xl'],
  '--order': ['ASCEND', 'DESCEND'],
  '--promote': ['manual', 'auto', 'join', 'size', 'failover'],
  '--sort-by': ['CREATE', 'KEY', 'MODIFY', 'VALUE', 'VERSION'],
  '--write-out': FORMATS,
};
/** A shell waits for the answer. */
const ASK_MS = 1000;

/** What may stand in the place of the last word. Flags are offered only if it begins with a dash. */
async function candidates(program: Command, context: RunContext, words: readonly string[]): Promise<readonly string[]> {
  // bash makes three words of `--flag=value`.
  const before = words.slice(0, -1).filter((word) => word !== '=');
  const { command, rest } = commandAt(program, commandWords(before));
  const options = [...command.options, ...program.options];
  const flag = options.find(({ short, long }) => before.length > 0 && [short, long].includes(before.at(-1)));
  if (flag?.required === true) return FLAG_VALUES[flag.long ?? ''] ?? [];
  if (words.at(-1)?.startsWith('-') === true) return flagsOf(command);
  const parent = command.name() === 'help' ? commandAt(program, rest).command : command;
  if (parent.commands.length > 0) return subcommandsOf(parent).map((each) => each.name());
  return namesOfCluster(command, context, before).catch(() => []);
}

/** Members or settings of the policy, if the command takes them. No password is asked for. */
async function namesOfCluster(command: Command, { io }: RunContext, before: readonly string[]): Promise<string[]> {
  const kind = argumentKindOf(command);
  if (kind === undefined) return [];
  const typed = new Command().exitOverride().configureOutput({ writeErr: () => {} });
  addGlobalFlags(typed);
  typed.parseOptions([...before]);
  const given = resolveGlobalFlags(typed, io.env);
  const flags = given.clusterDir === undefined ? given : await withClusterDir(given, given.clusterDir);
  if (flags.user !== '' && flags.password === undefined) return [];
  const client = clientFor({ ...flags, commandTimeoutMs: ASK_MS });
  try {
    if (kind === 'member') {
      const { members } = await client.cluster.memberList();
      return members.map((member) => memberArgument(member, members));
    }
    const { settings } = await client.call(LadderService.methods.policyGet, {});
    return settings.map(({ name }) => (kind === 'assignment' ? `${name}=` : name));
  } finally {
    await client.close();
  }
}
