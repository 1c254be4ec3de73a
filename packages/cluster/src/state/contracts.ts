/** The state that a user replicates: three functions on data in memory, or a database. */

export interface LoggedCommand {
  /** The position in the log. It is the same on every member, and grows, with gaps. */
  readonly index: number;
  /** The bytes that were proposed. `apply` may keep or change them. Like any `Buffer`, they may be part of a larger `buffer`. */
  readonly data: Uint8Array;
  /**
   * The version of the app's rules that is in force for this command, the same on every member. A replica always sets
   * it; see the option `version`.
   */
  readonly version?: number;
}

/** A state that fits in memory. All of it is written to disk soon after a change. */
export interface MemoryState<Result = unknown> {
  /**
   * Must be synchronous and deterministic. For an invalid command, return a result that says so: a throw stops every
   * member. The result must survive `structuredClone`, since the caller gets a copy.
   */
  apply(command: LoggedCommand): Result;
  /** Returns the whole state. */
  serialize(): Uint8Array;
  /** Replaces the whole state by what `serialize` returned, here or on another member. */
  restore(bytes: Uint8Array): void;
  /**
   * Returns a value that is equal for equal states, however they came about. With it, a member that differs from a
   * majority stops serving. Without it, members compare what `serialize` returns, and only report a difference.
   */
  digest?(): string | Uint8Array;
}

/**
 * A database that stores the state itself. Its methods run one at a time, except that `apply` and reads continue while
 * `commit` or `backup` is pending. `@understudy/cluster/testing` checks an implementation.
 */
export interface DatabaseState<Result = unknown> {
  /** As in `MemoryState`. The change is visible to reads at once, but must not survive a crash before `commit`. */
  apply(command: LoggedCommand): Result;
  /** Atomically makes `checkpoint` durable, together with exactly those commands that were applied before this call. */
  commit(checkpoint: Uint8Array): void | Promise<void>;
  /** Returns the checkpoint of the last `commit` or `install`; null in a new database. */
  checkpoint(): Uint8Array | null | Promise<Uint8Array | null>;
  /** Writes the state of the last `commit`, with its checkpoint, to a new file. */
  backup(file: string): void | Promise<void>;
  /** Atomically and durably replaces the whole state by a file from `backup`. It may move the file. */
  install(file: string): void | Promise<void>;
  /** Discards what is not committed. */
  close(): void | Promise<void>;
  /** As in `MemoryState`; it covers uncommitted changes, but not the checkpoint. Without it, members are not compared. */
  digest?(): string | Uint8Array;
}

export type ReplicaState = MemoryState | DatabaseState;

/**
 * Creates an empty state, or opens the database in `directory`, which exists and belongs to it. Called each time that the
 * machine starts as a member, so the state must not share data with an earlier one.
 */
export type StateFactory<State extends ReplicaState = ReplicaState> = (directory: string) => State | Promise<State>;
