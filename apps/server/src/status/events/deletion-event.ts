/** A deletion as observers get it, with or without the names of its keys. Pure. */
import type { ClusterEvent, DeletedRange, Deletion } from '@understudy/protocol';
import { prefixOfRange } from '@understudy/protocol/internal';
import type { DeletionRecord } from '@understudy/state-machine';

/** Of each key in the text. The fields have more. */
const SHOWN_BYTES = 80;
/** What could hide, or pass for a part of the sentence. */
const UNPRINTABLE = /[^\p{L}\p{M}\p{N}\p{P}\p{S}]|["\\]/gu;

export function deletionEvent(record: DeletionRecord & { readonly sequence: number }): ClusterEvent {
  const { sequence, timeMs, term, user, member, count, revision, isWidened } = record;
  const ranges = record.ranges.map(({ key, rangeEnd }) => ({
    key: Buffer.from(key, 'latin1'),
    rangeEnd: Buffer.from(rangeEnd, 'latin1'),
  }));
  const deletion = { count, revision, ranges, isWidened };
  const words = { kind: 'deletion', type: 'delete', text: textOf(deletion), outcome: 'done', detail: '' };
  return { sequence, timeMs, term, user, member, ...words, deletion };
}

export function withoutKeys(event: ClusterEvent, deletion: Deletion): ClusterEvent {
  const hidden = { ...deletion, ranges: [] };
  return { ...event, text: textOf(hidden), deletion: hidden };
}

function textOf({ count, revision, ranges: [first, ...others] }: Deletion): string {
  const more = others.length === 0 ? '' : ` and in ${others.length} more ${others.length === 1 ? 'range' : 'ranges'}`;
  return `deleted ${count} keys${first === undefined ? '' : ` ${placeOf(first)}${more}`} at revision ${revision}`;
}

function placeOf(range: DeletedRange): string {
  const { key, rangeEnd } = range;
  const prefix = prefixOfRange(range);
  if (prefix !== null) return prefix.length === 0 ? 'of the whole keyspace' : `under ${shown(prefix)}`;
  if (rangeEnd.length === 0) return `at ${shown(key)}`;
  return rangeEnd.length === 1 && rangeEnd[0] === 0
    ? `from ${shown(key)} on`
    : `from ${shown(key)} to ${shown(rangeEnd)}`;
}

function shown(key: Uint8Array): string {
  const text = Buffer.from(key.subarray(0, SHOWN_BYTES)).toString();
  const escaped = text.replace(UNPRINTABLE, (char) => Buffer.from(char).toString('hex').replace(/../g, '\\x$&'));
  return key.length > SHOWN_BYTES ? `${escaped}…` : escaped;
}
