// What a connection needs of a protocol. `websocket-transport.ts` has Understudy's own, and `grpc/` has etcd's.
import type {
  CallMetadata,
  ClientSession,
  ClientStream,
  MethodDescriptor,
  ResponseHeader,
  ResponseSink,
  RpcError,
  StatusResponse,
  StreamSink,
} from '@understudy/protocol';
import type { ResolvedClientOptions } from '../contracts/client-options.js';
import type { TlsOptions } from '../contracts/tls-options.js';
import type { Endpoint } from './endpoint.js';
import type { Signs } from './silence.js';
import type { SocketEnd } from './socket.js';

export interface Transport {
  readonly session: Session;
  /** Calls can be issued. */
  readonly isOpen: boolean;
  /** The server accepts one more call, and the socket more bytes. */
  readonly hasRoom: boolean;
  readonly signs: Signs;
  /** Called for each request that the session has accepted, if the transport has to count them. */
  accepted?(bytes: number): void;
  /** The member's role, term, revision and leader. It needs no permission. */
  status(timeoutMs: number): Promise<StatusResponse>;
  /** Makes the server send something. */
  ping(): void;
  /** Closes at once, and fails all calls and streams. */
  close(cause: Error): void;
}

/** The calls of one connection. A session never retries, and each of its errors has an outcome. */
export interface Session extends Pick<ClientSession, 'unary' | 'cancel' | 'setToken' | 'pendingCalls'> {
  /** Sends an encoded request. Returns the id for `cancel`, or 0 if the call has failed already. */
  call(
    method: MethodDescriptor<Uint8Array, object, 'unary'>,
    payload: Uint8Array,
    sink: ResponseSink,
    metadata: CallMetadata,
  ): number;
  /** @throws RpcError if the stream cannot be opened */
  openStream<I extends object>(
    method: MethodDescriptor<I, object, 'server-stream' | 'bidi'>,
    sink: StreamSink,
    metadata?: CallMetadata,
  ): Stream<I>;
}

export interface Stream<I extends object> extends Pick<ClientStream, 'halfClose' | 'cancel' | 'consume'> {
  send(message: I): void;
  /** Counts incomplete messages too. Only a gRPC stream has it, which may hang while its connection works. */
  bytesRead?(): number;
}

/** The server at the other end. */
export interface Server extends Pick<ResponseHeader, 'clusterId' | 'memberId'> {
  /** Undefined for Understudy. */
  readonly etcd?: EtcdMember | undefined;
}

/** Makes up for guarantees that Understudy gives and etcd does not. */
export interface EtcdMember {
  /** This release may report progress ahead of events, and drop a delete at the compacted revision. */
  readonly hasWatchBugs: boolean;
  /**
   * Waits until a quorum has confirmed the member's leader, and the member has caught up. Resolves with the failure, or
   * with the header of the answer. That has no revision if the user may not read all keys.
   */
  confirmLeader(signal: AbortSignal): Promise<ResponseHeader | RpcError>;
  /** Holds new calls back until the leader is confirmed: etcd loses a write that it forwards to a dead leader. */
  doubtLeader(): void;
}

export interface TransportDeps {
  readonly endpoint: Endpoint;
  readonly tls: TlsOptions | undefined;
  readonly events: TransportEvents;
  /** See `SocketDeps.attempt`. */
  readonly attempt?: number | undefined;
}

export interface TransportEvents {
  opened(server: Server): void;
  /** Bytes have left, or calls have ended. */
  progressed(): void;
  /** The connection accepts no new calls. */
  goaway(reason: string): void;
  /** The connection has failed, or never opened. It may be called more than once. */
  closed(end: SocketEnd): void;
}

export type TransportOptions = Pick<
  ResolvedClientOptions,
  'dialTimeoutMs' | 'maxFrameBytes' | 'maxBufferedBytes' | 'streamWindowBytes'
>;

/** Calls leave an eighth of the server's limit to streams, pings, logins and status requests. */
export function shareOfCalls(limit: number): number {
  return Math.ceil((limit * 7) / 8);
}

/** A timeout that both the server and the session enforce. */
export function within(timeoutMs: number): { readonly timeoutMs: number; readonly signal: AbortSignal } {
  return { timeoutMs, signal: AbortSignal.timeout(timeoutMs) };
}
