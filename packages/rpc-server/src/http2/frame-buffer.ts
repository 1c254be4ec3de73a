/**
 * The frames that leave a connection in its next write. Short pieces of data of one stream share a frame, which spares
 * the client some work for each message. Long ones go to the socket as they are, without a copy.
 */
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { WireWriter } from '@understudy/protocol';
import { FRAME_HEADER_BYTES, FrameType, MAX_FRAME_BYTES, writeFrameHeader } from './http2-frames.js';

const SLAB_BYTES = 64 * 1024;
/** A server may have thousands of quiet connections. */
const LEAST_SLAB_BYTES = 2 * 1024;
/** Data up to this length is copied, so that the sender may reuse its memory. */
export const MAX_COPIED_BYTES = 8 * 1024;
const MAX_UNCOPIED_BYTES = 256 * 1024;

export class FrameBuffer {
  /** For whole frames, other than those of `data`. */
  readonly writer = new WireWriter(SLAB_BYTES, LEAST_SLAB_BYTES);
  /** What leaves before the bytes of the writer: long pieces, each behind what was written before it. */
  #before: Uint8Array[] = [];
  #uncopiedBytes = 0;
  /** The last frame that `data` has put into the writer; its stream is 0 if there is none. */
  #lastStreamId = 0;
  #lastAt = 0;
  #lastEnd = 0;

  get isEmpty(): boolean {
    return this.writer.length === 0 && this.#uncopiedBytes === 0;
  }

  /** Whether it has enough for a write. */
  get isFull(): boolean {
    return this.writer.length > SLAB_BYTES || this.#uncopiedBytes > MAX_UNCOPIED_BYTES;
  }

  /** The bytes must fit into a frame, and must not change if they are too long to be copied. */
  data(streamId: number, bytes: Uint8Array): void {
    const { writer } = this;
    if (bytes.length > MAX_COPIED_BYTES) {
      writer.reserve(FRAME_HEADER_BYTES);
      writeFrameHeader(writer, bytes.length, FrameType.DATA, 0, streamId);
      this.#before.push(this.#take(), bytes);
      this.#uncopiedBytes += bytes.length;
      return;
    }
    writer.reserve(FRAME_HEADER_BYTES + bytes.length);
    const joined = this.#lastEnd - this.#lastAt - FRAME_HEADER_BYTES + bytes.length;
    if (streamId === this.#lastStreamId && writer.length === this.#lastEnd && joined <= MAX_FRAME_BYTES) {
      // A frame begins with its length in three bytes, big-endian, and its type, which is 0 for data.
      writer.patchUint32le(this.#lastAt, (joined & 0xff00) | ((joined & 0xff) << 16));
    } else {
      this.#lastStreamId = streamId;
      this.#lastAt = writer.length;
      writeFrameHeader(writer, bytes.length, FrameType.DATA, 0, streamId);
    }
    writer.raw(bytes);
    this.#lastEnd = writer.length;
  }

  /** Empties the buffer. A socket that has ended gets nothing. */
  writeTo(socket: Duplex): void {
    const isOpen = !socket.destroyed && !socket.writableEnded;
    if (isOpen && this.#uncopiedBytes === 0) {
      this.#writeCopied(socket);
      return;
    }
    const last = this.#take();
    const before = this.#before;
    this.#before = [];
    this.#uncopiedBytes = 0;
    if (!isOpen) return;
    socket.cork();
    for (const piece of before) socket.write(piece);
    if (last.length > 0) socket.write(last);
    socket.uncork();
  }

  /** Reuses the memory if the kernel has taken all bytes. Other kinds of streams may keep what they have accepted. */
  #writeCopied(socket: Duplex): void {
    if (!(socket instanceof Socket)) {
      socket.write(this.#take());
      return;
    }
    this.#lastStreamId = 0;
    socket.write(this.writer.peek());
    if (socket.writableLength === 0) this.writer.discard();
    else this.writer.take();
  }

  #take(): Uint8Array {
    this.#lastStreamId = 0;
    return this.writer.take();
  }
}
