/**
 * A TCP connection in a process: a stream of bytes over a simulated line. Node's HTTP and `ws` run on it unchanged, on
 * both sides.
 */
import { Duplex } from 'node:stream';
import type { LineEnd } from './line.js';

type Written = (error?: Error | null) => void;

/** Marks the end of one side's data. */
const FIN = null;

export class VirtualSocket extends Duplex {
  readonly remoteAddress: string;
  connecting = true;
  private line: LineEnd | null = null;
  /** Written before the connection is open. */
  private early: (() => void) | null = null;
  private idle: NodeJS.Timeout | undefined;
  private idleMs = 0;
  private usedAtMs = 0;

  constructor(remoteAddress: string) {
    super({ allowHalfOpen: false });
    this.remoteAddress = remoteAddress;
  }

  /** Counts only where a message may arrive in parts. */
  get bytesRead(): number {
    return this.line?.partialBytes ?? 0;
  }

  open(line: LineEnd): void {
    if (this.destroyed) {
      line.close();
      return;
    }
    this.line = line;
    this.connecting = false;
    line.onParcel = (bytes) => {
      this.usedAtMs = performance.now();
      this.push(bytes as Buffer | typeof FIN);
    };
    // The other process has ended: data that has arrived can still be read.
    line.onClose = () => this.push(FIN);
    this.emit('connect');
    const { early } = this;
    this.early = null;
    early?.();
  }

  /** Like `net.Socket`: 'timeout' after this long without traffic, 0 for never. */
  setTimeout(ms: number, onTimeout?: () => void): this {
    clearTimeout(this.idle);
    this.idleMs = ms;
    this.usedAtMs = performance.now();
    if (ms > 0) this.waitIdle(ms);
    if (onTimeout === undefined) return this;
    return ms > 0 ? this.once('timeout', onTimeout) : this.off('timeout', onTimeout);
  }

  setNoDelay(): this {
    return this;
  }

  setKeepAlive(): this {
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }

  destroySoon(): void {
    if (this.writableFinished) this.destroy();
    else this.end(() => this.destroy());
  }

  override _read(): void {}

  override _write(chunk: Buffer, _encoding: string, written: Written): void {
    // Copied, since the writer may reuse its memory.
    this.transmit(Buffer.from(chunk), written);
  }

  override _writev(chunks: { readonly chunk: Buffer }[], written: Written): void {
    this.transmit(Buffer.concat(chunks.map(({ chunk }) => chunk)), written);
  }

  override _final(written: Written): void {
    if (this.line?.isClosed === true) written();
    else this.transmit(FIN, written);
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    clearTimeout(this.idle);
    this.line?.close();
    done(error);
  }

  private transmit(parcel: Buffer | typeof FIN, written: Written): void {
    const { line } = this;
    if (line === null) {
      this.early = () => this.transmit(parcel, written);
      return;
    }
    if (line.isClosed) {
      written(Object.assign(new Error('write EPIPE'), { code: 'EPIPE' }));
      return;
    }
    this.usedAtMs = performance.now();
    line.send(parcel);
    written();
  }

  private waitIdle(ms: number): void {
    this.idle = setTimeout(() => {
      const leftMs = this.usedAtMs + this.idleMs - performance.now();
      if (leftMs > 0) this.waitIdle(leftMs);
      else this.emit('timeout');
    }, ms);
  }
}
