// An etcd as the destination of a mirror. It reads and writes through etcd's JSON gateway.
// Nothing is retried, except after a token has expired.
import { Agent as HttpAgent, request as httpRequest, type IncomingMessage } from 'node:http';
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https';
import {
  AuthService,
  etcdErrorName,
  etcdErrors,
  KVService,
  type MethodDescriptor,
  type Outcome,
  parseJson,
  RpcError,
  StatusCode,
  stringifyJson,
  toStatusCode,
} from '@understudy/protocol';
import { limitTime } from '@understudy/waiting';
import type { Credentials } from '../connections/credentials.js';
import { known, type Names } from '../contracts/arguments.js';
import type { CallOptions } from '../contracts/call-options.js';
import { ClientError, serverError } from '../contracts/client-error.js';
import { type TlsOptions, TRUST } from '../contracts/tls-options.js';
import type { Bytes, KeyRange } from '../kv/key-range.js';
import { type RangeFields, rangeRequest } from '../kv/kv-requests.js';
import { type RangeResult, rangeResult, type TxnResult, txnResult } from '../kv/kv-results.js';
import { type TxnSpec, txnRequest } from '../kv/txn.js';

export interface EtcdGatewayDeps {
  /** `http(s)://host:port` of one member. */
  readonly endpoint: string;
  readonly tls?: TlsOptions | undefined;
  readonly auth?: Credentials | undefined;
}

export interface EtcdGatewayOptions {
  /** Milliseconds a call may take, unless the call has its own `timeoutMs`. Default 5000. */
  readonly timeoutMs?: number | undefined;
  /** The largest accepted answer. Default 64 MiB. */
  readonly maxAnswerBytes?: number | undefined;
}

interface Answer {
  readonly status: number;
  readonly text: string;
  /** The header `server`; empty if there is none. */
  readonly server: string;
}

const DEPS: Names<EtcdGatewayDeps> = { endpoint: true, tls: true, auth: true };
const OPTIONS: Names<EtcdGatewayOptions> = { timeoutMs: true, maxAnswerBytes: true };
const TIMEOUT_MS = 5000;
const MAX_ANSWER_BYTES = 64 * 1024 * 1024;
const OK = 200;

/**
 * An etcd as the destination of a mirror: reads and writes through etcd's JSON gateway, without retries.
 * @deprecated Use a `Client`, unless a proxy passes only HTTP/1.1.
 */
export class EtcdGateway {
  private readonly deps: EtcdGatewayDeps;
  private readonly base: URL;
  private readonly timeoutMs: number;
  private readonly maxAnswerBytes: number;
  private readonly agent: HttpAgent | HttpsAgent;
  // the token for the credentials; undefined until there is one, and after it was refused
  private token: string | undefined = undefined;

  constructor(deps: EtcdGatewayDeps, options: EtcdGatewayOptions = {}) {
    this.deps = known(deps, DEPS);
    known(options, OPTIONS);
    this.base = new URL(deps.endpoint);
    this.timeoutMs = options.timeoutMs ?? TIMEOUT_MS;
    this.maxAnswerBytes = options.maxAnswerBytes ?? MAX_ANSWER_BYTES;
    const keepAlive = { keepAlive: true, maxSockets: 4 };
    this.agent =
      this.base.protocol === 'https:'
        ? new HttpsAgent({ ...keepAlive, ...TRUST, ...deps.tls })
        : new HttpAgent(keepAlive);
  }

  /**
   * Whether the endpoint is an etcd. A server of this project identifies itself in the answer to a version request.
   * @throws ClientError UNAVAILABLE if the endpoint does not answer
   */
  async isEtcd(options: CallOptions = {}): Promise<boolean> {
    const { status, text, server } = await this.exchange('GET', '/version', undefined, options, 'not-applied');
    if (status !== OK || server.startsWith('understudy/')) return false;
    try {
      const version = JSON.parse(text) as Record<string, unknown>;
      // Some servers of this project have a field of their own instead of the header.
      return typeof version['etcdserver'] === 'string' && version['understudy'] === undefined;
    } catch {
      return false;
    }
  }

  /** Reads a range. @throws ClientError */
  async range(keys: Bytes | KeyRange, options: RangeFields & CallOptions = {}): Promise<RangeResult> {
    const request = rangeRequest(keys, options);
    return rangeResult(await this.ask(KVService.methods.range, request, options, 'not-applied'));
  }

  /** Executes a transaction without retries. @throws ClientError */
  async txn(txn: TxnSpec, options: CallOptions = {}): Promise<TxnResult> {
    return txnResult(await this.ask(KVService.methods.txn, txnRequest(txn), options, 'unknown'));
  }

  /** Closes all connections. */
  async close(): Promise<void> {
    this.agent.destroy();
  }

  /** `lost` is the outcome of a request whose answer never came. */
  private async ask<I extends object, O extends object>(
    method: MethodDescriptor<I, O>,
    request: I,
    options: CallOptions,
    lost: Outcome,
  ): Promise<O> {
    // An existing token may have expired, or the server may have restarted; a new one is good.
    for (let again = this.token !== undefined; ; again = false) {
      if (this.token === undefined) await this.authenticate(options);
      try {
        return await this.call(method, request, options, lost);
      } catch (error) {
        const refused = error instanceof ClientError && error.code === 'UNAUTHENTICATED';
        if (!refused || !again) throw error;
        this.token = undefined;
      }
    }
  }

  private async authenticate(options: CallOptions): Promise<void> {
    const { auth } = this.deps;
    if (auth === undefined) return;
    const credentials = { name: auth.user, password: auth.password };
    const { token } = await this.call(AuthService.methods.authenticate, credentials, options, 'not-applied');
    this.token = token;
  }

  private async call<I extends object, O extends object>(
    method: MethodDescriptor<I, O>,
    request: I,
    options: CallOptions,
    lost: Outcome,
  ): Promise<O> {
    const path = method.http[0]?.path as string;
    const { status, text } = await this.exchange('POST', path, stringifyJson(method.input, request), options, lost);
    if (status !== OK) throw this.refusal(status, text, lost);
    try {
      return parseJson(method.output, text);
    } catch (cause) {
      throw this.failed('INTERNAL', `${path} answered something else: ${(cause as Error).message}`, lost, cause);
    }
  }

  private refusal(status: number, text: string, lost: Outcome): ClientError {
    let answer: { error?: unknown; message?: unknown; code?: unknown } = {};
    try {
      answer = (JSON.parse(text) ?? {}) as typeof answer;
    } catch {
      // The body is a proxy's page, or empty.
    }
    const { code } = answer;
    // From 3.6 on, etcd puts the text in `message` only.
    const error = answer.error ?? answer.message;
    if (typeof error !== 'string') {
      return this.failed('UNAVAILABLE', `the gateway answered with status ${status}`, lost);
    }
    const name = etcdErrorName(error);
    const known =
      name === undefined
        ? new RpcError(typeof code === 'number' ? toStatusCode(code) : StatusCode.UNKNOWN, error, { outcome: lost })
        : RpcError.from(etcdErrors[name]);
    return serverError(known, this.deps.endpoint);
  }

  private failed(code: ClientError['code'], text: string, outcome: Outcome, cause?: unknown): ClientError {
    return new ClientError(code, text, { outcome, retryable: true, endpoint: this.deps.endpoint, cause });
  }

  private exchange(
    method: 'GET' | 'POST',
    path: string,
    body: string | undefined,
    { signal, timeoutMs = this.timeoutMs }: CallOptions,
    lost: Outcome,
  ): Promise<Answer> {
    const limit = limitTime(timeoutMs, signal);
    const send = this.base.protocol === 'https:' ? httpsRequest : httpRequest;
    const request = send(new URL(path, this.base), {
      method,
      agent: this.agent,
      signal: limit.signal,
      headers: {
        ...(body === undefined
          ? {}
          : { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) }),
        ...(this.token === undefined ? {} : { authorization: this.token }),
      },
    });
    const answer = new Promise<Answer>((resolve, reject) => {
      const fail = (cause: Error): void => {
        const { endpoint } = this.deps;
        if (signal?.aborted === true) {
          reject(new ClientError('CANCELLED', 'the call was aborted', { outcome: lost, endpoint, cause }));
        } else if (limit.signal.aborted) {
          reject(this.failed('DEADLINE_EXCEEDED', `no answer within ${timeoutMs} ms`, lost, cause));
        } else {
          reject(this.failed('UNAVAILABLE', cause.message || String((cause as { code?: string }).code), lost, cause));
        }
      };
      request.on('error', fail);
      request.on('response', (response) => {
        const status = response.statusCode ?? 0;
        readText(response, this.maxAnswerBytes).then(
          (text) => resolve({ status, text, server: String(response.headers['server'] ?? '') }),
          fail,
        );
      });
      request.end(body);
    });
    return answer.finally(limit.end);
  }
}

async function readText(response: IncomingMessage, maxBytes: number): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > maxBytes) throw new Error(`the answer has more than ${maxBytes} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}
