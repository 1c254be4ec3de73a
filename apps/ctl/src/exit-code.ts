// The exit codes, which are etcdctl's, and the error that ends a run with one of them. Every error is one line on
// stderr, `Error: ...`.
import { ClientError } from '@understudy/client';
import { shortened, visible } from './output/visible-text.js';

export const ExitCode = {
  ok: 0,
  /** the request failed, or a flag is unknown or malformed */
  error: 1,
  /** a connection failed while it was in use, or its user was refused */
  badConnection: 2,
  /** the input from stdin is invalid */
  invalidInput: 3,
  /** the server or this tool cannot do that: an output format, a value of a flag */
  badFeature: 4,
  /** the server ended the running command, or an interrupt did before its work was done */
  interrupted: 5,
  io: 6,
  /** the arguments of a command are invalid */
  badArgs: 128,
} as const;
export type ExitCode = (typeof ExitCode)[keyof typeof ExitCode];

/** Ends the run with a line on stderr and an exit code. */
export class CtlError extends Error {
  override readonly name = 'CtlError';
  /** One of `ExitCode`, or that of a program which the tool ran. */
  readonly exitCode: number;

  constructor(exitCode: number, message: string, options?: ErrorOptions) {
    super(message, options);
    this.exitCode = exitCode;
  }
}

/** A part of etcd's texts, which never change. */
const AUTHENTICATION_FAILED = /authentication failed/;

export function badArgs(message: string): CtlError {
  return new CtlError(ExitCode.badArgs, message);
}

/** An error may repeat its input, which can be megabytes long. */
const MAX_ERROR_CHARACTERS = 2000;

/** The text for a failure. A timeout is reported as in etcdctl, followed by its cause if that is known. */
export function describeError(error: unknown): string {
  return visible(shortened(wholeText(error), MAX_ERROR_CHARACTERS).replaceAll('\n', ' '));
}

function wholeText(error: unknown): string {
  if (error instanceof ClientError && error.code === 'DEADLINE_EXCEEDED') {
    const reason = timeoutReason(error);
    return `context deadline exceeded${reason === undefined ? '' : ` (${reason})`}`;
  }
  return error instanceof Error ? error.message : String(error);
}

function timeoutReason({ waitedFor, endpoint, cause }: ClientError): string | undefined {
  if (waitedFor === 'answer') return `${endpoint} has not answered`;
  return waitedFor === 'connection' && cause instanceof Error ? cause.message : undefined;
}

export function exitCodeOf(error: unknown): number {
  if (error instanceof CtlError) return error.exitCode;
  // etcdctl connects first, and fails there.
  return error instanceof ClientError && AUTHENTICATION_FAILED.test(error.message)
    ? ExitCode.badConnection
    : ExitCode.error;
}
