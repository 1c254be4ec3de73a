/**
 * The last short message that any stream has sent. A change of a key with a thousand watchers sends the same events a
 * thousand times in a row, each time with at most another watch id: they are encoded once.
 */
import {
  encodeGrpcMessage,
  GRPC_PREFIX_BYTES,
  type MessageType,
  WatchResponse,
  WireWriter,
} from '@understudy/protocol';
import { MAX_COPIED_BYTES } from '../http2/frame-buffer.js';

/** Longer frames are not kept. */
const MAX_KEPT_BYTES = 64 * 1024;
/** Field 2 of a WatchResponse, a varint. */
const WATCH_ID_TAG = 0x10;
const MAX_ID_FIELD_BYTES = 11;

export class LastFrame {
  readonly #writer = new WireWriter();
  #message: object | null = null;
  #frame: Uint8Array = new Uint8Array(0);
  /** The encoding of `#message` without its watch id, made when a second watch needs it. */
  #withoutId: Uint8Array | null = null;

  encode(type: MessageType<object>, message: object, bytes: number): Uint8Array {
    const frame = encodeGrpcMessage(type, message, bytes);
    if (frame.length <= MAX_KEPT_BYTES) {
      this.#message = message;
      this.#frame = frame;
      this.#withoutId = null;
    }
    return frame;
  }

  /** Null if the message must be encoded. The frame must be sent before the next call. */
  reuse(type: MessageType<object>, message: object): Uint8Array | null {
    if (message === this.#message) return this.#frame;
    if (type !== (WatchResponse as MessageType<object>) || this.#message === null) return null;
    // Only responses of watches have `events`, so the comparison fails for a last message of another type.
    return this.#forOtherWatch(this.#message as WatchResponse, message as WatchResponse);
  }

  #forOtherWatch(last: WatchResponse, response: WatchResponse): Uint8Array | null {
    if (!differOnlyInId(last, response)) return null;
    this.#withoutId ??= WatchResponse.encode({ ...last, watchId: 0 });
    const writer = this.#writer;
    writer.discard();
    writer.reserve(GRPC_PREFIX_BYTES + this.#withoutId.length + MAX_ID_FIELD_BYTES);
    writer.byte(0);
    writer.uint32le(0);
    writer.raw(this.#withoutId);
    // Protobuf allows fields in any order.
    writer.byte(WATCH_ID_TAG);
    writer.wide64(response.watchId);
    const frame = writer.length <= MAX_COPIED_BYTES ? writer.peek() : writer.take();
    // The length is big-endian, and three bytes hold that of a kept frame.
    const bytes = frame.length - GRPC_PREFIX_BYTES;
    frame[2] = bytes >>> 16;
    frame[3] = bytes >>> 8;
    frame[4] = bytes;
    return frame;
  }
}

function differOnlyInId(a: WatchResponse, b: WatchResponse): boolean {
  return (
    a.events === b.events &&
    a.header === b.header &&
    a.fragment === b.fragment &&
    a.created === b.created &&
    a.canceled === b.canceled &&
    a.compactRevision === b.compactRevision &&
    a.cancelReason === b.cancelReason
  );
}
