import { connect as connectHttp2 } from 'node:http2';
import {
  Compare,
  CompareTarget,
  DeleteRangeRequest,
  encodeGrpcMessage,
  GrpcMessageReader,
  KVService,
  PutRequest,
  RangeRequest,
  SortOrder,
  TxnRequest,
  TxnResponse,
  WatchCreateRequest,
  WatchRequest,
  WatchResponse,
  WatchService,
} from '@understudy/protocol';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { openCall, unaryCall } from '../../../../packages/rpc-server/test/raw-http2.js';
import { base64 } from '../json-call.js';
import { type LoneServer, startLoneServer } from '../lone-server.js';

const KEYS = 12_000;
const OPS = 100;
const { txn, put, deleteRange } = KVService.methods;
const bytes = (text: string): Uint8Array => Buffer.from(text);

let lone: LoneServer;
let session: ReturnType<typeof connectHttp2>;

beforeAll(async () => {
  lone = await startLoneServer();
  session = connectHttp2(lone.clientUrl);
});
afterAll(async () => {
  session.destroy();
  await lone.end();
});

const rangeOf = (prefix: string) => ({ key: bytes(`${prefix}/`), rangeEnd: bytes(`${prefix}0`) });

async function putKeys(prefix: string): Promise<void> {
  await Promise.all(
    Array.from({ length: KEYS / OPS }, (_, part) => {
      const success = Array.from({ length: OPS }, (_, at) => ({
        requestPut: PutRequest.create({ key: bytes(`${prefix}/${part * OPS + at}`) }),
      }));
      return unaryCall(session, txn, TxnRequest.create({ success }));
    }),
  );
}

/** Puts the keys, deletes them all at once, and puts one more. */
async function makeEvents(prefix: string): Promise<void> {
  await putKeys(prefix);
  await unaryCall(session, deleteRange, DeleteRangeRequest.create(rangeOf(prefix)));
  await unaryCall(session, put, PutRequest.create({ key: bytes(`${prefix}/last`) }));
}

it('a watch over gRPC gets a deletion of very many keys in one message, and what follows it in order', async () => {
  const stream = openCall(session, WatchService.methods.watch);
  const createRequest = WatchCreateRequest.create({ key: bytes('g/'), rangeEnd: bytes('g0') });
  stream.write(encodeGrpcMessage(WatchRequest, WatchRequest.create({ createRequest })));
  const answers: WatchResponse[] = [];
  const reader = new GrpcMessageReader(2 ** 30);
  const done = new Promise<void>((resolve) => {
    stream.on('data', (chunk: Buffer) =>
      reader.push(chunk, (message) => {
        const answer = WatchResponse.decode(message);
        answers.push(answer);
        if (Buffer.from(answer.events.at(-1)?.kv?.key ?? []).toString() === 'g/last') resolve();
      }),
    );
  });
  await makeEvents('g');
  await done;
  // Puts before it may come with it.
  const deletions = answers.filter(({ events }) => events.some(({ type }) => type === 1));
  expect(deletions).toHaveLength(1);
  const deleted = deletions[0]?.events.filter(({ type }) => type === 1) ?? [];
  expect(new Set(deleted.map(({ kv }) => Buffer.from(kv?.key ?? []).toString())).size).toBe(KEYS);
  expect(answers.flatMap(({ events }) => events)).toHaveLength(2 * KEYS + 1);
  stream.close();
});

it('a watch over JSON gets a deletion of very many keys in one line, and what follows it in order', async () => {
  const gone = new AbortController();
  const response = await fetch(`${lone.clientUrl}/v3/watch`, {
    method: 'POST',
    body: JSON.stringify({ create_request: { key: base64('j/'), range_end: base64('j0') } }),
    signal: gone.signal,
  });
  const made = makeEvents('j');
  let text = '';
  for await (const chunk of response.body as AsyncIterable<Uint8Array>) {
    text += Buffer.from(chunk).toString('latin1');
    if (text.slice(-1000).includes(base64('j/last'))) break;
  }
  gone.abort();
  await made;
  const events = text
    .trim()
    .split('\n')
    .map((line) => (JSON.parse(line).result.events ?? []) as { type?: string; kv: { key: string } }[]);
  const deletions = events.filter((list) => list.some(({ type }) => type === 'DELETE'));
  expect(deletions.map((list) => list.filter(({ type }) => type === 'DELETE').length)).toEqual([KEYS]);
  expect(events.flat()).toHaveLength(2 * KEYS + 1);
});

/** The number of transactions applied out of the log. */
async function appliedTxns(): Promise<number> {
  const metrics = await (await fetch(`${lone.clientUrl}/metrics`)).text();
  return Number(/^etcd_mvcc_txn_total (\d+)$/m.exec(metrics)?.[1]);
}

it('a transaction that only reads is not logged, and has the same answer, if it compares very many keys first', async () => {
  await putKeys('t');
  const applied = await appliedTxns();
  expect(applied).toBeGreaterThan(0);
  const requestRange = RangeRequest.create(rangeOf('t'));
  const last = RangeRequest.create({ ...rangeOf('t'), sortOrder: SortOrder.DESCEND, limit: 7000 });
  const inner = TxnRequest.create({ success: [{ requestRange: last }] });
  const request = TxnRequest.create({ success: [{ requestRange }, { requestTxn: inner }] });
  const compare = [Compare.create({ ...rangeOf('t'), target: CompareTarget.VERSION, version: 1 })];
  const [plain, compared] = await Promise.all(
    [request, { ...request, compare }].map(async (asked) => {
      const { messages } = await unaryCall(session, txn, asked);
      return TxnResponse.decode(messages[0] as Uint8Array);
    }),
  );
  expect(await appliedTxns()).toBe(applied);
  expect(plain?.responses[0]?.responseRange).toMatchObject({ count: KEYS, more: false });
  expect(plain?.responses[0]?.responseRange?.kvs).toHaveLength(KEYS);
  expect(plain?.responses[1]?.responseTxn?.responses[0]?.responseRange?.kvs).toHaveLength(7000);
  expect(Buffer.compare(TxnResponse.encode(plain as TxnResponse), TxnResponse.encode(compared as TxnResponse))).toBe(0);
});
