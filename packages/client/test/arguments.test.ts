// What plain JavaScript passes where TypeScript would have said no.
import { KVService } from '@understudy/protocol';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Client, type ClientError, compare, op } from '../src/index.js';
import { FakeCluster } from './fake/fake-cluster.js';

/** Takes anything, as a program without types does. */
type Untyped = { [name: string]: Untyped } & ((...words: unknown[]) => Promise<unknown>);

let cluster: FakeCluster;
let client: Client;
beforeAll(async () => {
  cluster = await FakeCluster.start(1);
  client = new Client({ endpoints: cluster.endpoints });
});
afterAll(async () => {
  await client.close();
  await cluster.close();
});

const CALLS: readonly [string, (client: Untyped) => unknown, string][] = [
  ['a number as the value', (c) => c['put']?.('k', 5), 'value is 5; it is text or bytes'],
  ['no value', (c) => c['put']?.('k'), 'value is undefined; it is text or bytes'],
  ['an object as the value', (c) => c['put']?.('k', { a: 1 }), 'value is an object; it is text or bytes'],
  [
    'an option of another call',
    (c) => c['put']?.('k', 'v', { ttl: 10 }),
    'ttl is not an option here; there are timeoutMs,',
  ],
  ['text for a flag', (c) => c['put']?.('k', 'v', { prevKv: 'yes' }), 'prevKv is "yes"; it is true or false'],
  ['a lease of text', (c) => c['put']?.('k', 'v', { lease: '77' }), 'lease is "77"; it is a bigint, or a whole number'],
  ['no key', (c) => c['get']?.(), 'key is undefined; it is text or bytes'],
  ['a limit of text', (c) => c['getAll']?.('k', { limit: '5' }), 'limit is "5"; it is a whole number'],
  ['another order', (c) => c['getAll']?.('k', { order: 'desc' }), 'order is "desc"; it is one of ascend, descend'],
  ['a misspelt end', (c) => c['delete']?.({ from: 'a', too: 'b' }), 'too is not an option here; there are key, prefix'],
  [
    'an end without a value',
    (c) => c['delete']?.({ from: 'a', to: undefined }),
    'to is undefined; it is text or bytes',
  ],
  ['a range of everything', (c) => c['delete']?.({ prefix: 'a', from: 'b' }), 'the range is an object; it is a key'],
  [
    'a put that was made',
    (c) => c['txn']?.({ success: [Promise.resolve()] }),
    'success[0] is an object; it is made by',
  ],
  ['another retry mode', (c) => c['get']?.('k', { retry: 'always' }), 'retry is "always"; it is one of safe'],
  ['no signal', (c) => c['get']?.('k', { signal: {} }), 'signal is an object; it is an AbortSignal'],
  ['a name of a number', (c) => c['auth']?.['userGet']?.(7), 'name is 7; it is a text'],
  ['half a second', (c) => c['lease']?.['grant']?.(0.5), 'ttl is 0.5; it is a whole number'],
  ['no endpoint', (c) => c['maintenance']?.['defragment']?.(), 'endpoint is undefined; it is a text'],
  ['no name of a lock', (c) => c['lock']?.(), 'name is undefined; it is a text'],
  ['a field of text', (c) => c['call']?.(KVService.methods.range, { key: 'k' }), 'key is "k"; it is bytes'],
];

describe('a call', () => {
  it.each(CALLS)('with %s is refused, as a rejection, and sends nothing', async (_what, make, message) => {
    const error = await (make(client as unknown as Untyped) as Promise<unknown>).catch((caught: ClientError) => caught);
    expect(error).toMatchObject({ code: 'INVALID_ARGUMENT', outcome: 'not-applied' });
    expect((error as ClientError).message).toContain(message);
    expect(cluster.member(0).calls).toEqual([]);
  });
});

describe('requests that are built without a call', () => {
  it.each([
    ['an operator', () => compare.version('k', '>=' as '>', 2), 'operator is ">="; it is one of =, !=, >, <'],
    ['a version', () => compare.version('k', '=', '2' as never), 'version is "2"; it is a whole number'],
    ['a value', () => op.put('k', 5 as never), 'value is 5; it is text or bytes'],
    ['a filter', () => client.watch('k', { ignore: 'gets' as 'puts' }), 'ignore is "gets"; it is one of puts, deletes'],
    [
      'the endpoints',
      () => new Client({ endpoints: 'localhost' as never }),
      'endpoints is "localhost"; it is a list of',
    ],
    ['a client', () => new Client({ endpoints: ['a'], timeoutMs: 5 } as never), 'timeoutMs is not an option here'],
    ['options', () => new Client({ endpoints: ['a'] }, { timeout: 5 } as never), 'timeout is not an option here'],
  ])('throw if %s is invalid', (_what, make, message) => {
    expect(make).toThrow(message);
  });
});

it.each([
  [{ auth: { username: 'app', password: 'secret' } }, 'auth.user is undefined'],
  [{ tls: { rootCertificate: 'PEM' } }, 'use tls.ca'],
])('the names of the package etcd3 are refused: %j', (deps, message) => {
  expect(() => new Client({ endpoints: ['127.0.0.1:1'], ...(deps as object) })).toThrow(message);
});
