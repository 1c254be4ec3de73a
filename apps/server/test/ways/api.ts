/**
 * The API through one port and protocol. A method is named by its path in the JSON gateway, where `/v3/` may be left out.
 * A failure is an answer like any other: `{ error, code }`.
 */
import { EventEmitter, once } from 'node:events';
import { type MethodDescriptor, services } from '@understudy/protocol';
import { expect } from 'vitest';
import type { Port } from './port.js';
import { CONNECT, type Connection, type Json, type Metadata, type Protocol, type Sender } from './protocols.js';

export const METHODS: ReadonlyMap<string, MethodDescriptor> = new Map(
  services
    .flatMap((service) => Object.values<MethodDescriptor>(service.methods))
    .flatMap((method) => method.http.map(({ path }) => [path, method] as const)),
);
export const ALL_KEYS = { key: 'AA==', range_end: 'AA==' };

export interface OpenCall extends Sender {
  /** All so far. */
  readonly answers: readonly Json[];
  /** Resolves with the first answer that it has not returned yet. */
  next(): Promise<Json>;
  /** Resolves with all answers at the end of the call. */
  all(): Promise<Json[]>;
}

export class Api {
  readonly #port: Port;
  #connection: Connection | null = null;

  constructor(
    port: Port,
    readonly protocol: Protocol,
  ) {
    this.#port = port;
  }

  /** Sends the request. A bidirectional stream stays open for more. */
  open(name: string, request: object, metadata: Metadata = {}): OpenCall {
    const path = name.startsWith('/') ? name : `/v3/${name}`;
    const method = METHODS.get(path) ?? expect.fail(`no method has the path ${path}`);
    const answers: Json[] = [];
    const changes = new EventEmitter();
    let read = 0;
    let isOver = false;
    const add = (answer: Json | undefined, isLast: boolean): void => {
      if (answer !== undefined && !isOver) answers.push(answer);
      isOver ||= isLast;
      changes.emit('change');
    };
    this.#connection ??= CONNECT[this.protocol](this.#port);
    const sender = this.#connection.open(
      { method, path, ...metadata },
      {
        message: (answer) => add(answer, false),
        end: (status) => add(status && { error: status.text, code: status.code }, true),
      },
    );
    sender.send(request);
    if (method.kind !== 'bidi') sender.halfClose();
    return {
      ...sender,
      answers,
      async next() {
        while (read === answers.length && !isOver) await once(changes, 'change');
        return answers[read++] ?? expect.fail(`${path} has ended without another answer`);
      },
      async all() {
        while (!isOver) await once(changes, 'change');
        return answers;
      },
    };
  }

  /** Resolves with the first answer. */
  readonly call = (name: string, request: object, token?: string): Promise<Json> =>
    this.open(name, request, { token }).next();

  /** The same for a call that must succeed. */
  readonly must = async (name: string, request: object, token?: string): Promise<Json> => {
    const answer = await this.call(name, request, token);
    expect(answer['error'], name).toBeUndefined();
    return answer;
  };

  async revision(token?: string): Promise<number> {
    const { header } = await this.must('kv/range', { key: ALL_KEYS.key }, token);
    return Number((header as Json)['revision']);
  }

  /** Deletes all leases and keys. */
  async clear(): Promise<void> {
    const { leases = [] } = await this.must('lease/leases', {});
    await Promise.all((leases as Json[]).map((lease) => this.must('lease/revoke', lease)));
    await this.must('kv/deleterange', ALL_KEYS);
  }

  /** Ends the open calls. The next call connects again. */
  disconnect(): void {
    this.#connection?.close();
    this.#connection = null;
  }
}
