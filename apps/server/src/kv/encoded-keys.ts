/**
 * Keys of a range, encoded as the field `kvs` of its answer while they are read. Each value is copied once, from the
 * state's memory to the bytes that the socket gets.
 */
import type { RangeCursor } from '@understudy/mvcc';
import { KeyValue, RangeResponse, sizeOfLength, WireWriter } from '@understudy/protocol';
import { StreamedList } from '@understudy/rpc-server';

/** The limits of a piece, unless it has a single key. */
const PIECE_KEYS = 1000;
export const PIECE_BYTES = 256 * 1024;
/** Field 2 of a RangeResponse, with a length. */
const KVS_TAG = 0x12;

/** For the transports that do not send protobuf. */
export function decodeKeys(piece: Uint8Array | null): readonly KeyValue[] | null {
  return piece && RangeResponse.decode(piece).kvs;
}

export class EncodedKeys extends StreamedList<KeyValue> {
  readonly #writer = new WireWriter(PIECE_BYTES);
  /** What the writer can take without moving its bytes. */
  #roomBytes = PIECE_BYTES;
  #writerKeys = 0;
  /** The complete pieces that were not returned yet. */
  readonly #pieces: Uint8Array[] = [];
  /** The lengths of the keys that were added before the first piece was returned. */
  #lengths: number[] | null = [];
  /** How many keys were added, and the length of their encoding. */
  count = 0;
  bytes = 0;

  override heldBytes(): number {
    return this.bytes;
  }

  /** Adds the cursor's next keys; returns their number. If it throws, the keys before the fault are added. */
  read(cursor: RangeCursor, maxKeys: number): number {
    return cursor.visit(maxKeys, PIECE_BYTES, this.add);
  }

  readonly add = (kv: KeyValue): void => {
    const writer = this.#writer;
    const length = KeyValue.sizeOf(kv);
    const bytes = 1 + sizeOfLength(length);
    if (bytes > this.#roomBytes || this.#writerKeys === PIECE_KEYS) this.#endPiece();
    if (bytes > this.#roomBytes) this.#roomBytes = Math.max(PIECE_BYTES, bytes);
    writer.reserve(bytes);
    writer.byte(KVS_TAG);
    writer.varint32(length);
    KeyValue.write(kv, writer);
    this.#roomBytes -= bytes;
    this.#writerKeys += 1;
    this.#lengths?.push(length);
    this.count += 1;
    this.bytes += bytes;
  };

  /** Whether there is enough to send. */
  get hasPiece(): boolean {
    return this.#pieces.length > 0;
  }

  measure(add: (bytes: number) => void): boolean {
    for (const length of this.#lengths ?? []) add(length);
    return false;
  }

  override nextEncoded(): Uint8Array | null {
    this.#lengths = null;
    if (!this.hasPiece) this.#endPiece();
    return this.#pieces.shift() ?? null;
  }

  next(): readonly KeyValue[] | null {
    return decodeKeys(this.nextEncoded());
  }

  close(): void {
    this.#pieces.length = 0;
  }

  #endPiece(): void {
    if (this.#writerKeys > 0) this.#pieces.push(this.#writer.take());
    this.#writerKeys = 0;
  }
}
