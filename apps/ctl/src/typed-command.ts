// The command line of this run as a person would type it, for a refusal that prints how to go on. It has no secret.
import { shellArgument } from './output/join-environment.js';
import type { RunContext } from './run-context.js';

const SECRET_FLAGS: ReadonlySet<string | undefined> = new Set(['--password', '--auth-jwt-token']);

/** This run's command with these flags added. Its user is left without a password, which `ctl` then asks for. */
export function retyped({ words }: Pick<RunContext, 'words'>, ...flags: string[]): string {
  const end = words.includes('--') ? words.indexOf('--') : words.length;
  const kept = words.slice(0, end).flatMap((word, at) => {
    if (SECRET_FLAGS.has(word.split('=')[0]) || SECRET_FLAGS.has(words[at - 1])) return [];
    return word.startsWith('--user=') || words[at - 1] === '--user' ? word.replace(/:.*/s, '') : word;
  });
  return commandLine([...kept, ...flags, ...words.slice(end)]);
}

export function commandLine(words: readonly string[]): string {
  return ['ctl', ...words.map((word) => word.replace(/^(--[\w-]+=)?(.*)$/s, quoteValue))].join(' ');
}

function quoteValue(_word: string, flag: string | undefined, value: string): string {
  return `${flag ?? ''}${shellArgument(value)}`;
}
