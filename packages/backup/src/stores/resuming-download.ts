/** Continues a download at the byte where it broke off. It never joins the bytes of two versions of an object. */
import { setTimeout } from 'node:timers/promises';
import { BackupError, hasCode } from '../backup-error.js';

export interface Download {
  /** Where `chunks` begin in the object. A server that ignores ranges begins at 0. */
  readonly offset: number;
  readonly etag: string | undefined;
  readonly chunks: AsyncIterable<Uint8Array>;
  close(): void;
}

/** Between attempts that make no progress. */
const PAUSES_MS = [100, 500, 1000, 2000, 4000, 8000];
/** Less is no progress, so a server that sends a few bytes each time cannot hold a download for ever. */
const PROGRESS_BYTES = 1024;

/** A failure before any progress is thrown at once: the caller loses nothing by its own retry. */
export async function* resumingDownload(
  name: string,
  open: (offset: number) => Promise<Download>,
  signal?: AbortSignal,
): AsyncGenerator<Uint8Array> {
  let received = 0;
  let etag: string | undefined;
  let pausesMs: number[] = [];
  for (;;) {
    const start = received;
    let download: Download | undefined;
    try {
      download = await open(start);
      if (start > 0 && (download.etag !== etag || download.offset > start)) break;
      etag = download.etag;
      for await (const chunk of skip(download.chunks, start - download.offset)) {
        received += chunk.length;
        yield chunk;
      }
      return;
    } catch (error) {
      if (received - start >= PROGRESS_BYTES) pausesMs = [...PAUSES_MS];
      if (!hasCode(error, 'unavailable') || pausesMs.length === 0) throw error;
    } finally {
      download?.close();
    }
    await setTimeout(pausesMs.shift(), undefined, { signal }).catch(() => signal?.throwIfAborted());
  }
  throw new BackupError(
    'unavailable',
    `cannot resume the download of ${name}: the server sent another version or range`,
  );
}

async function* skip(chunks: AsyncIterable<Uint8Array>, bytes: number): AsyncGenerator<Uint8Array> {
  let left = bytes;
  for await (const chunk of chunks) {
    if (chunk.length > left) yield chunk.subarray(left);
    left = Math.max(0, left - chunk.length);
  }
}
