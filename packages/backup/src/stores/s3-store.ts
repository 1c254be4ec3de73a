/** Objects in a bucket of S3, or of a server with its API. The library is loaded by the first request. */
import { createHash } from 'node:crypto';
import { addAbortSignal, type Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import type { CompletedPart, S3 } from '@aws-sdk/client-s3';
import { BackupError } from '../backup-error.js';
import { Deadline } from './deadline.js';
import type { ObjectStore, StoredObject } from './object-store.js';
import { rechunk } from './rechunk.js';
import { explainS3 } from './s3-errors.js';

export interface S3Place {
  readonly bucket: string;
  /** Empty, or it ends with a slash. */
  readonly prefix: string;
  readonly endpoint: string | undefined;
  readonly region: string | undefined;
  readonly pathStyle: boolean;
  /** For a request, apart from the time that its bytes take. */
  readonly timeoutMs: number;
}

type Send<T> = (s3: S3, options: { abortSignal: AbortSignal }) => Promise<T>;

/** S3 takes 10,000 parts, so an object can have 78 GiB. */
const PART_BYTES = 8 * 1024 * 1024;
/** A transfer has the timeout once more for each so many bytes. */
const BYTES_PER_TIMEOUT = 1024 * 1024;
const HASH_STEP_BYTES = 256 * 1024;

export class S3Store implements ObjectStore {
  readonly url: string;
  readonly #place: S3Place;
  #client: Promise<S3> | null = null;

  constructor(place: S3Place) {
    this.#place = place;
    this.url = `s3://${place.bucket}/${place.prefix}`.slice(0, -1);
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

  async *get(name: string, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
    const doing = `read ${name}`;
    const { Body } = await this.#request(doing, signal, (s3, options) => s3.getObject(this.#target(name), options));
    const body = Body as Readable;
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
      throw this.#explain(error, doing, deadline);
    } finally {
      deadline.end();
    }
  }

  async list(folder: string, after: string, signal?: AbortSignal): Promise<StoredObject[]> {
    const { bucket: Bucket, prefix } = this.#place;
    const query = { Bucket, Prefix: `${prefix}${folder}/`, Delimiter: '/' };
    const objects: StoredObject[] = [];
    let from: { StartAfter?: string; ContinuationToken?: string } = after === '' ? {} : { StartAfter: prefix + after };
    for (;;) {
      const page = await this.#request(`list ${folder}`, signal, (s3, options) =>
        s3.listObjectsV2({ ...query, ...from }, options),
      );
      for (const { Key = '', Size = 0 } of page.Contents ?? []) {
        const name = Key.slice(prefix.length);
        if (name > after) objects.push({ name, bytes: Size });
      }
      if (page.IsTruncated !== true) return objects;
      const token = page.NextContinuationToken;
      if (!token || token === from.ContinuationToken) {
        throw new BackupError('unavailable', `cannot list ${folder} at ${this.url}: the server gives no next page`);
      }
      from = { ContinuationToken: token };
    }
  }

  async delete(name: string, signal?: AbortSignal): Promise<void> {
    await this.#request(`delete ${name}`, signal, (s3, options) => s3.deleteObject(this.#target(name), options));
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
    this.#client?.then(
      (client) => client.destroy(),
      () => undefined,
    );
  }

  #target(name: string): { Bucket: string; Key: string } {
    return { Bucket: this.#place.bucket, Key: this.#place.prefix + name };
  }

  async #abortUpload(name: string, UploadId: string, signal?: AbortSignal): Promise<void> {
    await this.#request(`delete the parts of ${name}`, signal, (s3, options) =>
      s3.abortMultipartUpload({ ...this.#target(name), UploadId }, options),
    );
  }

  async #request<T>(doing: string, signal: AbortSignal | undefined, send: Send<T>, bytes = 0): Promise<T> {
    this.#client ??= openClient(this.#place);
    const client = await this.#client;
    const deadline = new Deadline(this.#place.timeoutMs * (1 + Math.floor(bytes / BYTES_PER_TIMEOUT)), signal);
    try {
      // The search for credentials does not heed the signal.
      return await Promise.race([send(client, { abortSignal: deadline.signal }), deadline.passed()]);
    } catch (error) {
      throw this.#explain(error, doing, deadline);
    } finally {
      deadline.end();
    }
  }

  #explain(error: unknown, doing: string, { signal, isOver, timeoutMs }: Deadline): unknown {
    const what = `${doing} at ${this.url}`;
    if (isOver) return new BackupError('unavailable', `cannot ${what}: the server is too slow; waited ${timeoutMs} ms`);
    return signal.aborted ? signal.reason : explainS3(error, what);
  }
}

async function openClient({ endpoint, region, pathStyle }: S3Place): Promise<S3> {
  const library = await import('@aws-sdk/client-s3');
  // It is CommonJS. In a bundle of ES modules, it has only a default export.
  const { S3: Client } = library.default ?? library;
  // On Node 20 it would print ten lines about its own future releases, into a log of JSON.
  process.env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] ??= 'true';
  return new Client({
    ...(endpoint === undefined ? {} : { endpoint }),
    ...(region === undefined ? {} : { region }),
    forcePathStyle: pathStyle,
    followRegionRedirects: true,
    expectContinueHeader: false,
    // Many servers do not know the newer checksums. All know MD5, and each object has checks of its own.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
  });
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
