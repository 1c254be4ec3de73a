/** Protobuf for the messages that etcd keeps to itself, and which its API does not describe: leases and the WAL. */
import type { MessageType } from '@understudy/protocol';
import { damaged } from '../etcd-data-error.js';

const WireType = { varint: 0, bytes: 2 } as const;
const MAX_VARINT_BITS = 70n;

/** The fields of a message by number. If a field is repeated, the last value counts. */
export class Fields {
  readonly #values = new Map<number, bigint | Buffer>();

  /** `name` is for errors. */
  constructor(message: Buffer, name: string) {
    let at = 0;
    const varint = (): bigint => {
      let value = 0n;
      for (let shift = 0n; shift < MAX_VARINT_BITS && at < message.length; shift += 7n) {
        const byte = message.readUInt8(at++);
        value |= BigInt(byte & 0x7f) << shift;
        if (byte < 0x80) return BigInt.asIntN(64, value);
      }
      throw damaged(`${name} has a number without an end`);
    };
    while (at < message.length) {
      const tag = Number(varint());
      const [number, type] = [tag >>> 3, tag & 7];
      if (type !== WireType.varint && type !== WireType.bytes) throw damaged(`${name} has a field of type ${type}`);
      const value = varint();
      const end = type === WireType.bytes ? at + Number(value) : at;
      if (end < at || end > message.length) throw damaged(`${name} ends within its field ${number}`);
      this.#values.set(number, type === WireType.bytes ? message.subarray(at, end) : value);
      at = end;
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
    return typeof value === 'object' ? value : Buffer.alloc(0);
  }
}

/** A message whose fields 1, 2, … are these integers. */
export function encodeIntegers(values: readonly bigint[]): Buffer {
  const bytes: number[] = [];
  for (const [at, value] of values.entries()) {
    if (value === 0n) continue;
    bytes.push(((at + 1) << 3) | WireType.varint);
    let rest = BigInt.asUintN(64, value);
    for (; rest >= 0x80n; rest >>= 7n) bytes.push(Number(rest & 0x7fn) | 0x80);
    bytes.push(Number(rest));
  }
  return Buffer.from(bytes);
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
  const { buffer, byteOffset, length } = type.encode(type.create(message));
  return Buffer.from(buffer, byteOffset, length);
}
