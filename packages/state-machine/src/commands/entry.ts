/**
 * The encoding of a command in the log: a version byte, the kind of the command, and the request's bytes. While
 * authentication is enabled, a client's command is in an envelope with its caller.
 */
import type { Caller } from '@understudy/mvcc';
import { decodeCallerEnvelope, encodeCallerEnvelope } from './caller-envelope.js';
import type { Command } from './command.js';
import { findCommand } from './table.js';
import { UnknownCommandError } from './unknown-command-error.js';

const VERSION = 1;
const HEADER_BYTES = 2;
/** The kind of an entry that contains an envelope. */
const WITH_CALLER = 40;

export interface EntryCommand {
  readonly command: Command;
  /** Null if the caller did not authenticate, or the entry has no envelope. */
  readonly caller: Caller | null;
  readonly request: Uint8Array;
}

/**
 * `caller` is undefined if authentication is disabled or a member proposes the command; null if it did not
 * authenticate.
 */
export function encodeEntry({ kind }: Pick<Command, 'kind'>, request: Uint8Array, caller?: Caller | null): Uint8Array {
  if (caller === undefined) return encodeCommand(kind, request);
  return encodeCommand(WITH_CALLER, encodeCallerEnvelope({ kind, caller, request }));
}

export function encodeCommand(kind: number, request: Uint8Array): Uint8Array {
  // From Node's pool: memory of its own would call the allocator for each proposal.
  const { buffer, byteOffset, length } = Buffer.allocUnsafe(HEADER_BYTES + request.length);
  const bytes = new Uint8Array(buffer, byteOffset, length);
  bytes[0] = VERSION;
  bytes[1] = kind;
  bytes.set(request, HEADER_BYTES);
  return bytes;
}

/** Throws UnknownCommandError. */
export function decodeEntry(bytes: Uint8Array): EntryCommand {
  if (bytes.length < HEADER_BYTES || bytes[0] !== VERSION) {
    throw new UnknownCommandError(
      `entry of ${bytes.length} bytes has command version ${bytes[0]} and kind ${bytes[1]}; this server supports version ${VERSION}`,
    );
  }
  const body = bytes.subarray(HEADER_BYTES);
  const kind = bytes[1] as number;
  if (kind !== WITH_CALLER) return { command: knownCommand(kind), caller: null, request: body };
  const { kind: inner, caller, request } = decodeCallerEnvelope(body);
  const command = knownCommand(inner);
  if (command.permission === null) throw new UnknownCommandError(`a caller proposed a command of kind ${inner}`);
  return { command, caller, request };
}

function knownCommand(kind: number): Command {
  const command = findCommand(kind);
  if (command !== undefined) return command;
  throw new UnknownCommandError(
    `entry has command version ${VERSION} and kind ${kind}, which this server does not support`,
  );
}
