/**
 * All frames of one callback as one message: the kind byte, then for each frame its length (4 bytes, big-endian) and its
 * bytes. Pure. A frame is copied into the message, unless it follows a header of its own. Reading copies nothing.
 */
import { allocateBinaryMessage } from './binary-message.js';
import { MAX_FRAME_BYTES, MessageKind } from './protocol.js';

const LENGTH_BYTES = 4;

/**
 * Encodes `frames[from]` up to, not including, `frames[to]`; `frameBytes` is the sum of their lengths. The batch is at the
 * end of the buffer that `allocate` returns.
 */
export function encodeBatch(
  frames: readonly Uint8Array[],
  from: number,
  to: number,
  frameBytes: number,
  allocate: (bytes: number) => Buffer = Buffer.allocUnsafe,
): Buffer {
  const bytes = 1 + (to - from) * LENGTH_BYTES + frameBytes;
  const message = allocate(bytes);
  let offset = message.length - bytes;
  message[offset++] = MessageKind.frames;
  for (let i = from; i < to; i += 1) {
    const frame = frames[i] as Uint8Array;
    message.writeUInt32BE(frame.length, offset);
    message.set(frame, offset + LENGTH_BYTES);
    offset += LENGTH_BYTES + frame.length;
  }
  return message;
}

/** What precedes a frame of `frameBytes` that is a WebSocket message of its own. */
export function loneFrameHeader(frameBytes: number, isClient: boolean): Buffer {
  const header = allocateBinaryMessage(1 + LENGTH_BYTES + frameBytes, isClient, 1 + LENGTH_BYTES);
  header[header.length - LENGTH_BYTES - 1] = MessageKind.frames;
  header.writeUInt32BE(frameBytes, header.length - LENGTH_BYTES);
  return header;
}

/** How many frames the message has, or -1 if it is not a valid batch. Must be called before `frameAt`. */
export function countFrames(message: Buffer): number {
  if (message.length < 1 || message[0] !== MessageKind.frames) return -1;
  let count = 0;
  let offset = 1;
  while (offset < message.length) {
    if (offset + LENGTH_BYTES > message.length) return -1;
    const length = message.readUInt32BE(offset);
    if (length > MAX_FRAME_BYTES) return -1;
    offset += LENGTH_BYTES + length;
    count += 1;
  }
  return offset === message.length && count > 0 ? count : -1;
}

/** The frame whose length field is at `offset`; the first one is at 1. A view of the message, not a copy. */
export function frameAt(message: Buffer, offset: number): Uint8Array {
  const length = message.readUInt32BE(offset);
  return new Uint8Array(message.buffer, message.byteOffset + offset + LENGTH_BYTES, length);
}

/** The offset of the next frame's length field. */
export function nextFrameOffset(offset: number, frame: Uint8Array): number {
  return offset + LENGTH_BYTES + frame.length;
}

/** The largest possible message: one frame of the largest size, or a full batch. */
export function maxMessageBytes(maxBatchBytes: number): number {
  return 1 + Math.max(MAX_FRAME_BYTES + LENGTH_BYTES, maxBatchBytes);
}
