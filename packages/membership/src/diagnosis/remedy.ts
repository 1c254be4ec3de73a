/** Remedies with a command. The text is made from the arguments, so that people and programs get the same command. */
import type { Problem } from './problem.js';

/** `says` gets the command line in quotes. */
export function withCommand(problem: Problem, args: string[], says: (command: string) => string): Problem {
  return { ...problem, remedy: says(`"${commandLine(args)}"`), command: { args } };
}

/** A line that is safe to paste into a shell. */
export function commandLine(args: readonly string[]): string {
  const quoted = (word: string): string => (/^[\w.,:/=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);
  return ['ctl', ...args.map(quoted)].join(' ');
}

export function setSize(size: number): string[] {
  return ['policy', 'set', `activeSize=${size}`];
}
