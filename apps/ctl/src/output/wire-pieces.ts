// The encoding of a protobuf message in pieces: the same bytes as at once, without a copy of the whole message.
import type { MessageType } from '@understudy/protocol';

/** A message up to this size is one piece. */
const PIECE_BYTES = 64 * 1024;
const LENGTH_DELIMITED = 2;

export function* wirePieces<T extends object>(type: MessageType<T>, message: T): Generator<Uint8Array> {
  if (type.sizeOf(message) <= PIECE_BYTES) {
    yield type.encode(message);
    return;
  }
  for (const { localName, number, messageType } of type.fields) {
    const given = message[localName as keyof T];
    const nested = messageType?.();
    if (given === undefined) continue;
    for (const item of Array.isArray(given) ? given : [given]) {
      if (nested === undefined) {
        yield type.encode(type.create({ [localName]: Array.isArray(given) ? [item] : item } as Partial<T>));
      } else {
        yield Uint8Array.from([...varint(8 * number + LENGTH_DELIMITED), ...varint(nested.sizeOf(item))]);
        yield* wirePieces(nested, item);
      }
    }
  }
}

function varint(value: number): number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...varint(value >>> 7)];
}
