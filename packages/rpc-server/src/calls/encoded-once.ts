/** A service freezes a message that it sends to many streams, so that all of them share one encoding. */
import type { MessageType } from '@understudy/protocol';

const encodings = new WeakMap<object, Uint8Array>();

export function encodedOnce(type: MessageType<object>, frozen: object): Uint8Array {
  const bytes = encodings.get(frozen) ?? type.encode(frozen);
  encodings.set(frozen, bytes);
  return bytes;
}
