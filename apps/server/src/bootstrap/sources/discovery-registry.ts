/**
 * The keys of one token at a discovery service. It is asked by gRPC, as by etcd: a JSON gateway may be switched off, and
 * does not take a certificate for a user. Each call is retried until the service answers it.
 */
import { posix } from 'node:path';
import { ConfigError } from '@understudy/data-dir';
import { etcdErrors, KVService, type MethodDescriptor, PutRequest, RangeRequest, RpcError } from '@understudy/protocol';
import { logIn } from '@understudy/protocol/internal';
import type { DiscoveryConfig } from '../../config/discovery-flags.js';
import { grpcCall } from '../../net/grpc-call.js';
import type { Waiting } from './waiting.js';

export interface StoredKey {
  /** The key without the prefix. */
  readonly key: string;
  readonly value: string;
  readonly createRevision: number;
}

export class DiscoveryRegistry {
  readonly prefix: string;
  readonly #discovery: DiscoveryConfig;
  readonly #waiting: Waiting;
  /** Null: the next call logs in first. Undefined: no token is needed. */
  #token: string | undefined | null = null;

  constructor(discovery: DiscoveryConfig, waiting: Waiting) {
    this.prefix = posix.join('/_etcd/registry', discovery.token, '/');
    this.#discovery = discovery;
    this.#waiting = waiting;
  }

  /** Reads keys by their names below the prefix. Without `end`, it reads one key. */
  async range(from: string, end?: string): Promise<readonly StoredKey[]> {
    const ending = end === undefined ? {} : { rangeEnd: Buffer.from(this.prefix + end) };
    const request = RangeRequest.create({ key: Buffer.from(this.prefix + from), ...ending });
    const { kvs } = await this.#call(KVService.methods.range, request);
    return kvs.map(({ key, value, createRevision }) => ({
      key: Buffer.from(key).toString().slice(this.prefix.length),
      value: Buffer.from(value).toString().trim(),
      createRevision,
    }));
  }

  async put(key: string, value: string): Promise<void> {
    const request = PutRequest.create({ key: Buffer.from(this.prefix + key), value: Buffer.from(value) });
    await this.#call(KVService.methods.put, request);
  }

  /** Throws ConfigError for a wrong password. */
  async #call<I extends object, O extends object>(method: MethodDescriptor<I, O, 'unary'>, request: I): Promise<O> {
    const { endpoints, tls, requestTimeoutMs: timeoutMs } = this.#discovery;
    for (;;) {
      const causes: string[] = [];
      for (const endpoint of endpoints) {
        try {
          if (this.#token === null) this.#token = await this.#logIn(endpoint);
          const options = { tls, timeoutMs, token: this.#token };
          return method.output.decode(await grpcCall(endpoint, method.path, method.input.encode(request), options));
        } catch (error) {
          if (isError(error, etcdErrors.authFailed))
            throw ConfigError.forFlag('discovery-user', `${endpoint}: ${error.text}`);
          this.#token = null;
          causes.push(`${endpoint}: ${causeOf(error as Error, endpoint)}`);
        }
      }
      await this.#waiting.pause(causes.join('; '));
    }
  }

  async #logIn(endpoint: string): Promise<string | undefined> {
    const { user, tls, requestTimeoutMs: timeoutMs } = this.#discovery;
    if (user === null) return undefined;
    return logIn(user, (path, request) => grpcCall(endpoint, path, request, { tls, timeoutMs }));
  }
}

function isError(error: unknown, { text }: { readonly text: string }): error is RpcError {
  return error instanceof RpcError && error.text === text;
}

/** The same text for the same fault, with the flag that may fix it. */
function causeOf(error: Error, endpoint: string): string {
  if (isError(error, etcdErrors.userEmpty))
    return 'it has authentication enabled; give --discovery-user or --discovery-cert';
  const text = error.message;
  const isCut = /closed|ECONNRESET|EPIPE|Protocol error/.test(text);
  if (!isCut) return text;
  const hint = endpoint.startsWith('http:') ? 'if it has TLS, give --discovery-cacert' : 'it may need --discovery-cert';
  return `the connection was closed without an answer; ${hint}`;
}
