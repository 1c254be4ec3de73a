/** A client that calls a member's dispatcher, with the client certificate of root. It cannot call a standby. */
import type { MethodDescriptor } from '@understudy/protocol';
import type { Client } from './client.js';
import type { Fleet } from './fleet.js';
import type { Machine } from './machine.js';

const TIMEOUT_MS = 1_000;

export class DirectClient implements Client {
  constructor(
    private readonly fleet: Fleet,
    private readonly timeoutMs = TIMEOUT_MS,
  ) {}

  call<Input extends object, Output extends object>(
    machine: Machine,
    method: MethodDescriptor<Input, Output>,
    fields: Partial<Input> = {},
    timeoutMs = this.timeoutMs,
  ): Promise<Output | null> {
    const request = method.input.create(fields);
    const call = { raw: method.input.encode(request), timeoutMs, commonName: 'root' };
    const answer = machine.call(async ({ dispatcher }) => (await dispatcher.unary(method, request, call)) as Output);
    // A machine without power never answers.
    return Promise.race([answer.catch(() => null), this.fleet.pause(timeoutMs).then(() => null)]);
  }
}
