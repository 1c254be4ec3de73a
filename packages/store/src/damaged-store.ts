/** What is left of a damaged store. Where a write is lost, an older value of its key may appear, even a deleted one. */

export interface SalvagedKey {
  readonly key: Uint8Array;
  /**
   * The writes that may be the last one of this key, newest first. There are several only if some come from damaged
   * blocks, so the caller must verify them. A deletion has the value null. `sequence` orders all writes of the store.
   */
  readonly writes: readonly { readonly value: Uint8Array | null; readonly sequence: number }[];
}

/** It keeps no file open between calls. */
export interface DamagedStore {
  /** The next keys in order from `gte` on; an empty list is the end. The caller must not change the bytes. */
  read(gte: Uint8Array): Promise<readonly SalvagedKey[]>;
}
