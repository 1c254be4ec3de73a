/** What the tests of locks and elections share. All of them use the name `l`. */
import { base64 } from '../json-call.js';

export const name = base64('l');
export const textOf = (field: unknown): string => Buffer.from(field as string, 'base64').toString();
export const hex = (id: string): string => BigInt(id).toString(16);

export function lockCalls(call: (path: string, body: object) => Promise<Record<string, unknown>>) {
  async function lease(ttl = 600): Promise<string> {
    return (await call('lease/grant', { TTL: ttl }))['ID'] as string;
  }

  /** Keys below `l/`, in the order in which they were made. */
  async function line(): Promise<string[]> {
    const range = { key: base64('l/'), range_end: base64('l0'), sort_target: 'CREATE', sort_order: 'ASCEND' };
    const kvs = ((await call('kv/range', range))['kvs'] ?? []) as { key: string }[];
    return kvs.map(({ key }) => textOf(key));
  }

  return { lease, line };
}
