/** The bytes of a JSON request: how many there may be, and their text. */
import { ProtocolError } from '@understudy/protocol';
import { decodeBytes } from '@understudy/text-files/internal';

/** JSON is larger than the request in protobuf: base64, names, quotes. */
const JSON_OVERHEAD = 2;
const ENVELOPE_BYTES = 512 * 1024;

/** The largest size of a body, of one value in a stream, and of a message over WebSocket. */
export function maxJsonBytes(maxRequestBytes: number): number {
  return maxRequestBytes * JSON_OVERHEAD + ENVELOPE_BYTES;
}

/** @throws ProtocolError `bad-utf8` */
export function decodeJson(bytes: Buffer): string {
  const text = decodeBytes(bytes);
  if (text === null) throw undecodable();
  return text;
}

export function undecodable(): ProtocolError {
  return new ProtocolError('bad-utf8', 'the request is neither UTF-8 nor UTF-16 with a byte-order mark');
}
