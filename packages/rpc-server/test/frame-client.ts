/** A gRPC client on a real socket that writes any frames it likes. */
import { connect, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import { Flag, Setting } from '../src/http2/http2-frames.js';
import { encodeFields, FrameReader, FrameType, frame, PREFACE, uint32 } from './http2-peer.js';

export const widen = (id: number, bytes: number): Buffer => frame(FrameType.WINDOW_UPDATE, 0, id, uint32(bytes));
export const cancel = (id: number): Buffer => frame(FrameType.RST_STREAM, 0, id, uint32(8));
export const emptyMessage = (id: number): Buffer => frame(FrameType.DATA, Flag.END_STREAM, id, Buffer.alloc(5));

export function initialWindow(bytes: number): Buffer {
  return frame(FrameType.SETTINGS, 0, 0, Buffer.of(0, Setting.INITIAL_WINDOW_SIZE, ...uint32(bytes)));
}

export class FrameClient {
  readonly socket: Socket;
  /** The header blocks received. */
  blocks = 0;
  dataBytes = 0;
  goAwayCode: number | null = null;
  #lastId = -1;
  /** The SETTINGS frames that the port has acknowledged. */
  #acknowledged = 0;
  #onProgress = (): void => undefined;

  constructor(url: string, streamWindowBytes = 65_535, moreConnectionBytes = 2 ** 30) {
    const reader = new FrameReader();
    this.socket = connect({ port: Number(new URL(url).port), host: '127.0.0.1', noDelay: true });
    this.socket.on('error', () => undefined);
    this.socket.on('data', (chunk: Buffer) => {
      reader.push(chunk, (type, flags, _, body) => {
        if (type === FrameType.HEADERS) this.blocks += 1;
        if (type === FrameType.DATA) this.dataBytes += body.length;
        if (type === FrameType.GOAWAY) this.goAwayCode = body.readUInt32BE(4);
        if (type === FrameType.SETTINGS && flags === Flag.ACK) this.#acknowledged += 1;
      });
      this.#onProgress();
    });
    onTestFinished(() => void this.socket.destroy());
    this.send([PREFACE, initialWindow(streamWindowBytes), widen(0, moreConnectionBytes)]);
  }

  send(frames: readonly Buffer[]): void {
    this.socket.write(Buffer.concat(frames));
  }

  /** Opens so many calls, each followed by its `frames`, and returns their ids. */
  open({ path }: { path: string }, count: number, frames: (id: number) => Buffer[] = () => []): number[] {
    const block = encodeFields({
      ':method': 'POST',
      ':scheme': 'http',
      ':path': path,
      'content-type': 'application/grpc',
    });
    const ids = Array.from({ length: count }, (_, at) => this.#lastId + 2 * (at + 1));
    this.#lastId += 2 * count;
    this.send(ids.flatMap((id) => [frame(FrameType.HEADERS, Flag.END_HEADERS, id, block), ...frames(id)]));
    return ids;
  }

  /** Also resolves at a GOAWAY. */
  until(holds: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      this.#onProgress = () => {
        if (holds() || this.goAwayCode !== null) resolve();
      };
      this.#onProgress();
    });
  }

  /** Resolves when the port has handled these settings, and so all frames before them. */
  settle(settings = frame(FrameType.SETTINGS, 0, 0)): Promise<void> {
    const before = Math.max(1, this.#acknowledged);
    this.send([settings]);
    return this.until(() => this.#acknowledged > before);
  }
}
