// Counts the elements of the lists in an encoded message, without decoding it.
import type { MessageType } from '../message-type.js';
import { WireReader } from '../wire/wire-reader.js';

const LENGTH_DELIMITED = 2;

/**
 * Includes the lists of nested messages. A packed list counts one element for each byte.
 * @throws ProtocolError if the message is malformed
 */
export function countEncodedElements(type: MessageType<object>, bytes: Uint8Array): number {
  return countIn(type, new WireReader(bytes), bytes.length);
}

function countIn({ fields }: MessageType<object>, reader: WireReader, end: number): number {
  let count = 0;
  while (reader.pos < end) {
    const tag = reader.tag(end);
    const field = fields.find(({ number }) => number === tag >>> 3);
    if (field?.repeated === true) count += 1;
    if (field === undefined || (tag & 7) !== LENGTH_DELIMITED) {
      reader.skip(tag, end);
      continue;
    }
    const stop = reader.nested(end);
    if (field.messageType !== undefined) {
      reader.enter();
      count += countIn(field.messageType(), reader, stop);
      reader.leave();
    } else if (field.repeated && field.type !== 'bytes' && field.type !== 'string') count += stop - reader.pos;
    reader.pos = stop;
  }
  return count;
}
