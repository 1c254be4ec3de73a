/** The public face of a server in a program. */
import type { LeaveResult } from './modes/shutdown.js';

/** Why a server has ended. */
export type ServerEnd =
  | {
      readonly kind: 'stopped';
      readonly reason: string;
      /** True if the server stopped because its member was asked to leave the cluster, and has left. */
      readonly hasLeft?: boolean;
      /**
       * Set if the member had to leave at its stop and could not, and the other voters are no quorum without it. Its data
       * directory must be kept. The text says why it could not leave.
       */
      readonly handOverFailure?: string;
    }
  /** The outcome of a write or an apply is unknown: the next start continues from what is on disk. */
  | { readonly kind: 'failed'; readonly error: unknown };

/** `await using` stops it at the end of the block. */
export interface RunningServer extends AsyncDisposable {
  /** 0 on a standby. */
  readonly memberId: number;
  /** Where it listens for clients, with the ports that the system chose. */
  readonly clientUrls: readonly string[];
  /** Where it listens for other members, with the ports that the system chose. */
  readonly peerUrls: readonly string[];
  /** The same for `listenMetricsUrls`. */
  readonly metricsUrls: readonly string[];
  /** Null while it waits to bootstrap a cluster, between two modes, and after the end. */
  readonly mode: 'peer' | 'standby' | null;
  /** Resolves when the process takes part in its cluster, as a member or a registered standby; that needs a leader. */
  readonly joined: Promise<void>;
  /** Resolves when the server has ended, for whatever reason; never rejects. */
  readonly ended: Promise<ServerEnd>;
  /**
   * Transfers leadership, finishes the open requests and closes everything. Resolves when that is done. With
   * `leaveOnStop`, and if its replica is scaled away, the member leaves first.
   */
  stop(): Promise<void>;
  /**
   * Hands over leadership and vote, and then ends the server; its address may return. If the member has not left within
   * `timeoutMs` (default: `leaveTimeoutMs`), or is the last machine, the server keeps running. Call it only if the
   * machine stops in any case: voters that are down are removed if the quorum depends on that.
   */
  leave(options?: { readonly timeoutMs?: number }): Promise<LeaveResult>;
  /** Null if it serves clients, and a rollout may stop the next machine; else the reason. Never rejects. */
  whyNotReady(): Promise<string | null>;
}

/** With `--on-removal=exit`, the member was removed from its cluster before this start: not a failure. */
export class RemovedError extends Error {
  override readonly name = 'RemovedError';
}
