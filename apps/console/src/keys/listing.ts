/**
 * One page of the keys under a prefix. A folder is skipped with one call, whatever it holds. Pages are read at the newest
 * revision, so they need no history and no compaction ends them.
 */
import type { Keyspace, KeyValue, RangeOptions } from '@understudy/client';
import { compareKeys, keyAfter, rangeOf, type Span, spanOfPrefix, within } from './spans.js';

export const PAGE_ROWS = 50;
const SLASH = 0x2f;

export type Row =
  | { readonly kind: 'key'; readonly path: Uint8Array; readonly kv: KeyValue }
  | { readonly kind: 'folder'; readonly path: Uint8Array; readonly keys: number };

export interface Listing {
  readonly rows: readonly Row[];
  /** The first key of the next page. */
  readonly next: Uint8Array | null;
  /** Keys under the prefix, on all pages. */
  readonly total: number;
}

export interface ListingRequest {
  readonly readable: readonly Span[];
  readonly prefix: Uint8Array;
  readonly start: Uint8Array;
  readonly flat: boolean;
}

type Reader = Pick<Keyspace, 'range'>;
type ReadOptions = Pick<RangeOptions, 'consistency' | 'signal'>;

export async function listKeys(reader: Reader, request: ListingRequest, options?: ReadOptions): Promise<Listing> {
  const count = (prefix: Uint8Array): Promise<number> => countKeys(reader, request.readable, prefix, options);
  const rows: Promise<Row>[] = [];
  let next: Uint8Array | null = null;
  for await (const { kv, folder } of walk(reader, request, options)) {
    if (rows.length === PAGE_ROWS) {
      next = kv.key;
      break;
    }
    const row: Promise<Row> =
      folder === null
        ? Promise.resolve({ kind: 'key', path: kv.key, kv })
        : count(folder).then((keys) => ({ kind: 'folder', path: folder, keys }));
    // Its failure is reported below, unless the walk fails first.
    row.catch(() => {});
    rows.push(row);
  }
  return { rows: await Promise.all(rows), next, total: await count(request.prefix) };
}

export async function countKeys(
  reader: Reader,
  readable: readonly Span[],
  prefix: Uint8Array,
  options?: ReadOptions,
): Promise<number> {
  const spans = within(readable, spanOfPrefix(prefix));
  const results = await Promise.all(spans.map((span) => reader.range(rangeOf(span), { countOnly: true, ...options })));
  return results.reduce((sum, { count }) => sum + count, 0);
}

/** Yields each key that is in no folder, and the first key of each folder. */
async function* walk(reader: Reader, { readable, prefix, start, flat }: ListingRequest, options?: ReadOptions) {
  const spans = within(readable, spanOfPrefix(prefix));
  let from: Uint8Array | null = start;
  while (from !== null) {
    const [span]: Span[] = within(spans, { from, to: null });
    if (span === undefined) return;
    const { kvs, more } = await reader.range(rangeOf(span), { limit: PAGE_ROWS + 1, keysOnly: true, ...options });
    for (const kv of kvs) {
      if (from === null || compareKeys(kv.key, from) < 0) continue;
      const slash = flat ? -1 : kv.key.indexOf(SLASH, prefix.length);
      const folder = slash === -1 ? null : kv.key.subarray(0, slash + 1);
      yield { kv, folder };
      from = folder === null ? keyAfter(kv.key) : spanOfPrefix(folder).to;
    }
    if (!more && from !== null && (span.to === null || compareKeys(from, span.to) < 0)) from = span.to;
  }
}
