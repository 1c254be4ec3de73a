/** Follows the length prefixes of gRPC messages in a stream, without keeping the messages. */
import { GRPC_PREFIX_BYTES } from '@understudy/protocol';

export class MessageBoundary {
  #prefixBytes = 0;
  /** The rest of the body, once the prefix is complete. */
  #length = 0;

  get isWithinMessage(): boolean {
    return this.#prefixBytes > 0;
  }

  push(chunk: Uint8Array): void {
    for (let at = 0; at < chunk.length; ) {
      if (this.#prefixBytes < GRPC_PREFIX_BYTES) {
        // The first byte is the compression flag.
        if (this.#prefixBytes > 0) this.#length = this.#length * 256 + (chunk[at] as number);
        this.#prefixBytes += 1;
        at += 1;
      } else {
        const skipped = Math.min(this.#length, chunk.length - at);
        this.#length -= skipped;
        at += skipped;
      }
      if (this.#prefixBytes === GRPC_PREFIX_BYTES && this.#length === 0) this.#prefixBytes = 0;
    }
  }
}
