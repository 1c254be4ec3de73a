// Which command a command line calls, before it is parsed.
import { Command } from 'commander';
import { addGlobalFlags } from './global-flags.js';

/** The first word that is neither a global flag nor the value of one; undefined if there is none before `--`. */
export function calledCommand(args: readonly string[]): string | undefined {
  return commandWords(args)[0];
}

/** All such words, up to the first other flag, which may have a value. */
export function commandWords(args: readonly string[]): string[] {
  const withGlobalFlags = new Command();
  addGlobalFlags(withGlobalFlags);
  const words: string[] = [];
  for (let at = 0; at < args.length && args[at] !== '--'; at += 1) {
    const word = args[at] as string;
    const flag = withGlobalFlags.options.find(({ short, long }) => short === word || long === word.split('=')[0]);
    if (!word.startsWith('-')) words.push(word);
    // With `--flag=value`, the value is in the same word.
    else if (flag?.required === true && !word.includes('=')) at += 1;
    else if (flag === undefined && !/^-[wd]./.test(word)) break;
  }
  return words;
}
