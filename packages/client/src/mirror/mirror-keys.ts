// Translates keys of a mirror's source to keys of its destination. Pure.
import { type Bytes, type KeyRange, toBytes } from '../kv/key-range.js';
import { joinBytes } from '../runtime/bytes.js';

export class MirrorKeys {
  readonly sourceRange: KeyRange;
  readonly destinationRange: KeyRange;
  private readonly sourcePrefix: Uint8Array;
  private readonly destinationPrefix: Uint8Array;

  constructor(sourcePrefix: Bytes, destinationPrefix: Bytes) {
    this.sourcePrefix = Uint8Array.from(toBytes(sourcePrefix));
    this.destinationPrefix = Uint8Array.from(toBytes(destinationPrefix));
    this.sourceRange = { prefix: this.sourcePrefix };
    this.destinationRange = { prefix: this.destinationPrefix };
  }

  toDestination(key: Uint8Array): Uint8Array {
    return joinBytes(this.destinationPrefix, key.subarray(this.sourcePrefix.length));
  }
}
