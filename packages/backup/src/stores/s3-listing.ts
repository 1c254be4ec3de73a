/**
 * Validates listings. The AWS SDK reads any response with status 200 as a listing, so a web page or a response that is cut
 * off would otherwise mean "no backups".
 */
import type { Readable } from 'node:stream';
import type { ListObjectsV2Output, S3 } from '@aws-sdk/client-s3';
import type { StoredObject } from './object-store.js';
import { BadResponse } from './s3-errors.js';

export interface ListingPage {
  /** Names are whole keys. */
  readonly objects: readonly StoredObject[];
  /** Each ends with a slash. */
  readonly prefixes: readonly string[];
  /** Null on the last page. */
  readonly nextToken: string | null;
}

/** A page has at most 1,000 keys of 1 KiB. */
const MAX_PAGE_BYTES = 16 * 1024 * 1024;
const END_OF_LISTING = /<\/ListBucket(V2)?Result>\s*$/;

/** Checks the root element of each listing, which the SDK's parser ignores. */
export function requireListingDocuments(client: S3): void {
  client.middlewareStack.add(
    (next, { commandName }) =>
      async (request) => {
        const result = await next(request);
        const response = result.response as { readonly statusCode: number; body: Readable | Buffer };
        if (commandName === 'ListObjectsV2Command' && response.statusCode < 300) {
          response.body = await readDocument(response.body as Readable);
        }
        return result;
      },
    { step: 'deserialize', priority: 'low' },
  );
}

async function readDocument(body: Readable): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > MAX_PAGE_BYTES) throw new BadResponse('the response is too large for a listing');
    chunks.push(chunk);
  }
  const document = Buffer.concat(chunks);
  if (!END_OF_LISTING.test(document.toString())) throw new BadResponse('the response is not a complete S3 listing');
  return document;
}

/** `usedTokens` are those of the earlier pages. Throws BadResponse. */
export function parsePage(page: ListObjectsV2Output, prefix: string, usedTokens: ReadonlySet<string>): ListingPage {
  const { Contents = [], CommonPrefixes = [], KeyCount = 0, NextContinuationToken: token, IsTruncated } = page;
  const checked = (key: string | undefined): string => {
    if (key?.startsWith(prefix)) return key;
    throw new BadResponse('the listing has an entry outside the requested prefix');
  };
  const objects = Contents.map(({ Key, Size, LastModified }) => {
    if (Size === undefined) throw new BadResponse('the listing has an object without a size');
    return { name: checked(Key), bytes: Size, ...(LastModified && { storedAtMs: LastModified.getTime() }) };
  });
  const prefixes = CommonPrefixes.map(({ Prefix }) => checked(Prefix));
  const count = objects.length + prefixes.length;
  if (count < KeyCount) throw new BadResponse(`the listing has ${count} of its ${KeyCount} entries`);
  if (!(IsTruncated ?? token)) return { objects, prefixes, nextToken: null };
  if (!token || usedTokens.has(token)) throw new BadResponse('the listing is truncated, and has no next page');
  return { objects, prefixes, nextToken: token };
}
