// Runs the tool inside this process and keeps what it wrote.
import { Readable } from 'node:stream';
import { run } from '../src/index.js';

export interface Captured {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CaptureOptions {
  readonly stdin?: string | Uint8Array | AsyncIterable<string>;
  readonly env?: Readonly<Record<string, string>>;
  /** The width of the terminal; without it, the output is piped. */
  readonly columns?: number;
  readonly interrupted?: AbortSignal;
  readonly drained?: () => Promise<void>;
  readonly onStdout?: (text: string) => void;
  readonly onStderr?: (text: string) => void;
}

export async function capture(args: readonly string[], options: CaptureOptions = {}): Promise<Captured> {
  const out: Buffer[] = [];
  const err: Buffer[] = [];
  const code = await run(args, {
    stdin:
      typeof options.stdin === 'object' && Symbol.asyncIterator in options.stdin
        ? options.stdin
        : Readable.from(options.stdin === undefined ? [] : [Buffer.from(options.stdin as string)]),
    stdout: (bytes) => {
      out.push(Buffer.from(bytes));
      options.onStdout?.(Buffer.concat(out).toString('utf8'));
    },
    stderr: (bytes) => {
      err.push(Buffer.from(bytes));
      options.onStderr?.(Buffer.concat(err).toString('utf8'));
    },
    ...(options.drained === undefined ? {} : { drained: options.drained }),
    ...(options.columns === undefined ? {} : { columns: options.columns }),
    env: options.env ?? {},
    interrupted: options.interrupted ?? new AbortController().signal,
  });
  return { code, stdout: Buffer.concat(out).toString('utf8'), stderr: Buffer.concat(err).toString('utf8') };
}

/** Standard error up to the outcome, with which a change of members ends. */
export function beforeOutcome(stderr: string): string {
  return stderr.replace(/^Outcome: .*/ms, '');
}
