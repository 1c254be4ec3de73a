/**
 * How raft-node reaches its peers: ordered frames on two lanes, and snapshot streams. A transport does not interpret
 * frames. It may lose frames when a stream breaks, but never reorders, repeats or alters them within a stream.
 */

/** `control` carries heartbeats, votes, reads and peer calls; `bulk` carries appends. Bulk never delays control. */
export type Lane = 'control' | 'bulk';

/** A member and its URLs. */
export interface PeerAddress {
  readonly id: number;
  /** http(s):// base URLs, tried in turn. */
  readonly urls: readonly string[];
}

export type DisconnectCause =
  /** FIN or RST from the peer. */
  | 'closed-by-peer'
  /** No pong in time. */
  | 'ping-timeout'
  /** Too much was waiting to be sent. */
  | 'back-pressure'
  /** A frame broke the protocol. */
  | 'protocol-error'
  /** This member closed it. */
  | 'closed-by-us';

/** The callbacks of a transport. */
export interface TransportHandlers {
  /** One frame. The receiver may keep the bytes. */
  onFrame(from: number, lane: Lane, frame: Uint8Array): void;
  /**
   * A peer streams a snapshot. Resolves when it is staged durably; rejects to refuse it. The receiver may keep the
   * chunks.
   */
  onSnapshot(from: number, header: Uint8Array, chunks: AsyncIterable<Uint8Array>): Promise<void>;
  onConnected(peer: number, lane: Lane): void;
  onDisconnected(peer: number, lane: Lane, cause: DisconnectCause): void;
  /** The peer closed all lanes and a new connection failed: its process is gone. */
  onPeerDead(peer: number): void;
  /**
   * The longest time that data for this peer should make other traffic wait in the network, in milliseconds. It is finite
   * for snapshots and for a peer that catches up. A transport that ignores it may cause elections on narrow links.
   */
  maxQueueDelayMs?(peer: number, stream: 'bulk' | 'snapshot'): number;
  /** The voters of the applied configuration, with the outgoing ones of a joint one. For a transport that admits peers. */
  voters?(): readonly number[];
  /** This member cannot take part, for example since its peers refuse it for good. The node fails with this cause. */
  onFatal?(error: Error): void;
}

/** `sent` means queued on an open stream; the frame may still be lost. */
export type SendResult = 'sent' | 'not-connected' | 'full' | 'unknown-peer';

export interface PeerStatus {
  readonly id: number;
  readonly connected: boolean;
  /** Milliseconds on the transport's clock since the last byte came from the peer; null if none ever did. */
  readonly silentMs: number | null;
  /** Smoothed round trip of pings. */
  readonly rttMs: number | null;
  /** Whether the peer stopped its transport, unlike one that crashed or is cut off, and has not connected since. */
  readonly hasStopped?: boolean;
}

/** Sends frames and snapshots between members. */
export interface Transport {
  start(handlers: TransportHandlers): void;
  /** The whole set of peers, without this member. Streams to peers left out are closed. */
  setPeers(peers: readonly PeerAddress[]): void;
  /** Accepts frames of up to 32 MiB. The sender does not change the bytes afterwards. */
  send(to: number, lane: Lane, frame: Uint8Array): SendResult;
  /**
   * Like `send`, for a long frame that consists of these parts. The peer receives it whole. Without this method, the
   * parts are copied together and passed to `send`.
   */
  sendParts?(to: number, lane: Lane, parts: readonly Uint8Array[]): SendResult;
  /**
   * Resolves when the peer has staged the snapshot. Rejects with a TransportError. A chunk is not read after the next
   * one is requested; its memory may then be reused.
   */
  sendSnapshot(to: number, header: Uint8Array, chunks: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<void>;
  peerStatus(id: number): PeerStatus | null;
  stop(): Promise<void>;
}
