// Transactions whose operations the compiler knows: each result has the type of its operation.
import { type Client, op, type RangeResult, type TxnBuilder, type TxnResultOf } from '@understudy/client';
import type { DeleteRangeRequest, RangeRequest } from '@understudy/protocol';

export async function resultsByPosition(client: Client): Promise<RangeResult | number> {
  const result = await client.txn({ success: [op.put('a', '1'), op.delete('b')], failure: [op.get('a')] });
  const kind: 'put' | 'range' = result.responses[0].type;
  if (!result.succeeded) return result.responses[0].result;
  // @ts-expect-error: the result of a put has no keys
  void result.responses[0].result.kvs;
  const [, deleted] = result.responses;
  return deleted.result.deleted + kind.length;
}

export async function resultsOfABuilder(client: Client) {
  const empty: TxnBuilder<[], []> = client.txn();
  const result = await empty.do(op.get('a')).otherwise(op.txn({})).do(op.put('a', '1')).commit();
  if (!result.succeeded) return result.responses[0].result.succeeded;
  return [result.responses[0].result.kvs, result.responses[1].result.prevKv];
}

export async function resultsOfAList(client: Client, keys: string[]) {
  const result = await client.txn({ success: keys.map((key) => op.get(key)) });
  return result.succeeded ? result.responses[0]?.result.kvs : undefined;
}

export function aResultAsArgument(result: TxnResultOf<[ReturnType<typeof op.get>], []>): number {
  return result.succeeded ? result.responses[0].result.count : 0;
}

export const keyOfAnOperation: Uint8Array = op.put('a', '1').requestPut.key;

export const exactOperations: ({ requestRange: RangeRequest } | { requestDeleteRange: DeleteRangeRequest })[] = [
  op.get('a'),
  op.delete('a'),
];
export const exactFunction: (key: string) => { requestRange: RangeRequest } = op.get;
// @ts-expect-error: a put is not a get
export const wrongOperation: { requestRange: RangeRequest } = op.put('a', '1');

export async function* iteratedResults(client: Client, keys: string[]) {
  const { responses } = await client.txn({ success: keys.map((key) => op.get(key)) });
  for (const { result } of responses) {
    yield result.kvs.map((kv) => kv.version);
    // @ts-expect-error: a get deletes nothing
    void result.deleted;
  }
}

export async function resultsWithoutAFailureBranch(client: Client) {
  const [read, deleted] = (await client.txn({ success: [op.get('a'), op.delete('a')] })).responses;
  return [read?.result.count, deleted?.result.deleted];
}

export function anExactResult(client: Client): Promise<TxnResultOf<[{ requestRange: RangeRequest }], []>> {
  return client.txn({ success: [op.get('a')] });
}
