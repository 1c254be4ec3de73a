/**
 * One connection between two processes, ordered in each direction. Data that is sent during a silence waits until the
 * silence ends, as with TCP, or until the connection ends. A process that ends closes its connections; a host that
 * loses power does not.
 */
import type { VirtualProcess } from '../virtual-process.js';
import type { Net } from './net.js';

export class LineEnd {
  onParcel: (parcel: unknown) => void = () => {};
  onClose: () => void = () => {};
  other!: LineEnd;
  /** Data that was sent and has not arrived, in order. */
  private unheard: (() => void)[] = [];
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
    this.transmit(() => {
      if (!this.other.closed) this.other.onParcel(parcel);
    });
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
      for (const arrival of this.unheard.splice(0)) this.deliver(arrival);
    });
  }

  private get isHeard(): boolean {
    return this.net.hears(this.other.process.host, this.process.host);
  }

  private transmit(arrival: () => void): void {
    if (this.unheard.length > 0 || !this.isHeard) this.unheard.push(arrival);
    else this.deliver(arrival);
  }

  private deliver(arrival: () => void): void {
    const { clock } = this.net;
    this.arrivesAtMs = Math.max(this.arrivesAtMs, clock.now + this.net.latencyOf(this));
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
