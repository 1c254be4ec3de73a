// Reads a range page by page, in key order, holding one page at a time.
import type { CallOptions } from '../contracts/call-options.js';
import { ClientError } from '../contracts/client-error.js';
import { joinBytes } from '../runtime/bytes.js';
import { type Bytes, type KeyRange, toWireRange } from './key-range.js';
import type { KeyValue } from './key-value.js';
import type { RangeFields } from './kv-requests.js';
import type { RangeResult } from './kv-results.js';

/** Anything that can read a range. */
export interface RangeReader {
  range(keys: Bytes | KeyRange, options?: RangeFields & CallOptions): Promise<RangeResult>;
}

export interface PageOptions extends Pick<RangeFields, 'consistency' | 'keysOnly' | 'revision'>, CallOptions {
  /** Keys that are requested at a time. The number is halved whenever a page is too large for one answer. */
  readonly pageKeys: number;
}

const ZERO = Uint8Array.of(0);

/** @throws ClientError OUT_OF_RANGE if the revision is compacted before the end */
export async function* readPages(
  reader: RangeReader,
  keys: Bytes | KeyRange,
  { pageKeys, ...options }: PageOptions,
): AsyncGenerator<KeyValue, void, undefined> {
  const { rangeEnd } = toWireRange(keys);
  const toTheEnd = rangeEnd.length === 1 && rangeEnd[0] === 0;
  let range = keys;
  let { revision } = options;
  let limit = pageKeys;
  const readPage = async (): Promise<RangeResult> => {
    try {
      return await reader.range(range, { ...options, revision, limit });
    } catch (error) {
      if (limit <= 1 || !isTooLarge(error)) throw error;
      limit = Math.ceil(limit / 2);
      return readPage();
    }
  };
  for (;;) {
    const { kvs, more, header } = await readPage();
    yield* kvs;
    const last = kvs.at(-1);
    if (!more || last === undefined) return;
    // All pages are read at one revision, whatever is written meanwhile.
    revision ||= header.revision;
    // The smallest possible next key.
    const from = joinBytes(last.key, ZERO);
    range = toTheEnd ? { from } : { from, to: rangeEnd };
  }
}

/** An overloaded server or client uses the same code, but its error is retryable. */
function isTooLarge(error: unknown): boolean {
  return error instanceof ClientError && error.code === 'RESOURCE_EXHAUSTED' && !error.retryable;
}
