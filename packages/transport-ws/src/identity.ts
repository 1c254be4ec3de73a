/** This member's identity, the identity that a peer sends, and the owner's decision about it. */
import { invalid } from './options.js';
import { MAX_DIRECTORY_ID_BYTES, type RefusalReason, type StreamKind } from './protocol.js';

/** The identity of this member, which it sends to its peers. */
export interface Identity {
  readonly clusterId: number;
  readonly memberId: number;
  /** The random id of the data directory, at most 64 bytes of UTF-8. */
  readonly directoryId: string;
  /** How often the data directory was opened. */
  readonly bootCount: number;
  /** The state of the log at the start; absent if `admit` of the other members does not use it. */
  readonly life?: LifeClaim;
}

/**
 * What a member reports in its handshake about its current process: a random id, and the state of its log at startup,
 * before any new entries were appended.
 */
export interface LifeClaim {
  /** Random, new for each process; 0 if it is unknown. */
  readonly lifeId: number;
  /** The log's term when the process opened it. */
  readonly openedTerm: number;
  /** The log's last index when the process opened it. */
  readonly openedIndex: number;
  /** Whether the log has lost entries. */
  readonly recovering: boolean;
  /** Whether the log may have lost a vote. If so, the member no longer votes. */
  readonly voteLost: boolean;
}

export const UNKNOWN_LIFE: LifeClaim = Object.freeze({
  lifeId: 0,
  openedTerm: 0,
  openedIndex: 0,
  recovering: false,
  voteLost: false,
});

/** What a peer sent about itself. Cluster and addressee are already checked. */
export interface PeerHello {
  readonly memberId: number;
  readonly directoryId: string;
  readonly bootCount: number;
  readonly life: LifeClaim;
  /** The log index of the peer's current configuration; undefined if the peer does not send it. */
  readonly configIndex?: number | undefined;
  /**
   * How the peer's cluster was bootstrapped (see `WsTransportDeps.founding`); undefined if the peer does not send it.
   */
  readonly founding?: string | undefined;
  readonly stream: StreamKind;
  /** The negotiated protocol version. */
  readonly protocol: number;
  readonly dialledBy: 'peer' | 'us';
}

/**
 * The result of `admit`: whether a peer may connect. `configIndex`, with `removed`, is the index of the configuration
 * that removed it.
 */
export type Verdict =
  /**
   * `guest` accepts the peer even if it is not in `setPeers`, since the local member list may be outdated. A guest is
   * not dialled. It keeps its streams until `setPeers` is called and `admit` refuses it.
   */
  | { readonly ok: true; readonly guest?: boolean }
  | {
      readonly ok: false;
      readonly reason:
        | 'unknown-member'
        | 'removed'
        | 'wiped'
        | 'busy'
        | 'rolled-back'
        | 'wrong-cluster'
        | 'protocol-range';
      readonly configIndex?: number;
    };

/** A refused handshake. */
export interface Refusal {
  /** The member that was dialled, or that sent the hello. */
  readonly peer: number;
  readonly reason: RefusalReason;
  /** Which side refused. */
  readonly by: 'peer' | 'us';
  /** With `removed`: the index of the configuration that removed the member. Otherwise 0. */
  readonly configIndex: number;
  /** Only with `protocol-range`: the newest version that the peer supports. */
  readonly protocolMax?: number;
}

export function checkIdentity(identity: Identity): void {
  for (const field of ['clusterId', 'memberId', 'bootCount'] as const) {
    const value = identity[field];
    const min = field === 'bootCount' ? 0 : 1;
    if (!Number.isSafeInteger(value) || value < min) throw invalid(`identity.${field} is ${value}`);
  }
  for (const field of ['lifeId', 'openedTerm', 'openedIndex'] as const) {
    const value = identity.life?.[field] ?? 0;
    if (!Number.isSafeInteger(value) || value < 0) throw invalid(`identity.life.${field} is ${value}`);
  }
  const bytes = Buffer.byteLength(identity.directoryId, 'utf8');
  if (bytes > MAX_DIRECTORY_ID_BYTES) {
    throw invalid(`identity.directoryId has ${bytes} bytes; at most ${MAX_DIRECTORY_ID_BYTES} are allowed`);
  }
}
