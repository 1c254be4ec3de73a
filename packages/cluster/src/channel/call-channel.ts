/** Calls that one replica sends to the leader. Each is sent at most once. A result travels as a structured clone. */

import { deserialize } from 'node:v8';
import { withTimeout } from '@understudy/waiting';
import type { Dial } from '../net/dial.js';
import { ClusterError } from '../runtime/errors.js';
import { encodeClone } from '../state/clone-format.js';
import { Channel, MAX_PAYLOAD_BYTES, OTHER_SECRET } from './channel.js';
import { toClusterError } from './to-cluster-error.js';

export const CALLS_PATH = '/v1/calls';

const MAX_PENDING_CALLS = 16_384;
const MAX_BUFFERED_BYTES = 64 * 1024 * 1024;
/** The leader's own timeout should arrive first, since it knows the outcome better. */
const GRACE_MS = 250;

export interface RemoteCall<Request> {
  /** An address may lead to another cluster with the same secret. */
  readonly clusterId: string;
  readonly request: Request;
  readonly timeoutMs: number;
}

type Question<Request> = RemoteCall<Request> & { readonly id: number };

interface Reply {
  readonly id: number;
  readonly error?: Pick<ClusterError, 'code' | 'message' | 'outcome'>;
}

export type ServedChannel<Request> = Channel<Reply, Question<Request>>;

/** The calls to one machine. */
export class CallChannel<Request> {
  readonly url: string;
  readonly #channel: Channel<Question<Request>, Reply>;
  readonly #pending = new Map<number, (answer: [Reply, Uint8Array] | null) => void>();
  #lastId = 0;
  #isRetired = false;

  constructor(url: string, secrets: readonly Uint8Array[], dial: Dial) {
    this.url = url;
    this.#channel = Channel.dial(`${url}${CALLS_PATH}`, secrets, dial);
    this.#channel.on('message', (reply, payload) => this.#pending.get(reply.id)?.([reply, payload]));
    this.#channel.on('close', () => {
      for (const settle of this.#pending.values()) settle(null);
    });
  }

  get isClosed(): boolean {
    return this.#channel.isClosed;
  }

  /** Rejects with ClusterError. */
  async call(call: RemoteCall<Request>, payload: Uint8Array | undefined): Promise<unknown> {
    const channel = this.#channel;
    const untilMs = performance.now() + call.timeoutMs;
    if ((await withTimeout(channel.opened, call.timeoutMs)) === undefined)
      throw new ClusterError('unavailable', `${this.url} does not answer`);
    if (this.#pending.size >= MAX_PENDING_CALLS || channel.bufferedBytes > MAX_BUFFERED_BYTES)
      throw new ClusterError('overloaded', `too many calls are waiting for ${this.url}`);
    this.#lastId += 1;
    const id = this.#lastId;
    const timeoutMs = Math.max(1, Math.ceil(untilMs - performance.now()));
    if (!channel.send({ ...call, id, timeoutMs }, payload)) throw await this.#lost('not-applied');
    const answer = await withTimeout(
      new Promise<[Reply, Uint8Array] | null>((resolve) => this.#pending.set(id, resolve)),
      timeoutMs + GRACE_MS,
    );
    this.#pending.delete(id);
    this.#closeIfDone();
    if (answer === undefined)
      throw new ClusterError('timeout', `${this.url} has not answered in time`, { outcome: 'unknown' });
    if (answer === null) throw await this.#lost('unknown');
    const [{ error }, result] = answer;
    if (error !== undefined) throw new ClusterError(error.code, error.message, error);
    return deserialize(result);
  }

  /** Closes the connection when no call waits for its answer any more, and at the latest after `graceMs`. */
  async retire(graceMs: number): Promise<void> {
    this.#isRetired = true;
    this.#closeIfDone();
    await withTimeout(this.#channel.closed, graceMs);
    this.#channel.close('it has not answered, and the leader has changed or this replica stops');
  }

  #closeIfDone(): void {
    if (this.#isRetired && this.#pending.size === 0) this.#channel.close('the connection is no longer needed');
  }

  async #lost(outcome: ClusterError['outcome']): Promise<ClusterError> {
    const reason = await this.#channel.closed;
    return new ClusterError(reason === OTHER_SECRET ? 'wrong-secret' : 'unavailable', `${this.url}: ${reason}`, {
      outcome,
    });
  }
}

export function serveCalls<Request>(
  channel: ServedChannel<Request>,
  answer: (call: RemoteCall<Request>, payload: Uint8Array) => Promise<unknown>,
): void {
  channel.on('message', ({ id, ...call }, payload) => {
    answer(call, payload)
      .then(encodeResult)
      .then(
        (result) => channel.send({ id }, result),
        (error: unknown) => {
          const { code, message, outcome } = toClusterError(error);
          channel.send({ id, error: { code, message, outcome } });
        },
      );
  });
}

function encodeResult(result: unknown): Uint8Array {
  const bytes = encodeClone(result);
  if (bytes.length <= MAX_PAYLOAD_BYTES) return bytes;
  throw new ClusterError(
    'too-large',
    `the result has ${bytes.length} bytes, and at most ${MAX_PAYLOAD_BYTES} are forwarded`,
    { outcome: 'unknown' },
  );
}
