/** One connection between two members, through the test, which can cut or slow each direction. */
import { EventEmitter } from 'node:events';
import { connect, type Socket } from 'node:net';

export interface LinkEnds {
  readonly to: string;
  readonly peerPort: number;
}

/** What one direction lets through. */
export interface Passage {
  /** Nothing is let through; the data is kept until the cut ends. */
  readonly cut: boolean;
  readonly bytesPerSecond: number;
}

export class Link extends EventEmitter<{ closed: [] }> {
  /** Null until it is looked up, and empty if the dialling process is not a member. */
  dialler: string | null = null;
  readonly to: string;
  readonly #near: Socket;
  readonly #peerPort: number;
  #far: Socket | null = null;
  #forth: OneWay | null = null;
  #back: OneWay | null = null;

  /**
   * `near` is the paused connection of the dialling process; the other side is dialled at the first update without a
   * cut.
   */
  constructor(near: Socket, { to, peerPort }: LinkEnds) {
    super();
    this.to = to;
    this.#near = near;
    this.#peerPort = peerPort;
    near.once('close', () => this.#onClose());
  }

  /** A connection is only made if both directions are open, since it needs packets in both. */
  update(forth: Passage, back: Passage): void {
    if (this.#far === null && !forth.cut && !back.cut && !this.#near.destroyed) this.#dial();
    this.#forth?.let(forth);
    this.#back?.let(back);
  }

  destroy(): void {
    this.#near.destroy();
    this.#far?.destroy();
  }

  #dial(): void {
    const far = connect({ port: this.#peerPort, host: '127.0.0.1', allowHalfOpen: true });
    this.#far = far;
    far.on('error', () => far.destroy());
    this.#forth = new OneWay(this.#near, far);
    this.#back = new OneWay(far, this.#near);
    far.once('close', () => this.#onClose());
  }

  #onClose(): void {
    if (this.#near.destroyed && this.#far?.destroyed !== false) this.emit('closed');
  }
}

/** Passes everything from one socket to the other, including its end or failure, unless it is cut. */
class OneWay {
  readonly #from: Socket;
  readonly #to: Socket;
  #passage: Passage = { cut: false, bytesPerSecond: Number.POSITIVE_INFINITY };
  /** The last data occupies the link until then. */
  #busy: NodeJS.Timeout | null = null;
  #failed = false;

  constructor(from: Socket, to: Socket) {
    this.#from = from;
    this.#to = to;
    from.on('data', (bytes) => {
      const drained = to.write(bytes);
      const busyMs = (bytes.length * 1000) / this.#passage.bytesPerSecond;
      if (!drained || busyMs >= 1) from.pause();
      if (busyMs >= 1) this.#busy = setTimeout(() => this.#free(), busyMs);
    });
    from.on('end', () => to.end());
    from.on('close', () => {
      this.#failed = true;
      this.#tellFailure();
    });
    to.on('drain', () => this.#flow());
    this.#flow();
  }

  let(passage: Passage): void {
    this.#passage = passage;
    if (passage.cut) this.#from.pause();
    else this.#flow();
    this.#tellFailure();
  }

  #free(): void {
    this.#busy = null;
    this.#flow();
  }

  #flow(): void {
    if (!this.#passage.cut && this.#busy === null && !this.#to.writableNeedDrain) this.#from.resume();
  }

  #tellFailure(): void {
    if (!this.#failed || this.#passage.cut) return;
    // After an orderly end the remaining data is still sent; any other end is passed on as abruptly.
    if (this.#from.readableEnded) this.#to.end();
    else this.#to.destroy();
  }
}
