// Compares both sides of a mirror key by key, in key order. It holds a page of each, never all keys.
import type { Keyspace } from '../keyspace/keyspace.js';
import type { KeyValue } from '../kv/key-value.js';
import { readPages } from '../kv/pages.js';
import { compareBytes } from '../runtime/bytes.js';
import type { MirrorKeys } from './mirror-keys.js';

export interface MirrorCheck {
  /** The revisions that were compared, of the source and of the destination. */
  readonly revision: number;
  readonly destinationRevision: number;
  /** Number of keys that were compared. */
  readonly keys: number;
  /** Number of keys that only the destination has. They are compared, and so differ, only with `deleteExtraKeys`. */
  readonly extraKeys: number;
  /** Number of keys that differ; 0 for a correct mirror. */
  readonly differences: number;
  /** The first ten differences at most. */
  readonly examples: readonly Difference[];
}

export interface MirrorSides {
  readonly source: Keyspace;
  readonly destination: Keyspace;
  readonly keys: MirrorKeys;
  readonly pageKeys: number;
  /** The destination must have no other keys under its prefix than the source. */
  readonly isExact: boolean;
}

/** One key of either side. */
export interface Aligned {
  /** The key's name in the destination. */
  readonly key: Uint8Array;
  /** The destination's value; undefined if it has no such key. */
  readonly from: Uint8Array | undefined;
  /** The source's value. */
  readonly to: Uint8Array | undefined;
}

export interface Difference {
  /** The key's name in the destination. */
  readonly key: Uint8Array;
  readonly kind: 'missing' | 'unexpected' | 'other-value';
}

interface Revisions {
  readonly source: number;
  /** Undefined for the newest. */
  readonly destination?: number | undefined;
}

const MAX_EXAMPLES = 10;

/** Yields every key that either side has at its revision. */
export async function* alignKeys(
  { source, destination, keys, pageKeys }: MirrorSides,
  revisions: Revisions,
  signal: AbortSignal | undefined,
): AsyncGenerator<Aligned, void, undefined> {
  const wanted = readPages(source, keys.sourceRange, { revision: revisions.source, pageKeys, signal });
  const found = readPages(destination, keys.destinationRange, { revision: revisions.destination, pageKeys, signal });
  let left = await wanted.next();
  let right = await found.next();
  while (left.done !== true || right.done !== true) {
    const key = left.done === true ? undefined : keys.toDestination(left.value.key);
    const order = key === undefined ? 1 : right.done === true ? -1 : compareBytes(key, (right.value as KeyValue).key);
    const to = order <= 0 ? (left.value as KeyValue).value : undefined;
    const from = order >= 0 ? (right.value as KeyValue).value : undefined;
    yield { key: order <= 0 ? (key as Uint8Array) : (right.value as KeyValue).key, from, to };
    if (order <= 0) left = await wanted.next();
    if (order >= 0) right = await found.next();
  }
}

export async function findDifferences(
  sides: MirrorSides,
  revision: number,
  signal: AbortSignal | undefined,
): Promise<MirrorCheck> {
  const { header } = await sides.destination.range(sides.keys.destinationRange, { countOnly: true, signal });
  const destinationRevision = header.revision;
  const examples: Difference[] = [];
  let keys = 0;
  let extraKeys = 0;
  let differences = 0;
  for await (const { key, from, to } of alignKeys(
    sides,
    { source: revision, destination: destinationRevision },
    signal,
  )) {
    if (to === undefined) extraKeys += 1;
    if (to === undefined && !sides.isExact) continue;
    keys += 1;
    const kind = kindOf(from, to);
    if (kind === undefined) continue;
    differences += 1;
    if (examples.length < MAX_EXAMPLES) examples.push({ key: Uint8Array.from(key), kind });
  }
  return { revision, destinationRevision, keys, extraKeys, differences, examples };
}

function kindOf(from: Uint8Array | undefined, to: Uint8Array | undefined): Difference['kind'] | undefined {
  if (from === undefined) return 'missing';
  if (to === undefined) return 'unexpected';
  return compareBytes(from, to) === 0 ? undefined : 'other-value';
}
