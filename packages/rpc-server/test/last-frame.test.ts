import { Event, KeyValue, type MessageType, PutResponse, ResponseHeader, WatchResponse } from '@understudy/protocol';
import { expect, it } from 'vitest';
import { LastFrame } from '../src/grpc/last-frame.js';

const WATCH = WatchResponse as MessageType<object>;

function sent(valueBytes: number): { last: LastFrame; first: WatchResponse } {
  const events = [Event.create({ kv: KeyValue.create({ value: new Uint8Array(valueBytes).fill(7) }) })];
  const first = WatchResponse.create({ header: ResponseHeader.create({ revision: 9 }), watchId: 3, events });
  const last = new LastFrame();
  last.encode(WATCH, first, WatchResponse.sizeOf(first));
  return { last, first };
}

it.each([1, 300, 65_000])('events with %i bytes are reused for watches with any id', (valueBytes) => {
  const { last, first } = sent(valueBytes);
  for (const watchId of [0, 1, 128, 2 ** 40, -5]) {
    const frame = Buffer.from(last.reuse(WATCH, { ...first, watchId }) ?? []);
    expect([frame[0], frame.readUInt32BE(1)]).toEqual([0, frame.length - 5]);
    expect(WatchResponse.encode(WatchResponse.decode(frame.subarray(5)))).toEqual(
      WatchResponse.encode({ ...first, watchId }),
    );
  }
});

it.each([{ events: [] }, { header: undefined }, { fragment: true }, { canceled: true }, { compactRevision: 4 }])(
  'an answer that differs by %j is encoded anew',
  (difference) => {
    const { last, first } = sent(1);
    expect(last.reuse(WATCH, { ...first, ...difference })).toBeNull();
  },
);

it('nothing is reused of a message of another type, or of an earlier one', () => {
  const { last, first } = sent(1);
  last.reuse(WATCH, { ...first, watchId: 4 });
  const put = PutResponse.create({ header: first.header });
  last.encode(PutResponse as MessageType<object>, put, PutResponse.sizeOf(put));
  expect(last.reuse(WATCH, { ...first, watchId: 4 })).toBeNull();
});
