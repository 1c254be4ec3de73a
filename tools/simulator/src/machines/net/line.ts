/**
 * One connection between two processes, ordered in each direction. Data that is sent during a silence waits until the
 * silence ends, as with TCP, or until the connection ends. A process that ends closes its connections; a host that
 * loses power does not.
 */
import type { VirtualProcess } from '../virtual-process.js';
import { SEGMENT_BYTES } from './link.js';
import type { Net } from './net.js';

interface Segment {
  readonly bytes: number;
  readonly arrival: () => void;
}

export class LineEnd {
  /** The bytes that have arrived over narrow links, where a message takes long enough for its parts to matter. */
  partialBytes = 0;
  onParcel: (parcel: unknown) => void = () => {};
  onClose: () => void = () => {};
  other!: LineEnd;
  /** Data that was sent and has not arrived, in order. */
  private unheard: Segment[] = [];
  /** Data that waits for room in the queue of a narrow link, in order. */
  private unsent: Segment[] = [];
  private closed = false;
  /** When the data that was sent last arrives. */
  private arrivesAtMs = 0;

  constructor(
    private readonly net: Net,
    readonly process: VirtualProcess,
  ) {}

  get isClosed(): boolean {
    return this.closed;
  }

  send(parcel: unknown): void {
    if (this.closed) return;
    if (!Buffer.isBuffer(parcel) || this.net.linkOf(this) === undefined) {
      this.transmit(() => this.other.receive(parcel));
      return;
    }
    for (let offset = 0; offset < parcel.length; offset += SEGMENT_BYTES) {
      const part = parcel.subarray(offset, offset + SEGMENT_BYTES);
      const arrival = (): void => {
        this.other.partialBytes += part.length;
        this.other.receive(part);
      };
      this.transmit(arrival, part.length);
    }
  }

  /** Closes after all sent data. This side receives nothing more. */
  close(): void {
    if (this.closed) return;
    this.transmit(() => this.other.hangUp());
    this.closed = true;
  }

  /** The other side has closed. */
  hangUp(): void {
    if (this.closed) return;
    this.closed = true;
    this.onClose();
  }

  /** The silence has ended: sends the waiting data. */
  resend(afterMs: number): void {
    if (this.unheard.length === 0) return;
    this.net.clock.after(afterMs, () => {
      if (!this.isHeard) return;
      for (const { arrival, bytes } of this.unheard.splice(0)) this.transmit(arrival, bytes);
    });
  }

  private get isHeard(): boolean {
    return this.net.hears(this.other.process.host, this.process.host);
  }

  private receive(parcel: unknown): void {
    if (!this.closed) this.onParcel(parcel);
  }

  private transmit(arrival: () => void, bytes = 0): void {
    if (this.unheard.length > 0 || !this.isHeard) this.unheard.push({ arrival, bytes });
    else if (this.unsent.push({ arrival, bytes }) === 1) this.sendUnsent();
  }

  /** The first segment enters the link's queue at once, and the others as it has room. */
  private sendUnsent(): void {
    const { clock } = this.net;
    const link = this.net.linkOf(this);
    while (this.isHeard && this.unsent.length > 0) {
      const { arrival, bytes } = this.unsent.shift() as Segment;
      this.deliver(arrival, link?.enqueue(this, bytes, clock.now) ?? 0);
      if (link !== undefined && link.hasRoomAtMs > clock.now && this.unsent.length > 0) {
        clock.at(link.hasRoomAtMs, () => this.sendUnsent());
        return;
      }
    }
    if (this.unsent.length > 0) this.unheard = [...this.unsent.splice(0), ...this.unheard];
  }

  private deliver(arrival: () => void, queuedMs: number): void {
    const { clock } = this.net;
    this.arrivesAtMs = Math.max(this.arrivesAtMs, clock.now + queuedMs + this.net.latencyOf(this));
    clock.at(this.arrivesAtMs, () => this.other.process.run(arrival));
  }
}

export class Line {
  readonly ends: readonly [LineEnd, LineEnd];

  constructor(net: Net, a: VirtualProcess, b: VirtualProcess) {
    this.ends = [new LineEnd(net, a), new LineEnd(net, b)];
    this.ends[0].other = this.ends[1];
    this.ends[1].other = this.ends[0];
  }

  get isOver(): boolean {
    return this.ends.every(({ isClosed }) => isClosed);
  }
}
