/**
 * The interface between the client port and the service methods: gRPC, the JSON gateway and WebSocket RPC all call a
 * method through it.
 */
import type { MethodDescriptor } from '@understudy/protocol';
import type { CallMemory } from './call-memory.js';
import type { Streamable } from './streamed-list.js';

/** The authenticated user of a call. */
export interface Caller {
  readonly user: string;
  readonly revision: number;
  readonly lasting: boolean;
}

/** A client's verified certificate, as the machine that forwards its calls needs it. */
export interface CallerCertificate {
  /** The value of `CHAIN_HEADER` for this connection to a member. */
  headerFor(member: object): string;
  /** Why the member at this URL would take the caller for one without a login; null if it would not. */
  refusalAt(target: URL): string | null;
}

/** What the certificate of a caller says about its user. */
export interface CertificateLogin {
  /** The common name of the client's certificate, if clients must have one: the user name, unless there is a token. */
  readonly commonName?: string | undefined;
  /** Why a forwarded certificate gives no `commonName`. A voter that the client dials itself may still accept it. */
  readonly loginRefusal?: string | undefined;
  /** Set if `commonName` is that of this connection, so that the call can be forwarded with it. */
  readonly certificate?: CallerCertificate | undefined;
}

export interface Call extends CertificateLogin {
  /** The request's bytes in protobuf, as received; null if it came as JSON. */
  readonly raw: Uint8Array | null;
  /** How long the caller waits, in milliseconds; undefined for no limit. */
  readonly timeoutMs: number | undefined;
  /** The address and port that the connection comes from; undefined for a call from within the process. */
  readonly client?: string | undefined;
  /** The token that authenticates the caller; undefined if it sent none. */
  readonly token?: string | undefined;
  /** Set if another machine has forwarded the call: the registration of a standby, or `1`. Nothing proves it. */
  readonly forwardedBy?: string | undefined;
  /** True over the subprotocol `understudy.v1`, whose clients ask a member for its status before they log in. */
  readonly native?: boolean;
  /** If true, the call fails if no leader is known, instead of waiting or reading an old state. */
  readonly requireLeader?: boolean;
  /** The headers of W3C Trace Context as the caller sent them; undefined without a `traceparent`. */
  readonly trace?: { readonly traceparent: string; readonly tracestate: string | undefined } | undefined;
  /** Aborted when the caller cancels or disconnects; undefined if that cannot be detected. */
  readonly signal?: AbortSignal | undefined;
  /** Undefined if the call has no limit, as one from within the process. */
  readonly memory?: CallMemory | undefined;
  /** Set by the dispatcher. Null if the call has no credentials; undefined if authentication is off. */
  identity?: Caller | null | undefined;
  /** Set by the dispatcher: when it got a unary call, by `performance.now()`. */
  arrivedMs?: number | undefined;
}

export type UnaryHandler = (request: object, call: Call) => Promise<object>;
/** Throws an RpcError if the request is invalid for any caller. */
export type RequestCheck = (request: object) => void;

/** Sends the answers of a stream. */
export interface StreamSink {
  /** Returns false if the buffer is full: wait for `StreamHandler.onDrain`. The message is sent in any case. */
  send(message: object): boolean;
  /** Ends the stream, with an error if it has failed. Nothing can be sent after that. */
  end(error?: unknown): void;
}

/** Handles one open stream. For a server stream, `onMessage` is called once, and then `onHalfClose`. */
export interface StreamHandler {
  onMessage(message: object): void;
  onDrain(): void;
  /** The client has sent its last message. */
  onHalfClose(): void;
  /** The client has disconnected, the server is stopping, or the stream has ended: nothing can be sent any more. */
  onClose(): void;
}

export type StreamOpener = (sink: StreamSink, call: Call) => StreamHandler;

/** Receives all calls of the client port: the dispatcher of a member's services, or one that forwards them. */
export interface RpcTarget {
  /** Rejects only with an RpcError. */
  unary(method: MethodDescriptor, request: object, call: Call): Promise<object>;
  /** Throws an RpcError if the stream cannot be opened. */
  stream(method: MethodDescriptor, sink: StreamSink, call: Call): StreamHandler;
  /**
   * Called once after each `unary`: when the last piece of its answer is handed to the connection, or the call has failed
   * or lost its caller. `answerBytes` is how much was encoded, in protobuf or as characters of JSON. Must not throw.
   */
  unaryEnded?(method: MethodDescriptor, request: object, call: Call, answerBytes: number): void;
}

export interface ServiceTable {
  readonly unary: ReadonlyMap<MethodDescriptor, UnaryHandler>;
  /** Run before the caller's permission is checked, as in etcd. */
  readonly checks: ReadonlyMap<MethodDescriptor, RequestCheck>;
  readonly streams: ReadonlyMap<MethodDescriptor, StreamOpener>;
}

/** Collects handlers with the types of their methods. */
export class ServiceTableBuilder implements ServiceTable {
  readonly unary = new Map<MethodDescriptor, UnaryHandler>();
  readonly checks = new Map<MethodDescriptor, RequestCheck>();
  readonly streams = new Map<MethodDescriptor, StreamOpener>();

  add<I extends object, O extends object>(
    method: MethodDescriptor<I, O, 'unary'>,
    handler: (request: I, call: Call) => Promise<O | Streamable<O>>,
    check?: (request: I) => void,
  ): void {
    this.unary.set(method as unknown as MethodDescriptor, handler as unknown as UnaryHandler);
    if (check !== undefined) this.checks.set(method as unknown as MethodDescriptor, check as unknown as RequestCheck);
  }

  addStream<I extends object, O extends object>(
    method: MethodDescriptor<I, O, 'bidi' | 'server-stream'>,
    opener: (sink: { send(message: O): boolean; end(error?: unknown): void }, call: Call) => TypedStreamHandler<I>,
  ): void {
    this.streams.set(method as unknown as MethodDescriptor, opener as unknown as StreamOpener);
  }
}

export interface TypedStreamHandler<I extends object> extends Omit<StreamHandler, 'onMessage'> {
  onMessage(message: I): void;
}
