/** The generated part of docs/reference/policy.md. Names, defaults and ranges come from `membership`. */
import { formatDuration, formatPolicySettings, type Policy, resolvePolicy } from '@understudy/membership';
import { POLICY_RANGES } from '@understudy/membership/internal';
import { blocks, code, paragraph } from './markdown.js';

type Field = Exclude<keyof Policy, 'activeSizeBy'>;

/** A new setting does not compile until it is explained here. */
const MEANINGS: Record<Field, string> = {
  activeSize:
    'The [number of voters](ladder.md#the-number-of-voters) that the cluster should have, or `auto` for as many as it has.',
  autoPromote:
    'When the leader promotes the learners that are marked for automatic promotion. With `join`, it promotes a learner as soon as it is in sync, if `activeSize` allows that. With `size`, it promotes one if there are too few voters. With `failover`, it promotes one in place of a failed voter. Give a list of these triggers, `all` or `none`.',
  paused:
    'Whether the automation is paused. `ctl pause` and `ctl resume` set it. Replicas that are scaled away hand over their votes even during a pause.',
  stabilizationTimeMs: 'How long a learner must stay in sync before the leader promotes it.',
  promoteMaxLag:
    'How many log entries a learner may be behind when it is promoted, from 1 to `--snapshot-catchup-entries`. The default is a tenth of `--snapshot-count`, but at most half of `--snapshot-catchup-entries`.',
  maxLearners: 'The maximum number of learners.',
  maxReaders: 'The maximum number of readers.',
  failoverAfterMs: 'How long a voter must be unreachable before the leader replaces it.',
  removeDelayMs:
    'How long a member must be unreachable before the leader removes it. This applies only if `activeSize` is a number, whether you set it or the leader recorded it. The value must be at least `failoverAfter`.',
  learnerStallMs:
    'How long a learner may make no progress. After that time, the leader removes a learner that it added itself, and raises an alarm for any other.',
  maxAutoRemovals:
    'How many members the leader may remove automatically within `removalWindow`. Learners that are down and members that lost their data are exempt, unless the limit is 0. The limit does not apply if you lower `activeSize`, or if an activated standby is not needed after all.',
  removalWindowMs: 'The period to which `maxAutoRemovals` applies.',
  standbySyncIntervalMs:
    'How often a standby reports to the leader. The value must be at most a third of `removeDelay`.',
  warmReserve:
    'When a standby begins to copy the data for an unreachable voter: at once with `true`, and after `failoverAfter` with `false`. With `auto`, it begins after a third of that time, [with a few exceptions](ladder.md#when-the-copy-begins).',
  spreadBy: 'With `zone`, the leader spreads the voters across zones. With `none`, it ignores zones.',
};

export function policy(): string {
  const defaults = resolvePolicy();
  if (!defaults.ok) throw new Error(defaults.text);
  return blocks(...(Object.keys(MEANINGS) as Field[]).map((field) => describeSetting(field, defaults.policy)));
}

function describeSetting(field: Field, defaults: Policy): string {
  const [name = '', value = ''] = formatPolicySettings({ [field]: defaults[field] })
    .join()
    .split('=');
  const ranges: Partial<Record<Field, readonly number[]>> = POLICY_RANGES;
  const range = ranges[field]?.map((limit) => code(field.endsWith('Ms') ? formatDuration(limit) : String(limit)));
  const dependsOnFlags = field === 'promoteMaxLag';
  return blocks(
    `## ${code(name)}`,
    paragraph(MEANINGS[field]),
    paragraph(!dependsOnFlags && `Default: ${code(value)}.`, range && `Range: ${range.join(' to ')}.`),
  );
}
