/**
 * A list of an answer that is read while it is sent, so that it is never whole in memory. It stands in the answer in place
 * of the array. Each call does a limited amount of work, so that other work can run in between.
 */
export abstract class StreamedList<Element extends object> {
  /**
   * Passes the encoded lengths of the next elements to `add`. Returns false if they were the last. Only transports that
   * send the length of an answer first call it, until it returns false, and before `next`.
   */
  abstract measure(add: (bytes: number) => void): boolean;

  /** The next elements; none if they take another call; null at the end. Throws what an RPC can fail with. */
  abstract next(): readonly Element[] | null;

  /**
   * Like `next`, but returns the elements in protobuf, each behind the tag of the list's field and its length. If a list
   * has this method, transports that send protobuf call it in place of `next`. The bytes must never change.
   */
  nextEncoded?(): Uint8Array | null;

  /** The bytes of the list that are in memory already. They count in the memory budget. */
  heldBytes?(): number;

  /** Must be called when the answer is sent, or if it is not sent. */
  abstract close(): void;
}

/** A message whose lists may be streamed. */
export type Streamable<T> = T extends Uint8Array | string | number | boolean | bigint | undefined
  ? T
  : T extends readonly (infer Element extends object)[]
    ? readonly Streamable<Element>[] | StreamedList<Element>
    : { readonly [Field in keyof T]: Streamable<T[Field]> };
