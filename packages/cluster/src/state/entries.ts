/** The entries of a replica's log. The last byte of each is its kind: one of those below, or that of a table command. */

import { tableCommands } from '../tables/table-commands.js';
import type { ComparisonStep } from './comparison.js';

export const USER_COMMAND = 0;
/** `length of the header u16 | header, JSON | command`. */
export const IDENTIFIED_COMMAND = 128;
/** The new version of the app, in decimal. */
export const RAISE_VERSION = 129;
/** A `Reshape` of a typed state, as a structured clone. It has no effect once the cluster has recorded its paths. */
export const RESHAPE = 130;
/** A part of a `ReleaseRequest`; since cluster version 6. */
export const RELEASE_PART = 131;

export const MAX_COMMAND_BYTES = 2 * 1024 * 1024;
export const MAX_NAME_CHARACTERS = 128;
export const MAX_ENTRY_BYTES = MAX_COMMAND_BYTES + 2048;
const LENGTH_BYTES = 2;

export interface CommandHeader {
  readonly id: string;
  /** No attempt of this call is in the log at or before this index. */
  readonly after: number;
  /** The function of a state from `defineState`. The command is refused if a member lacks that. */
  readonly name?: string | undefined;
  /** Stands in for `name` if only members with older code lack the function. No release then refuses the command. */
  readonly usedName?: string | undefined;
  /** The library has chosen the id. */
  readonly auto?: 1 | undefined;
  /** When a typed command was proposed, in milliseconds since 1970. 0.2.0 neither sets nor reads it. */
  readonly time?: number | undefined;
}

export function encodeEntry(kind: number, request: Uint8Array): Uint8Array {
  const entry = Buffer.allocUnsafe(request.length + 1);
  entry.set(request);
  entry[request.length] = kind;
  return entry;
}

export function encodeIdentified(header: CommandHeader, command: Uint8Array): Uint8Array {
  const json = JSON.stringify(header);
  const length = Buffer.byteLength(json);
  const entry = Buffer.allocUnsafe(LENGTH_BYTES + length + command.length + 1);
  entry.write(json, entry.writeUInt16LE(length));
  entry.set(command, LENGTH_BYTES + length);
  entry[entry.length - 1] = IDENTIFIED_COMMAND;
  return entry;
}

export function decodeIdentified(request: Buffer): { readonly header: CommandHeader; readonly data: Buffer } {
  const end = LENGTH_BYTES + request.readUInt16LE();
  return { header: JSON.parse(request.toString('utf8', LENGTH_BYTES, end)), data: request.subarray(end) };
}

/** The step is a field in the end of a drain of no member, since stored logs and the last release have it there. */
export function encodeComparison(step: ComparisonStep | 'next-part'): Uint8Array {
  const { kind, codec } = tableCommands.setDrain;
  const request = { id: 0, draining: false, ...(step === 'next-part' ? { nextPart: true } : { comparison: step }) };
  return encodeEntry(kind, codec.encode(request));
}
