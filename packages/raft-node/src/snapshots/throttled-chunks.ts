/** The chunks of a snapshot, delayed to keep to its rate. */
import type { Clock } from '../contracts/clock.js';
import type { SnapshotPace } from './stream-snapshot.js';

/** Progress shows after each piece. On a narrow link, a whole chunk could take so long that the copy looks stalled. */
const PIECE_BYTES = 256 * 1024;

export async function* paced(
  chunks: AsyncIterable<Uint8Array>,
  pace: SnapshotPace,
  clock: Pick<Clock, 'after'>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    for (let offset = 0; offset < chunk.length; offset += PIECE_BYTES) {
      const piece = chunk.subarray(offset, offset + PIECE_BYTES);
      yield piece;
      const waitMs = pace.sent(piece.length);
      if (waitMs > 0 && !signal.aborted) await wait(waitMs, clock, signal);
    }
  }
}

/** Ends early when the stream is aborted. */
function wait(ms: number, clock: Pick<Clock, 'after'>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const cancel = clock.after(ms, () => {
      signal.removeEventListener('abort', onAbort);
      resolve();
    });
    const onAbort = () => {
      cancel();
      resolve();
    };
    signal.addEventListener('abort', onAbort, { once: true });
  });
}
