/** The least of a client of Kubernetes' API, with a token that may do everything. */
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

type Method = 'GET' | 'POST' | 'PATCH' | 'DELETE';

type OnChange<T> = (object: T, isGone: boolean) => void;

interface FollowOptions {
  /** Called before all objects are reported anew. Deletions since the last watch are not reported. */
  readonly onList?: () => void;
  /** Once it is aborted, a watch that ends is not started again. */
  readonly signal?: AbortSignal;
}

export class KubeApi {
  readonly #url: string;
  readonly #token: string;
  readonly #agent: Agent;

  constructor(url: string, token: string, ca: Buffer) {
    this.#url = url;
    this.#token = token;
    this.#agent = new Agent({ keepAlive: true, ca });
  }

  /** Throws with the server's text if the status is not one of success. */
  async call<T = unknown>(method: Method, path: string, body?: object): Promise<T> {
    const response = await this.#open(method, path, body);
    const answer = await text(response);
    if ((response.statusCode ?? 0) >= 300) throw new Error(`${method} ${path}: ${response.statusCode} ${answer}`);
    return (answer.startsWith('{') ? JSON.parse(answer) : answer) as T;
  }

  /** Reports each object of the collection, and then each change. */
  async follow<T>(path: string, onChange: OnChange<T>, { onList, signal }: FollowOptions = {}): Promise<void> {
    // It fails while the server is away, which a scenario may ask for.
    for (; !signal?.aborted; await sleep(500)) await this.#listAndWatch(path, onChange, onList).catch(() => undefined);
  }

  async #listAndWatch<T>(path: string, onChange: OnChange<T>, onList?: () => void): Promise<void> {
    const { items, metadata } = await this.call<{ items: T[]; metadata: { resourceVersion: string } }>('GET', path);
    onList?.();
    for (const item of items) onChange(item, false);
    const input = await this.#open(
      'GET',
      `${path}?watch=1&timeoutSeconds=86400&resourceVersion=${metadata.resourceVersion}`,
    );
    for await (const line of createInterface({ input })) {
      const { type, object } = JSON.parse(line) as { type?: string; object?: T };
      if (type === 'ERROR' || object === undefined) return;
      onChange(object, type === 'DELETED');
    }
  }

  #open(method: Method, path: string, body?: object): Promise<IncomingMessage> {
    const payload = body === undefined ? '' : JSON.stringify(body);
    const headers = {
      authorization: `Bearer ${this.#token}`,
      'content-type': method === 'PATCH' ? 'application/strategic-merge-patch+json' : 'application/json',
      'content-length': Buffer.byteLength(payload),
    };
    return new Promise((resolve, reject) => {
      request(`${this.#url}${path}`, { method, headers, agent: this.#agent }, resolve).on('error', reject).end(payload);
    });
  }
}
