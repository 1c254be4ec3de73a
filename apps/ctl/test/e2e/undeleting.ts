// What the tests of undelete have in common: keys to delete, and a way to act at the moment of a transaction.
import { Client, type TxnSpec } from '@understudy/client';
import { vi } from 'vitest';

/** Each key gets the value `old`. Resolves with the revision afterwards. */
export async function putAll(client: Client, prefix: string, names: readonly string[]): Promise<number> {
  await Promise.all(names.map((name) => client.put(prefix + name, 'old')));
  return (await client.get(prefix)).header.revision;
}

/** The values by their keys, without the prefix. */
export async function textsUnder(client: Client, prefix: string): Promise<Record<string, string>> {
  const { kvs } = await client.getAll(prefix);
  return Object.fromEntries(kvs.map((kv) => [kv.keyText().slice(prefix.length), kv.text()]));
}

/** Runs `before` ahead of the next transaction in this process, and `after` behind the next one that is applied. */
export function aroundNextTxn({ before, after }: Partial<Record<'before' | 'after', () => unknown>>): void {
  const { txn } = Client.prototype;
  const spy = vi.spyOn(Client.prototype, 'txn');
  spy.mockImplementation(async function (this: Client, spec: TxnSpec) {
    const first = before;
    before = undefined;
    await first?.();
    const result = await txn.call(this, spec);
    spy.mockRestore();
    await after?.();
    return result;
  } as Client['txn']);
}
