// Writes a long answer to stdout piece by piece, as fast as that takes it, so that the text is never in memory as a whole.
import type { Io } from '../io.js';

/** Text goes out as UTF-8, bytes as they are. A piece is made only when it is due. */
export type Pieces = Iterable<string | Uint8Array>;

/** Resolves when stdout has all pieces, and takes more. */
export type WritePieces = (pieces: Pieces) => Promise<void>;

/** Pieces are joined up to this size, since each write is a system call. */
const CHUNK_BYTES = 64 * 1024;

export function pieceWriter(io: Pick<Io, 'stdout' | 'drained'>): WritePieces {
  const write = async (pieces: Pieces): Promise<void> => {
    for (const chunk of chunksOf(pieces)) {
      io.stdout(chunk);
      await io.drained?.();
    }
  };
  // The answers of several watches must not mix.
  let last: Promise<unknown> = Promise.resolve();
  return (pieces) => {
    const written = last.then(() => write(pieces));
    last = written.catch(() => {});
    return written;
  };
}

function* chunksOf(pieces: Pieces): Generator<Uint8Array> {
  let joined: Uint8Array[] = [];
  let bytes = 0;
  for (const piece of pieces) {
    const encoded = typeof piece === 'string' ? Buffer.from(piece) : piece;
    joined.push(encoded);
    bytes += encoded.length;
    if (bytes < CHUNK_BYTES) continue;
    yield joined.length === 1 ? encoded : Buffer.concat(joined, bytes);
    joined = [];
    bytes = 0;
  }
  if (bytes > 0) yield Buffer.concat(joined, bytes);
}
