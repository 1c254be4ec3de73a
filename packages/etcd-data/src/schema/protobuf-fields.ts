/** Protobuf for etcd's internal messages, which its API does not describe: leases and the WAL. */
import { type MessageType, WireWriter } from '@understudy/protocol';
import { readFields } from '@understudy/protocol/internal';
import { damaged } from '../etcd-data-error.js';

/** The size of the longest tag and the longest varint. */
const MAX_INTEGER_FIELD_BYTES = 15;

/** The fields of a message by number. If a field is repeated, the last value counts. */
export class Fields {
  readonly #values: ReadonlyMap<number, bigint | Uint8Array>;

  /** `name` is for errors. */
  constructor(message: Buffer, name: string) {
    try {
      this.#values = new Map(readFields(message));
    } catch (cause) {
      throw damaged(`${name} cannot be read: ${(cause as Error).message}`, cause);
    }
  }

  numbers(): number[] {
    return [...this.#values.keys()];
  }

  /** As a signed 64-bit number; 0n if it is absent. */
  integer(number: number): bigint {
    const value = this.#values.get(number);
    return typeof value === 'bigint' ? value : 0n;
  }

  /** Empty if it is absent. */
  bytes(number: number): Buffer {
    const value = this.#values.get(number);
    return typeof value === 'object' ? asBuffer(value) : Buffer.alloc(0);
  }
}

/** A message whose fields 1, 2, … are these integers. */
export function encodeIntegers(values: readonly bigint[]): Buffer {
  const writer = new WireWriter(values.length * MAX_INTEGER_FIELD_BYTES);
  for (const [at, value] of values.entries()) {
    if (value === 0n) continue;
    // The low three bits of the tag are the wire type, 0 for a varint.
    writer.varint32((at + 1) << 3);
    writer.bigint64(value);
  }
  return asBuffer(writer.take());
}

/** Decodes a message of etcd's API. `name` is for errors. */
export function decodeAs<T extends object>(type: MessageType<T>, bytes: Buffer, name: () => string): T {
  try {
    return type.decode(bytes);
  } catch (cause) {
    throw damaged(`${name()} cannot be read: ${(cause as Error).message}`, cause);
  }
}

export function encodeAs<T extends object>(type: MessageType<T>, message: Partial<T>): Buffer {
  return asBuffer(type.encode(type.create(message)));
}

function asBuffer({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}
