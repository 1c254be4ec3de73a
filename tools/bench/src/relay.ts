/** One direction of a TCP connection over a distance. */
import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';

/** Keeps the order. Delays overlap, so the bandwidth is not limited. */
export function relay(from: Socket, to: Socket, delayMs: () => Promise<number>): void {
  let delivered = Promise.resolve();
  const enqueue = (deliver: () => void): void => {
    const due = delayMs().then((ms) => (ms > 0 ? delay(ms) : undefined));
    delivered = Promise.all([delivered, due]).then(deliver);
  };
  from.on('data', (bytes) => enqueue(() => to.write(bytes)));
  from.on('close', () => enqueue(() => to.destroySoon()));
  from.on('error', () => from.destroy());
}
