/**
 * The part of the process's memory budget that the handler of one call holds. Everything returns to the budget when the
 * call has ended and its answer is sent or dropped.
 */
export interface CallMemory {
  /** The most that one call can hold, however idle the process is. */
  readonly maxBytes: number;
  /** Takes memory for an answer or for events. Returns false if the budget is busy, or if the caller has gone. */
  take(bytes: number): boolean;
  /**
   * Like `take`, but waits for its turn. Rejects with an RpcError if the call ends first. `bytes` must be at most
   * `maxBytes`. Give back what was taken before, or two calls could wait for each other.
   */
  wait(bytes: number): Promise<void>;
  /** Returns what `take` or `wait` has taken. */
  give(bytes: number): void;
  /**
   * Takes memory for something that stays while the client is idle, such as a watch. Returns false if such things have
   * their whole share of the budget. A negative number returns memory.
   */
  keep(bytes: number): boolean;
  /**
   * Counts messages that wait in the handler of a stream, like bytes that the connection has not sent. It refuses nothing:
   * a connection with too many is closed. A negative number returns memory.
   */
  queue(bytes: number): void;
}
