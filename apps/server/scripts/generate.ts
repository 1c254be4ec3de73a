/**
 * `npm run generate:flags`: writes the option and setting types and the tables of docs/configuration.md from the flag table,
 * and the conditions of docs/monitoring.md. With `--check` it writes nothing, and fails if a file is out of date.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { type Flag, type FlagGroup, formatValue, helpOf, optionNameOf } from '../src/config/flags/flag.js';
import { FLAG_GROUPS } from '../src/config/flags/flag-groups.js';
import { DIRECT_FLAGS, FLAGS } from '../src/config/flags/flag-names.js';
import { OTHER_ETCD_FLAGS, type OtherEtcdFlag } from '../src/config/flags/other-etcd-flags.js';
import { namingOptions } from '../src/config/option-names.js';
import { conditionsTable } from './conditions-table.js';

const PAGE = join(import.meta.dirname, '../../../docs/configuration.md');
const MONITORING = join(import.meta.dirname, '../../../docs/monitoring.md');
const OPTIONS = join(import.meta.dirname, '../src/config/server-options.ts');
const SETTINGS = join(import.meta.dirname, '../src/config/flag-settings.ts');
const HEADER = '// Generated from flags/ by `npm run generate:flags`. Do not edit.';
const WRITTEN_DEFAULT = / \(default: (.*)\)$/;
const OTHERS = `
## Other flags of etcd

Only values that match what the server already does are accepted. The last column says why others are refused, or why
the flag has no effect.

| flag | accepted | reason |
|---|---|---|
`;

const { check } = parseArgs({ options: { check: { type: 'boolean' } } }).values;
updateSection(PAGE, 'flags', flagTables());
updateSection(PAGE, 'shared flags', sharedLists());
updateSection(MONITORING, 'conditions', `\n${conditionsTable()}`);
update(OPTIONS, optionsSource());
update(SETTINGS, settingsSource());

function update(path: string, content: string): void {
  if (readFileSync(path, 'utf8') === content) return;
  if (check) {
    console.error(`${path} is out of date; run npm run generate:flags`);
    process.exitCode = 1;
  } else {
    writeFileSync(path, content);
  }
}

function updateSection(path: string, name: string, content: string): void {
  const [begin, end] = [`<!-- ${name} -->`, `<!-- end of ${name} -->`];
  const [before = '', rest = ''] = readFileSync(path, 'utf8').split(begin);
  if (!rest.includes(end)) throw new Error(`${path} needs the markers ${begin} and ${end}`);
  update(path, `${before}${begin}\n${content}\n${rest.slice(rest.indexOf(end))}`);
}

function flagTables(): string {
  return `${FLAG_GROUPS.map(section).join('')}${OTHERS}${OTHER_ETCD_FLAGS.map(otherRow).join('')}`;
}

function sharedLists(): string {
  const names = (kind: Flag['shared']): string =>
    FLAGS.flatMap(({ name, shared }) => (shared === kind ? `\`--${name}\`` : [])).join(', ');
  return `\n- Printed with their values: ${names('value')}.\n- Only named, in a warning, since they involve secrets or files: ${names('name')}.\n`;
}

function optionsSource(): string {
  return `${HEADER}
import type { PolicySettings } from '@understudy/membership';

/** The flags of the command, in camel case. The name of a time ends with its unit. */
export interface ServerOptions {
${FLAGS.flatMap((flag) => (flag.flagOnly ? [] : field(flag))).join('')}}
`;
}

function settingsSource(): string {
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

function section({ heading, flags }: FlagGroup): string {
  return `\n## ${heading}\n\n| flag | default | meaning |\n|---|---|---|\n${flags.map(row).join('')}`;
}

function row(flag: Flag): string {
  const [meaning, written] = helpOf(flag).split(WRITTEN_DEFAULT);
  const fallback = flag.default;
  const value = fallback === undefined ? (written ?? '') : `\`${formatValue(flag, fallback)}\``;
  const placeholder = flag.kind === 'boolean' ? '' : ` <${flag.value.replaceAll('|', '\\|')}>`;
  return `| \`--${flag.name}${placeholder}\` | ${value} | ${meaning?.replaceAll('|', '\\|')} |\n`;
}

function otherRow({ name, accepted, refusal }: OtherEtcdFlag): string {
  const values = accepted === 'any' ? 'anything' : accepted.map((value) => `\`${value}\``).join(', ');
  return `| \`--${name}\` | ${values} | ${refusal.replaceAll('|', '\\|')} |\n`;
}
