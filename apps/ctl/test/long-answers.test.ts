// Answers that are printed piece by piece, and ranges that are read in parts.
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type Client, ClientError } from '@understudy/client';
import {
  DeleteRangeResponse,
  etcdErrors,
  KeyValue,
  RangeRequest,
  RangeResponse,
  SortOrder,
  SortTarget,
  TxnResponse,
} from '@understudy/protocol';
import { describe, expect, it } from 'vitest';
import { lineWriter } from '../src/io.js';
import { createPrinter } from '../src/output/formats.js';
import { messageValue, stringify } from '../src/output/json-value.js';
import { pieceWriter } from '../src/output/piece-writer.js';
import type { Printer } from '../src/output/printer.js';
import { readParts } from '../src/range-parts.js';

const FORMATS = ['simple', 'hex', 'json', 'fields', 'protobuf'];
const header = { clusterId: 1, memberId: 2, revision: 7, raftTerm: 3 };
const kvs = Array.from({ length: 600 }, (_, at) =>
  KeyValue.create({
    key: Buffer.from(`k${String(at).padStart(3, '0')}`),
    value: Buffer.alloc(at === 300 ? 70_000 : 1000, at),
    modRevision: 1 + (at % 5),
    lease: BigInt(-at),
  }),
);
const range = RangeResponse.create({ header, kvs, more: true, count: 601, stalenessMs: 0 });
const deletion = DeleteRangeResponse.create({ header, deleted: kvs.length, prevKvs: kvs });
const txn = TxnResponse.create({
  header,
  succeeded: true,
  responses: [
    { responseTxn: TxnResponse.create({ responses: [{ responseRange: range }] }) },
    { responseDeleteRange: deletion },
  ],
});

function printerOf(format: string, drained = (): Promise<void> => Promise.resolve()) {
  const chunks: Uint8Array[] = [];
  const stdout = (bytes: Uint8Array): void => void chunks.push(bytes);
  const output = {
    line: lineWriter(stdout),
    errorLine: () => {},
    write: stdout,
    stream: pieceWriter({ stdout, drained }),
  };
  const hex = format === 'hex';
  return { chunks, printer: createPrinter(hex ? 'simple' : format, output, { hex, valueOnly: false }) };
}

async function printed(format: string, print: (printer: Printer) => Promise<unknown>): Promise<string> {
  const { chunks, printer } = printerOf(format);
  await print(printer);
  return Buffer.concat(chunks).toString('latin1');
}

describe.each(FORMATS)('as %s', (format) => {
  it.each<[string, (printer: Printer) => Promise<void>]>([
    ['a range', (printer) => printer.get(range)],
    ['a deletion', (printer) => printer.del(deletion)],
    ['a transaction', (printer) => printer.txn(txn)],
  ])('%s waits for stdout after a small part of it', async (_, print) => {
    const stdout = Promise.withResolvers<void>();
    const { chunks, printer } = printerOf(format, () => stdout.promise);
    const done = print(printer);
    await nextTurn();
    expect(chunks).toHaveLength(1);
    expect(chunks[0]?.length).toBeLessThan(100_000);
    stdout.resolve();
    await done;
    expect(chunks.length).toBeGreaterThan(5);
  });
});

it('the pieces of an answer add up to the text of the whole', async () => {
  const print = (printer: Printer) => printer.txn(txn);
  expect(await printed('protobuf', print)).toBe(Buffer.from(TxnResponse.encode(txn)).toString('latin1'));
  expect(await printed('json', print)).toBe(`${stringify(messageValue(TxnResponse, txn))}\n`);
});

it('answers that are printed at the same time do not mix', async () => {
  const [first, second] = [await printed('json', (p) => p.get(range)), await printed('json', (p) => p.del(deletion))];
  expect(await printed('json', (p) => Promise.all([p.get(range), p.del(deletion)]))).toBe(first + second);
});

describe('a range that is too large for one answer', () => {
  const all = RangeRequest.create({ key: Buffer.from('k'), rangeEnd: Buffer.from('l') });

  function answerTo({ key, rangeEnd, sortOrder, limit, minModRevision }: RangeRequest): RangeResponse {
    const inRange = kvs.filter((kv) => Buffer.compare(kv.key, key) >= 0 && Buffer.compare(kv.key, rangeEnd) < 0);
    const found = inRange.filter((kv) => kv.modRevision >= minModRevision);
    if (sortOrder === SortOrder.DESCEND) found.reverse();
    const taken = found.slice(0, limit || undefined);
    return { header, kvs: taken, more: taken.length < found.length, count: inRange.length, stalenessMs: 4 };
  }

  function clientOf(check: (request: RangeRequest) => void = () => {}): Pick<Client, 'call'> {
    const call = async (_method: unknown, request: RangeRequest): Promise<RangeResponse> => {
      check(request);
      const answer = answerTo(request);
      if (RangeResponse.sizeOf(answer) <= 100_000) return answer;
      throw new ClientError('RESOURCE_EXHAUSTED', 'too large', { outcome: 'not-applied' });
    };
    return { call: call as Client['call'] };
  }

  const inParts = (format: string, request: RangeRequest, client = clientOf()): Promise<string> =>
    printed(format, async (printer) => {
      for await (const { answer, part } of readParts(client, request)) await printer.get(answer, request, part);
    });

  it.each<[string, Partial<RangeRequest>]>([
    ['ascending', {}],
    ['descending', { sortOrder: SortOrder.DESCEND }],
    ['with a limit', { limit: 401 }],
    ['with a limit that cuts nothing', { limit: 600 }],
    ['with a bound', { minModRevision: 3, limit: 300 }],
  ])('is printed like one answer: %s', async (_, fields) => {
    const request = { ...all, ...fields };
    for (const format of FORMATS) {
      expect(await inParts(format, request)).toBe(await printed(format, (p) => p.get(answerTo(request), request)));
    }
  });

  it('is read at the revision of its first page, also if a member is behind', async () => {
    const later = new Set<number>();
    const client = clientOf(({ key, revision, serializable }) => {
      if (key.length === all.key.length) return;
      later.add(revision);
      if (serializable)
        throw new ClientError('OUT_OF_RANGE', etcdErrors.futureRevision.text, { outcome: 'not-applied' });
    });
    expect(await inParts('json', { ...all, serializable: true }, client)).toBe(await inParts('json', all));
    expect([...later]).toEqual([header.revision]);
  });

  it('fails if it is in another order than that of the keys', async () => {
    await expect(inParts('json', { ...all, sortTarget: SortTarget.MOD })).rejects.toThrow('too large');
  });
});
