/** Counts the buffers of a pipe in the memory budget. They fill only while its destination takes no more. */
import type { Readable } from 'node:stream';
import type { ConnectionMemory } from '../memory/connection-memory.js';
import { PIPE_BYTES } from '../memory/costs.js';

/** To be called after `source.pipe`. */
export function countWhilePaused(source: Readable, connection: ConnectionMemory): void {
  let counted = 0;
  const count = (): void => {
    const change = (source.isPaused() && !source.destroyed ? PIPE_BYTES : 0) - counted;
    counted += change;
    if (change !== 0) connection.queue(change);
  };
  source.on('pause', count).on('resume', count).on('close', count);
}
