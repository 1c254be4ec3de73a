/** The generated parts of the reference that come from the flag table. */
import { type Flag, formatValue, helpOf } from '../../src/config/flags/flag.js';
import { FLAG_GROUPS } from '../../src/config/flags/flag-groups.js';
import { FLAGS } from '../../src/config/flags/flag-names.js';
import { OTHER_ETCD_FLAGS, type OtherEtcdFlag } from '../../src/config/flags/other-etcd-flags.js';
import { WRITTEN_DEFAULT } from '../option-types.js';
import { blocks, bullets, code, paragraph, sentence, series } from './markdown.js';

export function flags(): string {
  return blocks(...FLAG_GROUPS.flatMap((group) => [`## ${group.heading}`, ...group.flags.map(describeFlag)]));
}

function describeFlag(flag: Flag): string {
  const [meaning = '', written] = helpOf(flag).split(WRITTEN_DEFAULT);
  const fallback = flag.default === undefined ? written : code(formatValue(flag, flag.default));
  return blocks(
    `### ${code(`--${flag.name}`)}`,
    paragraph(
      sentence(meaning),
      flag.kind !== 'boolean' && `Takes ${code(`<${flag.value}>`)}.`,
      fallback && sentence(`default: ${fallback}`),
    ),
  );
}

/** Flags with the same reason share an item. */
export function otherEtcdFlags(): string {
  const reasons = [...new Set(OTHER_ETCD_FLAGS.map(({ refusal }) => refusal))];
  const flagsWith = (reason: string) => OTHER_ETCD_FLAGS.filter(({ refusal }) => refusal === reason).map(withValues);
  return bullets(reasons.map((reason) => `${series(flagsWith(reason))}: ${sentence(reason)}`));
}

function withValues({ name, accepted }: OtherEtcdFlag): string {
  return `${code(`--${name}`)} (${accepted === 'any' ? 'any value' : accepted.map(code).join(', ') || 'refused'})`;
}

export function sharedFlags(): string {
  const names = (kind: Flag['shared']): string =>
    series(FLAGS.filter(({ shared }) => shared === kind).map(({ name }) => code(`--${name}`)));
  return blocks(
    paragraph(`The commands print these flags with their values: ${names('value')}.`),
    paragraph(`These flags involve secrets or files, so the commands only name them in a warning: ${names('name')}.`),
  );
}
