/**
 * Renders messages for a program that passed options: `--data-dir` becomes `dataDir`. This only affects the display.
 * `code` and `option` are never derived from the text.
 */
import { ConfigError } from '@understudy/data-dir';
import { optionNameOf } from './flags/flag.js';
import { flagOf } from './flags/flag-names.js';

/** Quoted text, which is the user's own or a command to run; or a flag that is a word of its own. */
const QUOTE_OR_FLAG = /"(?:[^"\\]|\\.)*"|(?<![^\s(])--([a-z]+(?:-[a-z]+)*)/g;

export function namingOptions(text: string): string {
  return text.replace(QUOTE_OR_FLAG, (found, name: string | undefined) => optionFor(name) ?? found);
}

function optionFor(name: string | undefined): string | undefined {
  const flag = name === undefined ? undefined : flagOf(name);
  return flag === undefined || flag.flagOnly ? undefined : optionNameOf(flag);
}

/** Changes the error in place, so that it keeps its class and its cause. */
export function withOptionNames(error: unknown): unknown {
  if (!(error instanceof Error)) return error;
  if (error instanceof ConfigError) {
    const { option, detail } = error;
    Object.assign(error, { option: optionFor(option) ?? option, detail: detail && namingOptions(detail) });
  }
  const { message, stack } = error;
  const renamed = namingOptions(message);
  if (renamed === message) return error;
  return Object.assign(error, { message: renamed, stack: stack?.replace(message, () => renamed) });
}
