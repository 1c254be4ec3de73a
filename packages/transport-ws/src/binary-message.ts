/**
 * The header of a binary WebSocket message in one frame (RFC 6455, section 5.2). With it, a lane gives its socket one
 * buffer, where `ws` would queue two and write them as a vector. Pure.
 */
const FINAL_BINARY = 0x82;
const MASKED = 0x80;
const MASK_BYTES = 4;
/** In place of a length: it follows in two bytes, or in eight. */
const LENGTH_16 = 126;
const LENGTH_64 = 127;

/**
 * Returns a whole message whose last `payloadBytes` the caller must fill, or its beginning with `roomBytes` of the
 * payload. A client's message has a mask of zeros, which leaves the payload as it is.
 */
export function allocateBinaryMessage(payloadBytes: number, isClient: boolean, roomBytes = payloadBytes): Buffer {
  const lengthBytes = payloadBytes < LENGTH_16 ? 0 : payloadBytes <= 0xffff ? 2 : 8;
  const headerBytes = 2 + lengthBytes + (isClient ? MASK_BYTES : 0);
  const message = Buffer.allocUnsafe(headerBytes + roomBytes);
  message[0] = FINAL_BINARY;
  message[1] = (isClient ? MASKED : 0) | (lengthBytes === 0 ? payloadBytes : lengthBytes === 2 ? LENGTH_16 : LENGTH_64);
  for (let at = 1 + lengthBytes, rest = payloadBytes; at >= 2; at--, rest >>>= 8) message[at] = rest;
  for (let at = 2 + lengthBytes; at < headerBytes; at++) message[at] = 0;
  return message;
}
