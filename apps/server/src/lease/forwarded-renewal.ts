/**
 * LeaseKeepAlive between members: etcd's messages with one more field, a packed list of sfixed64. In a request it holds
 * lease ids, in the response one outcome for each. Clients cannot set the field, since their requests are never forwarded
 * as bytes.
 */
import {
  type LeaseKeepAliveRequest,
  type LeaseKeepAliveResponse,
  LeaseService,
  type MessageType,
  WireWriter,
} from '@understudy/protocol';
import { readFields } from '@understudy/protocol/internal';
import type { PeerMethod } from '../dispatch/leader-calls.js';

/** Any positive outcome is the TTL of a confirmed renewal. Members exchange these numbers, so never change one. */
export const Outcome = {
  gone: 0,
  /** The leader has yet to apply an entry that affects the lease; retry. */
  undecided: -1,
  /** The lease is overdue, and the CORRUPT alarm blocks its revocation. */
  corrupt: -2,
} as const;

export type WithBatch<Message> = Message & { readonly batch: BigInt64Array };

/** Far from the numbers that etcd may add. */
const BATCH_FIELD = 1000;
const LENGTH_DELIMITED = 2;
const MAX_TAG_AND_LENGTH_BYTES = 7;
const ITEM_BYTES = 8;

const { id, path, input, output } = LeaseService.methods.leaseKeepAlive;
const writer = new WireWriter();

export const FORWARDED_RENEWAL: PeerMethod<WithBatch<LeaseKeepAliveRequest>, WithBatch<LeaseKeepAliveResponse>> = {
  id,
  path,
  input: withBatch(input),
  output: withBatch(output),
};

function withBatch<Message extends object>(type: MessageType<Message>) {
  return {
    encode(message: WithBatch<Message>): Uint8Array {
      type.encodeInto(message, writer);
      writer.reserve(MAX_TAG_AND_LENGTH_BYTES + message.batch.byteLength);
      writer.varint32((BATCH_FIELD << 3) | LENGTH_DELIMITED);
      writer.bytes(pack(message.batch));
      return writer.take();
    },
    decode(bytes: Uint8Array): WithBatch<Message> {
      const message = type.decode(bytes);
      for (const [number, value] of readFields(bytes)) {
        if (number === BATCH_FIELD && typeof value !== 'bigint')
          return Object.assign(message, { batch: unpack(value) });
      }
      return Object.assign(message, { batch: new BigInt64Array() });
    },
  };
}

function pack(batch: BigInt64Array): Uint8Array {
  const view = new DataView(new ArrayBuffer(batch.byteLength));
  for (let i = 0; i < batch.length; i++) view.setBigInt64(i * ITEM_BYTES, batch[i] as bigint, true);
  return new Uint8Array(view.buffer);
}

function unpack({ buffer, byteOffset, length }: Uint8Array): BigInt64Array {
  const view = new DataView(buffer, byteOffset, length);
  return new BigInt64Array(length / ITEM_BYTES).map((_, i) => view.getBigInt64(i * ITEM_BYTES, true));
}
