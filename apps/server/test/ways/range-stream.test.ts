import type { ClientHttp2Session } from 'node:http2';
import {
  KVService,
  PutRequest,
  RangeRequest,
  RangeResponse,
  RangeStreamResponse,
  SortOrder,
  toJson,
} from '@understudy/protocol';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { unaryCall } from '../../../../packages/rpc-server/test/raw-http2.js';
import { describeWays } from './describe-ways.js';
import { bytes } from './grpc-calls.js';

const KEYS = 300;
const { put, range, rangeStream } = KVService.methods;

describeWays(['--max-request-bytes=20000'], (way) => {
  let session: ClientHttp2Session;

  beforeAll(async () => {
    session = way.http2();
    const value = new Uint8Array(500);
    const puts = Array.from({ length: KEYS }, (_, number) =>
      unaryCall(session, put, PutRequest.create({ key: bytes(`k${1000 + number}`), value })),
    );
    await Promise.all(puts);
  });
  afterAll(() => session.destroy());

  async function streamed(init: Partial<RangeRequest>): Promise<{ parts: RangeResponse[]; status: unknown }> {
    const request = RangeRequest.create({ key: bytes('k'), rangeEnd: bytes('l'), ...init });
    const { messages, trailers } = await unaryCall(session, rangeStream, request);
    const parts = messages.map((message) => RangeStreamResponse.decode(message).rangeResponse as RangeResponse);
    return { parts, status: [trailers['grpc-status'], trailers['grpc-message']] };
  }

  async function whole(init: Partial<RangeRequest>): Promise<RangeResponse> {
    const request = RangeRequest.create({ key: bytes('k'), rangeEnd: bytes('l'), ...init });
    const { messages } = await unaryCall(session, range, request);
    return RangeResponse.decode(messages[0] as Uint8Array);
  }

  describe('a streamed range', () => {
    it.each([{}, { limit: 25 }, { limit: -1 }, { keysOnly: true }, { countOnly: true }, { rangeEnd: bytes('a') }])(
      'adds up to the answer of a range: %j',
      async (init) => {
        const { parts, status } = await streamed(init);
        expect(status).toEqual(['0', undefined]);
        const last = parts.at(-1) as RangeResponse;
        expect(parts.slice(0, -1).every(({ header, count }) => header === undefined && count === 0)).toBe(true);
        const sum = { ...last, kvs: parts.flatMap(({ kvs }) => kvs) };
        expect(toJson(RangeResponse, sum)).toEqual(toJson(RangeResponse, await whole(init)));
      },
    );

    it('begins with few keys, and no part is longer than a request may be', async () => {
      const { parts } = await streamed({});
      expect(parts[0]?.kvs).toHaveLength(10);
      expect(parts.length).toBeGreaterThan(KEYS / 40);
      for (const part of parts) expect(RangeResponse.encode(part).length).toBeLessThanOrEqual(20_000);
    });

    it('is refused if all keys were needed before the first can be sent', async () => {
      const sorted = await streamed({ sortOrder: SortOrder.DESCEND });
      const filtered = await streamed({ minModRevision: 2 });
      expect([sorted.status, filtered.status]).toEqual([
        ['12', expect.stringContaining('sort orders')],
        ['12', expect.stringContaining('revision filters')],
      ]);
    });
  });
});
