/** Encodes a request with its 64-bit numbers as they are written. The protocol's own codec keeps most of them to 53 bits. */
import { fromJson, type JsonObject, type MessageType } from '@understudy/protocol';
import type { Json } from './operations.js';

const VARINT = 0;
const WITH_LENGTH = 2;

/** The encodings of single fields, one after the other, are that of the message. */
export function encodeExactly(type: MessageType<object>, request: Json): Buffer {
  const parts = Object.entries(request).flatMap(([name, value]) => {
    const field = type.fields.find((each) => each.name === name);
    if (field === undefined) throw new Error(`${type.typeName} has no field ${name}`);
    if (field.type.endsWith('64')) return [varint(8 * field.number + VARINT), varint(BigInt(value as string))];
    const inner = field.messageType?.();
    if (inner === undefined) return [type.encode(fromJson(type, { [name]: value } as JsonObject))];
    return ([value].flat() as Json[]).flatMap((item) => {
      const body = encodeExactly(inner, item);
      return [varint(8 * field.number + WITH_LENGTH), varint(body.length), body];
    });
  });
  return Buffer.concat(parts);
}

function varint(value: number | bigint): Uint8Array {
  const bytes: number[] = [];
  let rest = BigInt.asUintN(64, BigInt(value));
  for (; rest > 0x7fn; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
  return Uint8Array.of(...bytes, Number(rest));
}
