/** Objects in a bucket of S3, or of a server with its API. */
import { createHash } from 'node:crypto';
import { addAbortSignal, type Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import type { CompletedPart } from '@aws-sdk/client-s3';
import { hasCode } from '../backup-error.js';
import { Deadline } from './deadline.js';
import type { ObjectStore, StoredObject } from './object-store.js';
import { rechunk } from './rechunk.js';
import { type Download, resumingDownload } from './resuming-download.js';
import { S3Connection, type S3Endpoint, type Send } from './s3-connection.js';
import { BadResponse } from './s3-errors.js';
import { type ListingPage, parsePage } from './s3-listing.js';

export interface S3Place extends S3Endpoint {
  readonly bucket: string;
  /** Empty, or it ends with a slash. */
  readonly prefix: string;
  /** For a request, apart from the time that its bytes take. */
  readonly timeoutMs: number;
}

/** S3 takes 10,000 parts, so an object can have 78 GiB. */
const PART_BYTES = 8 * 1024 * 1024;
/** A transfer has the timeout once more for each so many bytes. */
const BYTES_PER_TIMEOUT = 1024 * 1024;
const HASH_STEP_BYTES = 256 * 1024;

export class S3Store implements ObjectStore {
  readonly url: string;
  readonly endpoint: string;
  readonly #place: S3Place;
  readonly #connection: S3Connection;

  constructor(place: S3Place) {
    this.#place = place;
    this.#connection = new S3Connection(place);
    this.url = `s3://${place.bucket}/${place.prefix}`.slice(0, -1);
    const server = place.endpoint && new URL(place.endpoint);
    this.endpoint = server ? `${server.origin}${server.pathname}`.replace(/\/$/, '') : '';
  }

  async put(name: string, chunks: AsyncIterable<Uint8Array>, signal?: AbortSignal): Promise<void> {
    const target = this.#target(name);
    const write = <T>(send: Send<T>, bytes = 0): Promise<T> => this.#request(`write ${name}`, signal, send, bytes);
    const Parts: CompletedPart[] = [];
    let UploadId: string | undefined;
    try {
      for await (const Body of rechunk(chunks, PART_BYTES)) {
        const content = { ...target, Body, ContentMD5: await md5Of(Body) };
        if (UploadId === undefined && Body.length < PART_BYTES) {
          await write((s3, options) => s3.putObject(content, options), Body.length);
          return;
        }
        if (Body.length === 0) break;
        UploadId ??= (await write((s3, options) => s3.createMultipartUpload(target, options))).UploadId;
        const part = { ...content, UploadId, PartNumber: Parts.length + 1 };
        const { ETag } = await write((s3, options) => s3.uploadPart(part, options), Body.length);
        Parts.push({ ETag, PartNumber: part.PartNumber });
      }
      const whole = { ...target, UploadId, MultipartUpload: { Parts } };
      await write((s3, options) => s3.completeMultipartUpload(whole, options), Parts.length * BYTES_PER_TIMEOUT);
    } catch (error) {
      // If this fails too, `sweep` finds the parts.
      if (UploadId !== undefined) await this.#abortUpload(name, UploadId, signal).catch(() => undefined);
      throw error;
    }
  }

  get(name: string, signal?: AbortSignal): AsyncIterable<Uint8Array> {
    return resumingDownload(name, (offset) => this.#download(name, offset, signal), signal);
  }

  async list(folder: string, after: string, signal?: AbortSignal): Promise<StoredObject[]> {
    return (await this.#pages(`${folder}/`, after, signal))
      .flatMap(({ objects }) => objects)
      .map((object) => ({ ...object, name: object.name.slice(this.#place.prefix.length) }))
      .filter(({ name }) => name > after);
  }

  async folders(signal?: AbortSignal): Promise<string[]> {
    const keys = (await this.#pages('', '', signal)).flatMap(({ prefixes }) => prefixes);
    return [...new Set(keys)].map((key) => key.slice(this.#place.prefix.length, -1));
  }

  async delete(name: string, signal?: AbortSignal): Promise<void> {
    try {
      await this.#request(`delete ${name}`, signal, (s3, options) => s3.deleteObject(this.#target(name), options));
    } catch (error) {
      if (!hasCode(error, 'not-found')) throw error;
    }
  }

  /** Aborts only uploads that are known to have begun before `beforeMs`. */
  async sweep(folder: string, beforeMs: number, signal?: AbortSignal): Promise<void> {
    const { bucket: Bucket, prefix } = this.#place;
    const { Uploads = [] } = await this.#request('list unfinished uploads', signal, (s3, options) =>
      s3.listMultipartUploads({ Bucket, Prefix: `${prefix}${folder}/` }, options),
    );
    for (const { Key = '', UploadId = '', Initiated } of Uploads) {
      if (Number(Initiated) < beforeMs) await this.#abortUpload(Key.slice(prefix.length), UploadId, signal);
    }
  }

  close(): void {
    this.#connection.close();
  }

  #target(name: string): { Bucket: string; Key: string } {
    return { Bucket: this.#place.bucket, Key: this.#place.prefix + name };
  }

  async #abortUpload(name: string, UploadId: string, signal?: AbortSignal): Promise<void> {
    await this.#request(`delete the parts of ${name}`, signal, (s3, options) =>
      s3.abortMultipartUpload({ ...this.#target(name), UploadId }, options),
    );
  }

  #download(name: string, offset: number, signal?: AbortSignal): Promise<Download> {
    const query = { ...this.#target(name), ...(offset > 0 && { Range: `bytes=${offset}-` }) };
    return this.#request(`read ${name}`, signal, async (s3, options) => {
      const { Body, ETag, ContentRange = '', ContentType = '' } = await s3.getObject(query, options);
      const body = Body as Readable;
      if (ContentType.startsWith('text/html')) {
        body.destroy();
        throw new BadResponse('the response is a web page');
      }
      return {
        offset: Number(/^bytes (\d+)-/.exec(ContentRange)?.[1] ?? 0),
        etag: ETag,
        chunks: this.#read(name, body, signal),
        close: () => body.destroy(),
      };
    });
  }

  async *#read(name: string, body: Readable, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
    const deadline = new Deadline(this.#place.timeoutMs, signal);
    let sinceRenewal = 0;
    try {
      for await (const chunk of addAbortSignal(deadline.signal, body)) {
        yield chunk;
        sinceRenewal += chunk.length;
        if (sinceRenewal < BYTES_PER_TIMEOUT) continue;
        sinceRenewal = 0;
        deadline.renew();
      }
    } catch (error) {
      throw this.#connection.explain(error, `read ${name} at ${this.url}`, deadline);
    } finally {
      deadline.end();
    }
  }

  /** `path` is empty, or ends with a slash. */
  async #pages(path: string, after: string, signal?: AbortSignal): Promise<ListingPage[]> {
    const { bucket: Bucket, prefix } = this.#place;
    const query = { Bucket, Prefix: prefix + path, Delimiter: '/' };
    const pages: ListingPage[] = [];
    const usedTokens = new Set<string>();
    let from: { StartAfter?: string; ContinuationToken?: string } = after === '' ? {} : { StartAfter: prefix + after };
    for (;;) {
      const page = await this.#request(`list ${path.slice(0, -1) || 'the folders'}`, signal, async (s3, options) => {
        const output = await s3.listObjectsV2({ ...query, ...from }, options).catch((error: Error) => {
          throw error.name === 'NoSuchKey' ? new BadResponse('the server answers a listing with NoSuchKey') : error;
        });
        return parsePage(output, query.Prefix, usedTokens);
      });
      pages.push(page);
      if (page.nextToken === null) return pages;
      usedTokens.add(page.nextToken);
      from = { ContinuationToken: page.nextToken };
    }
  }

  #request<T>(doing: string, signal: AbortSignal | undefined, send: Send<T>, bytes = 0): Promise<T> {
    const timeoutMs = this.#place.timeoutMs * (1 + Math.floor(bytes / BYTES_PER_TIMEOUT));
    return this.#connection.request(`${doing} at ${this.url}`, send, timeoutMs, signal);
  }
}

/** In steps, since a part takes too long for one turn. */
async function md5Of(bytes: Buffer): Promise<string> {
  const hash = createHash('md5');
  for (let at = 0; at < bytes.length; at += HASH_STEP_BYTES) {
    hash.update(bytes.subarray(at, at + HASH_STEP_BYTES));
    await setImmediate();
  }
  return hash.digest('base64');
}
