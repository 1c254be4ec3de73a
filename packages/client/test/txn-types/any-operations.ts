// Transactions whose operations are known only at run time. These uses must compile.
import { type Client, compare, op, type TxnBuilder, type TxnSpec } from '@understudy/client';

type Operation = NonNullable<TxnSpec['success']>[number];

export async function aListThatGrows(client: Client, stale: string[], more: Operation[]) {
  const success = [op.put('a', '1')];
  for (const key of stale) success.push(op.delete(key));
  success.push(...more, op.get('a'));
  const { succeeded, responses } = await client.txn({ success });
  const last = succeeded ? responses[success.length - 1] : undefined;
  return last?.type === 'range' ? last.result.kvs : [];
}

export function listsThatAreJoined(keys: string[], more: Operation[]) {
  return keys.map((key) => op.put(key, '1')).concat(op.get('a'), more, op.txn({}));
}

export function oneOfTwo(value: string | null) {
  let change = op.delete('a');
  if (value !== null) change = op.put('a', value);
  return [change.requestPut?.key, change.requestDeleteRange?.key];
}

export async function aBuilderThatIsAssignedAgain(client: Client, keys: string[]) {
  const audited = (txn: TxnBuilder): TxnBuilder => txn.do(op.put('audit', '1'));
  let txn = client
    .txn()
    .when(compare.version('a', '=', 0))
    .do(op.get('a'));
  for (const key of keys) txn = txn.do(op.put(key, '1')).otherwise(op.get(key));
  txn = audited(keys.length > 0 ? txn : client.txn());
  return keys.reduce((built, key) => built.do(op.delete(key)), txn).commit();
}

export async function aBuilderChangedInPlace(client: Client) {
  const txn = client.txn();
  txn.do(op.get('a'));
  const [first] = (await txn.commit()).responses;
  return first?.type === 'range' ? first.result.count : 0;
}

export async function resultsOfAnyKind(client: Client) {
  let result = await client.txn({ success: [op.put('a', '1')] });
  const kinds = result.responses.map((response) => (response.type === 'delete' ? response.result.deleted : 0));
  for (const response of result.responses) if (response.type === 'range') kinds.push(response.result.count);
  result = await client.txn({ success: [op.put('a', '2'), op.get('a')], failure: [op.get('b')] });
  return [kinds, result.responses[0]?.type, result.responses[5]];
}

export async function nestedResults(client: Client) {
  const open = [...(await client.txn({ success: [op.get('a'), op.txn({})] })).responses];
  for (const response of open) if (response.type === 'txn') open.push(...response.result.responses);
  return open;
}

export async function arrayMethodsOnResults(client: Client) {
  const { responses } = await client.txn({ success: [op.get('a')], failure: [op.delete('a')] });
  const ranges = responses.filter((response) => response.type === 'range');
  return responses.reduce((sum, { type }) => sum + type.length, ranges[0]?.result.count ?? 0);
}

export const aWrappedOperation: typeof op.put = (key, value) => {
  const put = op.put(key, value, { prevKv: true });
  return put;
};

export function partsOfABuilder(builder: TxnBuilder, committer: Pick<TxnBuilder, 'commit'>) {
  const add = builder.do.bind(builder);
  add(op.get('a'));
  return committer.commit();
}

export async function* resultsByTheirFields(client: Client) {
  const txn = client.txn();
  txn.do(op.get('a'), op.put('a', '1'));
  for (const { result } of (await txn.commit()).responses) yield 'kvs' in result ? result.kvs : result.header;
}
