// Reads a protobuf message without a schema. etcd and Kubernetes store only varint and length-delimited fields.
import { ProtocolError } from '../protocol-error.js';
import { WireReader } from '../wire/wire-reader.js';

/** The value is a signed 64-bit integer, or a view into the message. */
export type RawField = readonly [number: number, value: bigint | Uint8Array];

const WireType = { varint: 0, lengthDelimited: 2 } as const;

/** @throws ProtocolError if the message is malformed, or has a field of another wire type */
export function* readFields(message: Uint8Array): Generator<RawField, void> {
  const reader = new WireReader(message);
  const { end } = reader;
  while (reader.pos < end) {
    const tag = reader.tag(end);
    const [number, type] = [tag >>> 3, tag & 7];
    if (type === WireType.varint) yield [number, reader.bigint64(end)];
    else if (type === WireType.lengthDelimited) yield [number, reader.bytes(end)];
    else throw new ProtocolError('wrong-wire-type', `field ${number} has wire type ${type}`);
  }
}
