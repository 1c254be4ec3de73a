/** A standby of 0.2.0 may forward typed commands at any cluster version. It gives them no time, and accepts any depth. */

import { invalidArgument } from '../runtime/errors.js';
import { MAX_DEPTH } from '../state/clone-depth.js';
import { decodeIdentified, encodeIdentified } from '../state/entries.js';
import { decodeCommand, encodeCommand } from '../state/typed/encoding.js';

/** Returns the entry as this release would have made it. Throws `invalid-argument`. */
export function admitForwarded(entry: Uint8Array): Uint8Array {
  const { header, data } = decodeIdentified(Buffer.from(entry.buffer, entry.byteOffset, entry.length - 1));
  if (header.name === undefined || header.time !== undefined) return entry;
  let command: ReturnType<typeof decodeCommand>;
  try {
    command = decodeCommand(data);
  } catch (cause) {
    throw invalidArgument('input', `must be plain data of at most ${MAX_DEPTH} levels: ${String(cause)}`);
  }
  return encodeIdentified({ ...header, time: Date.now() }, encodeCommand(...command));
}
