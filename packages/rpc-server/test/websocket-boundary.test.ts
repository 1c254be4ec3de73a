import { expect, it } from 'vitest';
import { WebSocketBoundary } from '../src/http/websocket-boundary.js';

const frame = (header: readonly number[], length: number) => Buffer.from([...header, ...Buffer.alloc(length, 0x82)]);

/** Each part ends with a whole message. */
const PARTS = [
  Buffer.concat([Buffer.from('HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n'), frame([0x82, 3], 3)]),
  frame([0x82, 0], 0),
  frame([0x82, 126, 1, 0], 256),
  frame([0x82, 127, 0, 0, 0, 0, 0, 1, 0, 1], 65_537),
  // Two fragments with a ping between them.
  Buffer.concat([frame([0x02, 1], 1), frame([0x89, 0], 0), frame([0x80, 1], 1)]),
];

it.each([1, 7, 100_000])('only the ends of messages are boundaries, in chunks of %i bytes', (size) => {
  const boundary = new WebSocketBoundary();
  for (const part of PARTS) {
    const ends: number[] = [];
    for (let at = 0; at < part.length; at += size) {
      boundary.push(part.subarray(at, at + size));
      if (boundary.isAfterMessage) ends.push(Math.min(at + size, part.length));
    }
    expect(ends).toEqual([part.length]);
  }
});
