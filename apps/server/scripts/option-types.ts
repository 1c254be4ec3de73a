/** The source of the types that follow from the flag table. */
import { type Flag, optionNameOf } from '../src/config/flags/flag.js';
import { DIRECT_FLAGS, FLAGS } from '../src/config/flags/flag-names.js';
import { namingOptions } from '../src/config/option-names.js';

const HEADER = '// Generated from flags/ by `npm run generate`. Do not edit.';
/** The end of a help text, if the default depends on other flags. */
export const WRITTEN_DEFAULT = / \(default: (.*)\)$/;

export function optionsSource(): string {
  return `${HEADER}
import type { PolicySettings } from '@understudy/membership';

/** The flags of the command, in camel case. The name of a time ends with its unit. */
export interface ServerOptions {
${FLAGS.flatMap((flag) => (flag.flagOnly ? [] : field(flag))).join('')}}
`;
}

export function settingsSource(): string {
  const setting = (flag: Flag): string =>
    `  readonly ${optionNameOf(flag)}${flag.default === undefined ? '?' : ''}: ${typeOf(flag)};\n`;
  const defaulted = FLAGS.filter((flag) => flag.default !== undefined);
  return `${HEADER}

/** The options that are copied to \`Config\` unchanged. \`ServerOptions\` documents them. */
export interface FlagSettings {
${DIRECT_FLAGS.map(setting).join('')}}

/** The options that have a fixed default. */
export type DefaultedOption =
${defaulted.map((flag) => `  | '${optionNameOf(flag)}'`).join('\n')};
`;
}

function field(flag: Flag): string {
  const [meaning = '', written = JSON.stringify(flag.default)] = flag.help.split(WRITTEN_DEFAULT);
  const sentences = [
    namingOptions(
      meaning.replace(/; (also --|the flag also).*/, '').replace(/^(?!etcd|stderr)./, (letter) => letter.toUpperCase()),
    ),
    ...(flag.range === undefined ? [] : [`From ${flag.range.join(' to ')}`]),
    ...(written === undefined ? [] : [`Default: ${namingOptions(written)}`]),
  ];
  const lines = `${sentences.join('. ')}.`.match(/\S.{0,110}(?= |$)/g) ?? [];
  const comment = lines.length === 1 ? `/** ${lines[0]} */` : `/**\n   * ${lines.join('\n   * ')}\n   */`;
  return `  ${comment}\n  readonly ${optionNameOf(flag)}?: ${typeOf(flag)};\n`;
}

function typeOf({ kind, choices }: Flag): string {
  if (choices !== undefined) return choices.map((choice) => `'${choice}'`).join(' | ');
  if (kind === 'list' || kind === 'urls') return 'readonly string[]';
  return { text: 'string', boolean: 'boolean', policy: 'PolicySettings' }[kind as string] ?? 'number';
}
