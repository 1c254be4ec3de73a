// The input and output of a run. It is an argument, so that tests run the tool inside their own process.
import { once } from 'node:events';
import type { Writable } from 'node:stream';
import { decodeLines, TextFileError } from '@understudy/text-files';
import { CtlError, ExitCode } from './exit-code.js';

export interface Io {
  /** The content of stdin; only read by commands that need it. */
  readonly stdin: AsyncIterable<Uint8Array | string>;
  stdout(bytes: Uint8Array): void;
  /**
   * Resolves when stdout takes more. Long answers, watches, and programs that the tool runs wait for it. Without it they
   * do not wait, and what a slow reader has not taken stays in memory.
   */
  readonly drained?: () => Promise<void>;
  stderr(bytes: Uint8Array): void;
  /** Asks the user for a secret without showing it; undefined if there is no terminal. */
  readonly askSecret?: (prompt: string) => Promise<string>;
  /** The width of the terminal; undefined if stdout is none. */
  readonly columns?: number;
  /** Without it, a program under a lock writes to `stdout` and `stderr`, and is stopped by every interrupt. */
  readonly terminal?: Terminal;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Aborted when the user interrupts, so that commands that run until then can end cleanly. */
  readonly interrupted: AbortSignal;
}

/** The terminal of the process, which a program under a lock uses directly. */
export interface Terminal {
  readonly isStdout: boolean;
  readonly isStderr: boolean;
  /** Ctrl-C does not abort `Io.interrupted` until the returned function is called. That resolves to whether it was pressed. */
  lendCtrlC(): () => Promise<boolean>;
}

/** `Io.drained` of a stream. An interrupt ends the wait. */
export function drainedOf(stream: Writable, interrupted: AbortSignal): () => Promise<void> {
  // One wait for all callers, since Node warns of more than a few listeners.
  let waiting: Promise<void> | undefined;
  const wait = async (): Promise<void> => {
    try {
      await once(stream, 'drain', { signal: interrupted });
    } catch {
      // An interrupt; or the stream has failed, which its owner handles.
    } finally {
      waiting = undefined;
    }
  };
  return async () => {
    if (!stream.writableNeedDrain) return;
    waiting ??= wait();
    await waiting;
  };
}

/** The most bytes of a line that is no request: a password, or a watch. */
export const MAX_LINE_BYTES = 1024 * 1024;

export interface InputLimit {
  readonly bytes: number;
  /** Of all of stdin, which is one request, or of each line. */
  readonly of: 'request' | 'line';
}

/** The content of stdin. @throws CtlError as soon as the limit is passed; the rest is not read */
export async function* readLimited(io: Io, { bytes, of }: InputLimit): AsyncGenerator<Buffer, void, void> {
  let count = 0;
  for await (const piece of io.stdin) {
    const chunk = Buffer.from(piece as Uint8Array);
    const lineEnd = of === 'line' ? chunk.indexOf('\n') : -1;
    count += lineEnd < 0 ? chunk.length : lineEnd;
    if (count > bytes) {
      const text = `standard input: a ${of} has at most ${bytes} bytes`;
      throw new CtlError(ExitCode.invalidInput, of === 'line' ? text : `${text}; see --max-request-bytes`);
    }
    if (lineEnd >= 0) count = chunk.length - chunk.lastIndexOf('\n') - 1;
    yield chunk;
  }
}

/** Everything on stdin. */
export async function readAll(io: Io, maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of readLimited(io, { bytes: maxBytes, of: 'request' })) chunks.push(chunk);
  return Buffer.concat(chunks);
}

/** The lines of a text on stdin, each as soon as it is complete, without its end. */
export async function* readLines(io: Io, limit: InputLimit): AsyncGenerator<string, void, void> {
  try {
    yield* decodeLines(readLimited(io, limit));
  } catch (cause) {
    if (!(cause instanceof TextFileError)) throw cause;
    throw new CtlError(ExitCode.invalidInput, `standard input: ${cause.message}`, { cause });
  }
}

/** The first line on stdin; undefined if there is none. */
export async function readLine(io: Io): Promise<string | undefined> {
  for await (const line of readLines(io, { bytes: MAX_LINE_BYTES, of: 'line' })) return line;
  return undefined;
}

const NEWLINE = Buffer.from('\n');

/** Writes lines to one of the outputs, bytes as they are. */
export function lineWriter(write: (bytes: Uint8Array) => void): (line: string | Uint8Array) => void {
  return (line) => write(Buffer.concat([typeof line === 'string' ? Buffer.from(line, 'utf8') : line, NEWLINE]));
}
