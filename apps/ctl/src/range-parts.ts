// Reads the answer to a `get` in parts if it is large, so that its size does not decide how much memory the tool needs. A
// range is first asked for as a whole: most answers come that way, and depend on no later call. `RangeStream` is not used,
// since it sends the header last, and most formats print it first.
import { type Client, ClientError } from '@understudy/client';
import {
  etcdErrorName,
  KVService,
  type RangeRequest,
  RangeResponse,
  SortOrder,
  SortTarget,
} from '@understudy/protocol';
import { type Part, WHOLE } from './output/printer.js';

/** The largest answer that the client of `readParts` should take, if the range can be read in parts. */
export const MAX_PART_BYTES = 64 * 1024 * 1024;
/** Each page is sized by the one before it, to have about this much. */
const PAGE_BYTES = 4 * 1024 * 1024;
const FIRST_PAGE_KEYS = 16;
const MAX_PAGE_GROWTH = 8;
/** Small keys take much more memory than their bytes on the wire. */
const MAX_PAGE_KEYS = 20_000;

/** Only in key order does a key tell where the rest begins. */
export function hasParts({ rangeEnd, sortTarget, countOnly }: RangeRequest): boolean {
  return rangeEnd.length > 0 && sortTarget === SortTarget.KEY && !countOnly;
}

/**
 * The parts add up to the answer at one revision. The first has its header, and the last the fields that follow the keys.
 * @throws ClientError, also if that revision is compacted before the last part
 */
export async function* readParts(
  client: Pick<Client, 'call'>,
  request: RangeRequest,
): AsyncGenerator<{ answer: RangeResponse; part: Part }> {
  const whole = await client.call(KVService.methods.range, request).catch((error: unknown) => {
    if (!hasParts(request) || !isTooLarge(error)) throw error;
  });
  if (whole !== undefined) {
    yield { answer: whole, part: WHOLE };
    return;
  }
  let left = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
  let next = { ...request, limit: Math.min(left, FIRST_PAGE_KEYS) };
  let first: RangeResponse | undefined;
  for (let isFirst = true; ; isFirst = false) {
    const page = await readPage(client, next, isFirst);
    const { kvs, more } = page;
    first ??= { ...page, kvs: [] };
    left -= kvs.length;
    const last = more && left > 0 ? kvs.at(-1) : undefined;
    const answer = last === undefined ? { ...first, kvs, more } : RangeResponse.create({ kvs });
    yield { answer: { ...answer, header: isFirst ? first.header : undefined }, part: { isFirst, isLast: !last } };
    if (last === undefined) return;
    const growth = Math.min(MAX_PAGE_GROWTH, PAGE_BYTES / RangeResponse.sizeOf(page));
    next = {
      ...next,
      ...(request.sortOrder === SortOrder.DESCEND
        ? { rangeEnd: last.key }
        : { key: Buffer.concat([last.key, Uint8Array.of(0)]) }),
      revision: request.revision > 0 ? request.revision : (first.header?.revision ?? 0),
      limit: Math.min(left, MAX_PAGE_KEYS, Math.ceil(kvs.length * growth)),
    };
  }
}

async function readPage(client: Pick<Client, 'call'>, request: RangeRequest, isFirst: boolean): Promise<RangeResponse> {
  try {
    return await client.call(KVService.methods.range, request);
  } catch (error) {
    if (isTooLarge(error) && request.limit > 1) {
      return readPage(client, { ...request, limit: Math.ceil(request.limit / MAX_PAGE_GROWTH) }, isFirst);
    }
    // Another member may be behind the one that has answered before.
    const isBehind = error instanceof ClientError && etcdErrorName(error.message) === 'futureRevision';
    if (isBehind && request.serializable && !isFirst)
      return readPage(client, { ...request, serializable: false }, false);
    throw error;
  }
}

/** An overloaded server uses the same code, but its error is retryable. */
function isTooLarge(error: unknown): boolean {
  return error instanceof ClientError && error.code === 'RESOURCE_EXHAUSTED' && !error.retryable;
}
