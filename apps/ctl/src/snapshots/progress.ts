// The progress of a long pass over a file, as lines on stderr. An interrupt ends the pass here, so that it cleans up.
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { CtlError, ExitCode } from '../exit-code.js';
import { type Io, lineWriter } from '../io.js';
import { humanBytes } from '../output/human-bytes.js';

const STEP_BYTES = 64 * 1024 * 1024;
const READ_BYTES = 1024 * 1024;

/** Takes the bytes that are done, and their total if that is known. @throws CtlError after an interrupt */
export type Progress = (bytes: number, totalBytes?: number) => void;

/** `doing` begins each line. */
export function progressOf(io: Io, doing: string): Progress {
  let shownAt = 0;
  return (bytes, totalBytes = 0) => {
    if (io.interrupted.aborted) throw new CtlError(ExitCode.interrupted, 'interrupted; nothing was written');
    if (bytes - shownAt < STEP_BYTES) return;
    shownAt = bytes;
    lineWriter(io.stderr)(`${doing}: ${humanBytes(bytes)}${totalBytes > 0 ? ` of ${humanBytes(totalBytes)}` : ''}`);
  };
}

/** The file may be a pipe. It is opened when the first chunk is needed. */
export async function* readWithProgress(path: string, progress: Progress): AsyncGenerator<Uint8Array> {
  const { size } = await stat(path);
  let bytes = 0;
  for await (const chunk of createReadStream(path, { highWaterMark: READ_BYTES })) {
    bytes += chunk.length;
    progress(bytes, size);
    yield chunk;
  }
}
