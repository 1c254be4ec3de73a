/**
 * Passes the writes of a TLS socket on in pieces. Node encrypts all that waits into one buffer, and keeps that buffer as
 * long as the connection lasts. So one long answer would stay in memory for each client that ever got one.
 */
import type { Duplex } from 'node:stream';

/** The size of a record of TLS. Node's buffers are no smaller. */
const LEAST_PIECE_BYTES = 16 * 1024;

type Chunk = { readonly chunk: Buffer | string; readonly encoding: BufferEncoding };

/** `onPiece` is called when the kernel has taken a piece of a long write. */
export function shortenWrites(socket: Duplex, pieceBytes: () => number, onPiece = (): void => undefined): void {
  const writeAll = (socket._writev as NonNullable<Duplex['_writev']>).bind(socket);
  socket._write = (chunk, encoding, done) => socket._writev?.([{ chunk, encoding }], done);
  socket._writev = (chunks: Chunk[], done) => {
    const maxBytes = Math.max(LEAST_PIECE_BYTES, Math.floor(pieceBytes()));
    if (chunks.reduce((length, { chunk }) => length + chunk.length, 0) <= maxBytes) return writeAll(chunks, done);
    const pieces = piecesOf(chunks, maxBytes);
    const writeNext = (error?: Error | null): void => {
      const { value: piece } = pieces.next();
      if (error || piece === undefined || socket.destroyed) {
        done(error);
        return;
      }
      onPiece();
      writeAll(piece, writeNext);
    };
    writeNext();
  };
}

function* piecesOf(chunks: readonly Chunk[], maxBytes: number): Generator<Chunk[], undefined> {
  let piece: Chunk[] = [];
  let freeBytes = maxBytes;
  for (const { chunk, encoding } of chunks) {
    let rest = typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk;
    while (rest.length > 0) {
      const part = rest.subarray(0, freeBytes);
      piece.push({ chunk: part, encoding });
      rest = rest.subarray(part.length);
      freeBytes -= part.length;
      if (freeBytes > 0) continue;
      yield piece;
      [piece, freeBytes] = [[], maxBytes];
    }
  }
  if (piece.length > 0) yield piece;
}
