/** Writes a new key with each request, and remembers those that were acknowledged. */
import { KVService } from '@understudy/protocol';
import type { Machine } from '../machines/machine.js';
import type { HttpClient } from './http-client.js';

const ALL = { key: Buffer.from('k'), rangeEnd: Buffer.from('l'), keysOnly: true };

export class Writes {
  /** By key: the machine that the request was sent to. */
  readonly acknowledged = new Map<string, string>();
  private sent = 0;

  constructor(private readonly client: HttpClient) {}

  /** Resolves with whether the write was acknowledged. */
  async put(machine: Machine, valueBytes = 1): Promise<boolean> {
    const key = `k${++this.sent}`;
    const request = { key: Buffer.from(key), value: Buffer.alloc(valueBytes, key) };
    const answer = await this.client.call(machine, KVService.methods.put, request);
    if (answer !== null) this.acknowledged.set(key, machine.name);
    return answer !== null;
  }

  /** Resolves with null if the read fails. */
  async keysAt(machine: Machine, { serializable = false } = {}): Promise<Set<string> | null> {
    const answer = await this.client.call(machine, KVService.methods.range, { ...ALL, serializable });
    return answer && new Set(answer.kvs.map(({ key }) => Buffer.from(key).toString()));
  }

  /** The other keys are no longer expected. */
  keepOnly(keys: ReadonlySet<string>): void {
    for (const key of this.acknowledged.keys()) if (!keys.has(key)) this.acknowledged.delete(key);
  }
}
