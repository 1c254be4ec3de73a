/** Sends requests to S3, with a deadline and current credentials. The first request loads the AWS SDK. */
import type { S3 } from '@aws-sdk/client-s3';
import { BackupError, hasCode } from '../backup-error.js';
import { Deadline } from './deadline.js';
import { ObjectLockedError } from './object-store.js';
import type { ProxyAgent } from './proxy-agent.js';
import { explainS3 } from './s3-errors.js';
import { requireListingDocuments } from './s3-listing.js';

export interface S3Endpoint {
  readonly endpoint: string | undefined;
  readonly region: string | undefined;
  readonly pathStyle: boolean;
}

export type Send<T> = (s3: S3, options: { abortSignal: AbortSignal }) => Promise<T>;

export class S3Connection {
  readonly #endpoint: S3Endpoint;
  /** Owns the sockets, so a client can be replaced while its requests run. */
  #agent: ProxyAgent | null = null;
  #client: Promise<S3> | null = null;

  constructor(endpoint: S3Endpoint) {
    this.#endpoint = endpoint;
  }

  /** `doing` has the form "write NAME at URL". Throws BackupError, or the reason of the signal. */
  async request<T>(doing: string, send: Send<T>, timeoutMs: number, signal?: AbortSignal): Promise<T> {
    try {
      return await this.#attempt(doing, send, timeoutMs, signal);
    } catch (error) {
      if (!hasCode(error, 'denied') || error instanceof ObjectLockedError) throw error;
      // The credentials may have been rotated. A new client reads them again.
      this.#client = null;
      return this.#attempt(doing, send, timeoutMs, signal);
    }
  }

  /** The error to throw for a failed request or response body. */
  explain(error: unknown, doing: string, { signal, isOver, timeoutMs }: Deadline): unknown {
    const proxy = this.#agent?.lastProxy;
    const what = proxy ? `${doing} through the proxy ${proxy}` : doing;
    if (isOver) return new BackupError('unavailable', `cannot ${what}: the server is too slow; waited ${timeoutMs} ms`);
    return signal.aborted ? signal.reason : explainS3(error, what);
  }

  close(): void {
    this.#agent?.destroy();
    this.#agent = null;
    this.#client = null;
  }

  async #attempt<T>(doing: string, send: Send<T>, timeoutMs: number, signal?: AbortSignal): Promise<T> {
    this.#client ??= this.#openClient();
    const client = await this.#client;
    const deadline = new Deadline(timeoutMs, signal);
    try {
      // The search for credentials ignores the signal.
      return await Promise.race([send(client, { abortSignal: deadline.signal }), deadline.passed()]);
    } catch (error) {
      throw this.explain(error, doing, deadline);
    } finally {
      deadline.end();
    }
  }

  async #openClient(): Promise<S3> {
    const { endpoint, region, pathStyle } = this.#endpoint;
    const [library, { ProxyAgent }] = await Promise.all([import('@aws-sdk/client-s3'), import('./proxy-agent.js')]);
    // It is CommonJS. In a bundle of ES modules, it has only a default export.
    const { S3: Client } = library.default ?? library;
    this.#agent ??= new ProxyAgent();
    // The client passes this to its credential providers, which otherwise read each file once per process.
    const providerOptions = { ignoreCache: true };
    const client = new Client({
      ...providerOptions,
      ...(endpoint === undefined ? {} : { endpoint }),
      ...(region === undefined ? {} : { region }),
      requestHandler: { httpAgent: this.#agent, httpsAgent: this.#agent },
      forcePathStyle: pathStyle,
      followRegionRedirects: true,
      expectContinueHeader: false,
      // Many servers do not know the newer checksums. All know MD5, and each object has checks of its own.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
    });
    requireListingDocuments(client);
    return client;
  }
}
