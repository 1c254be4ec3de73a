import { createServer, get, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { PassThrough } from 'node:stream';
import {
  DeleteRangeResponse,
  KeyValue,
  LeaseTimeToLiveResponse,
  type MessageType,
  RangeResponse,
  stringifyJson,
  TxnResponse,
} from '@understudy/protocol';
import { describe, expect, it } from 'vitest';
import { AnswerPieces, lengthIfShort } from '../src/calls/answer-pieces.js';
import { StreamedList } from '../src/calls/streamed-list.js';
import { answerInPieces, writePieces } from '../src/http/http-answer.js';
import { accountOf } from '../src/http/response-memory.js';
import { CallAccount } from '../src/memory/call-account.js';
import { memoryOf } from '../src/memory/client-memory.js';

const header = { clusterId: 7, memberId: 8, revision: 9, raftTerm: 2 };
const keyValues = (count: number, bytes: number): KeyValue[] =>
  Array.from({ length: count }, (_, at) =>
    KeyValue.create({ key: Buffer.from(`key-${at}`), value: Buffer.alloc(bytes, at), version: at }),
  );

const LONG: [string, MessageType<object>, object][] = (
  [
    ['many keys', RangeResponse, { header, kvs: keyValues(5000, 3), more: true, count: 9000 }],
    ['large values', RangeResponse, { header, kvs: keyValues(9, 300_000), count: 9 }],
    ['deleted keys', DeleteRangeResponse, { header, deleted: 2000, prevKvs: keyValues(2000, 10) }],
    [
      'a transaction with many keys',
      TxnResponse,
      {
        header,
        succeeded: true,
        responses: [
          { responsePut: { header, prevKv: undefined } },
          { responseRange: RangeResponse.create({ header, kvs: keyValues(3000, 5), count: 3000 }) },
          { responseTxn: TxnResponse.create({ responses: [{ responseRange: RangeResponse.create({ count: 2 }) }] }) },
        ],
      },
    ],
    ['keys of a lease', LeaseTimeToLiveResponse, { keys: keyValues(1500, 0).map(({ key }) => key) }],
  ] as [string, MessageType<object>, object][]
).map(([name, type, init]) => [name, type, type.create(init)]);

/** Gives out its elements a few at a time, and now and then none. */
class Streamed extends StreamedList<KeyValue> {
  #measured = 0;
  #at = 0;
  closed = false;

  constructor(readonly all: readonly KeyValue[]) {
    super();
  }

  measure(add: (bytes: number) => void): boolean {
    const end = Math.min(this.#measured + 7, this.all.length);
    for (; this.#measured < end; this.#measured++) add(KeyValue.sizeOf(this.all[this.#measured] as KeyValue));
    return end < this.all.length;
  }

  next(): readonly KeyValue[] | null {
    if (this.#at >= this.all.length) return null;
    const from = this.#at;
    this.#at += from % 3 === 0 ? 5 : 4;
    return this.all.slice(from, this.#at);
  }

  close(): void {
    this.closed = true;
  }
}

const concatenated = (type: MessageType<object>, answer: object) => {
  const pieces = new AnswerPieces(type, answer);
  for (const _ of pieces.measure());
  const encoded = [...pieces.encoded()];
  return { bytes: pieces.bytes, encoded, whole: Buffer.concat(encoded), json: [...pieces.json()] };
};

describe('a long answer', () => {
  it.each(LONG)('of %s has the same bytes in pieces as when it is encoded at once', (_name, type, answer) => {
    expect(lengthIfShort(type, answer)).toBeNull();
    const { bytes, encoded, whole, json } = concatenated(type, answer);
    // As bytes: to compare large values as objects takes seconds.
    expect(Buffer.compare(whole, type.encode(answer))).toBe(0);
    expect(bytes).toBe(type.sizeOf(answer));
    expect(Math.max(...encoded.map(({ length }) => length))).toBeLessThan(400_000);
    expect(json.join('')).toBe(stringifyJson(type, answer));
    expect(json.length).toBeGreaterThan(2);
  });

  it('may be short but for a list that is read while it is sent, also within a transaction', () => {
    const type = TxnResponse as MessageType<object>;
    const kvs = keyValues(50, 9);
    const answerWith = (list: () => object): object => {
      const responseRange = (): object => ({ header, kvs: list(), more: false, count: 50 });
      const responseTxn = { header, succeeded: false, responses: [{ responseRange: responseRange() }] };
      return { header, succeeded: true, responses: [{ responseRange: responseRange() }, { responseTxn }] };
    };
    const lists: Streamed[] = [];
    const streamed = (): Streamed => {
      const list = new Streamed(kvs);
      lists.push(list);
      return list;
    };
    const whole = answerWith(() => kvs);
    expect(lengthIfShort(type, whole)).toBe(type.sizeOf(whole));
    expect(lengthIfShort(type, answerWith(streamed))).toBeNull();
    const pieces = new AnswerPieces(type, answerWith(streamed));
    for (const _ of pieces.measure());
    expect(pieces.bytes).toBe(type.sizeOf(whole));
    expect(Buffer.compare(Buffer.concat([...pieces.encoded()]), type.encode(whole))).toBe(0);
    expect([...new AnswerPieces(type, answerWith(streamed)).json()].join('')).toBe(stringifyJson(type, whole));
    pieces.close();
    expect(lists.map(({ closed }) => closed)).toEqual([false, false, true, true, false, false]);
  });

  it('of many small parts has few pieces, since the sender lets other work run behind each', () => {
    const type = TxnResponse as MessageType<object>;
    const responses = Array.from({ length: 128 }, () => ({
      responseRange: RangeResponse.create({ header, kvs: keyValues(1, 3000), count: 1 }),
    }));
    const answer = type.create({ header, responses });
    const { bytes, encoded, whole, json } = concatenated(type, answer);
    expect(Buffer.compare(whole, type.encode(answer))).toBe(0);
    const most = Math.ceil(bytes / (64 * 1024));
    expect(encoded.length).toBeLessThanOrEqual(most);
    expect([...new AnswerPieces(type, answer).measure()].length).toBeLessThanOrEqual(most);
    expect(json.length).toBeLessThanOrEqual(2 * most);
  });

  it('whose list is not as long as it was measured is an error, not a wrong answer', () => {
    const kvs = keyValues(50, 9);
    const pieces = new AnswerPieces(RangeResponse as MessageType<object>, { kvs: new Streamed(kvs), count: 50 });
    for (const _ of pieces.measure());
    kvs.pop();
    expect(() => [...pieces.encoded()]).toThrow(/measured as \d+ bytes, and has \d+/);
  });

  it('is divided only if encoding it at once would block the event loop', () => {
    for (const kvs of [[], keyValues(3, 1_000_000), keyValues(1000, 10)]) {
      const answer = RangeResponse.create({ kvs });
      expect(lengthIfShort(RangeResponse as MessageType<object>, answer)).toBe(RangeResponse.sizeOf(answer));
    }
  });

  it('lets other work run in between, even if the client reads at once', async () => {
    const most = 10_000_000;
    let made = 0;
    let hasYielded = false;
    function* pieces(): Generator<string> {
      for (; !hasYielded && made < most; made++) yield 'x';
    }
    setImmediate(() => {
      hasYielded = true;
    });
    await writePieces(
      { write: () => true } as unknown as ServerResponse,
      pieces(),
      {},
      new CallAccount(memoryOf(new PassThrough())),
    );
    expect(made).toBeLessThan(most);
  });

  it('waits for a client that does not read', async () => {
    let made = 0;
    const many = 2000;
    function* pieces(): Generator<string> {
      for (; made < many; made++) yield 'x'.repeat(100_000);
    }
    const server = createServer((request, response) => {
      void answerInPieces(response, 200, 'text/plain', pieces(), {}, accountOf(request, response));
    }).listen(0, '127.0.0.1');
    try {
      const { port } = await new Promise<AddressInfo>((resolve) =>
        server.once('listening', () => resolve(server.address() as AddressInfo)),
      );
      const response = await new Promise<IncomingMessage>((resolve) => get({ port, host: '127.0.0.1' }, resolve));
      let last = -1;
      // It has come to rest: nothing was made in a while.
      while (made !== last) {
        last = made;
        await new Promise((resolve) => setTimeout(resolve, 100));
      }
      expect(made).toBeLessThan(many / 2);
      let bytes = 0;
      for await (const chunk of response) bytes += (chunk as Buffer).length;
      expect(bytes).toBe(many * 100_000);
    } finally {
      server.closeAllConnections();
      server.close();
    }
  });
});

it('a list that encodes itself is sent without a copy, and counts as held in memory', () => {
  const kvs = keyValues(30, 3000);
  const encoded = RangeResponse.encode(RangeResponse.create({ kvs }));
  const left = [encoded];
  const list = Object.assign(new Streamed(kvs), {
    nextEncoded: () => left.pop() ?? null,
    heldBytes: () => encoded.length,
  });
  const answer = RangeResponse.create({ header, kvs, count: 30 });
  const pieces = new AnswerPieces(RangeResponse as MessageType<object>, { ...answer, kvs: list });
  for (const _ of pieces.measure());
  const sent = [...pieces.encoded()];
  expect([sent.includes(encoded), pieces.streamedBytes]).toEqual([true, 0]);
  expect(Buffer.concat(sent).equals(RangeResponse.encode(answer))).toBe(true);
});
