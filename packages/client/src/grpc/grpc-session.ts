// The gRPC calls of one HTTP/2 connection.
import type { ClientHttp2Session } from 'node:http2';
import {
  AuthService,
  type CallMetadata,
  type CallOptions,
  KVService,
  LeaseService,
  type MethodDescriptor,
  RangeRequest,
  type ResponseSink,
  RpcError,
  StatusCode,
  type StreamSink,
  TxnRequest,
} from '@understudy/protocol';
import { grpcHeaders } from '@understudy/protocol/internal';
import { onAbort } from '@understudy/waiting';
import type { Session, Stream } from '../connections/transport.js';
import { type CallOwner, GrpcCall } from './grpc-call.js';
import { unavailable } from './grpc-errors.js';

export interface GrpcSessionDeps {
  readonly http2: ClientHttp2Session;
  /** The path of the endpoint's URL, without a slash at its end. */
  readonly basePath: string;
  /** Called after each call or stream, with its failure. */
  readonly onEnded: (error: RpcError | undefined) => void;
}

export class GrpcSession implements Session, CallOwner {
  readonly maxMessageBytes: number;
  /** Bytes of answers. Other frames do not count, since a proxy sends them for a frozen server too. */
  bytesRead = 0;
  pendingCalls = 0;
  /** The requests of the pending calls. */
  pendingBytes = 0;
  /** The number of calls and streams so far. */
  lastId = 0;
  /** Whether the server is told each call's timeout. Either way, the caller cancels a call whose time is over. */
  sendsTimeouts = true;
  private readonly deps: GrpcSessionDeps;
  private readonly calls = new Map<number, GrpcCall>();
  private token = '';
  private hold: Promise<void> | undefined = undefined;
  private isClosed = false;

  constructor(deps: GrpcSessionDeps, maxMessageBytes: number) {
    this.deps = deps;
    this.maxMessageBytes = maxMessageBytes;
  }

  get acceptsCalls(): boolean {
    return !this.isClosed && !this.deps.http2.closed && !this.deps.http2.destroyed;
  }

  /** Calls and streams that are not over. */
  get outstanding(): number {
    return this.calls.size;
  }

  setToken(token: string): void {
    this.token = token;
  }

  call(method: MethodDescriptor, payload: Uint8Array, sink: ResponseSink, { timeoutMs }: CallMetadata): number {
    const call = this.add(method, new UnarySink(sink), payload.length);
    const metadata = { timeoutMs, requireLeader: needsLeader(method, payload) };
    if (this.hold === undefined || !metadata.requireLeader) this.begin(call, metadata, payload);
    else void this.hold.then(() => this.begin(call, metadata, payload));
    return call.isOver ? 0 : call.id;
  }

  /** New calls that need a leader wait for this promise. Those of `unary` do not. */
  holdUntil(promise: Promise<unknown>): void {
    const hold = promise.then(() => {
      if (this.hold === hold) this.hold = undefined;
    });
    this.hold = hold;
  }

  cancel(id: number): void {
    this.calls.get(id)?.cancel();
  }

  /** Resolves with the first message of the answer, also for a stream. @throws RpcError */
  async unary<I extends object, O extends object>(
    method: MethodDescriptor<I, O>,
    request: I,
    options: CallOptions = {},
  ): Promise<O> {
    const { signal } = options;
    const payload = method.input.encode(request);
    const answer = await new Promise<Uint8Array>((response, failed) => {
      const sink = new UnarySink({ response, failed });
      const end = (error: RpcError | undefined): void => {
        unlisten();
        sink.end(error);
      };
      const stop = (error: RpcError | undefined): void => {
        call.cancel();
        end(error);
      };
      const message = (first: Uint8Array): void => {
        sink.message(first);
        if (method.kind !== 'unary') stop(undefined);
      };
      const giveUp = (): void => stop(unavailable('the server has not answered in time', 'unknown', signal?.reason));
      const call = this.add(method, { message, end }, method.kind === 'unary' ? payload.length : undefined);
      const unlisten = onAbort(signal, giveUp);
      if (signal?.aborted) giveUp();
      else this.begin(call, options, payload);
    });
    return method.output.decode(answer);
  }

  openStream<I extends object>(method: MethodDescriptor<I>, sink: StreamSink, metadata: CallMetadata = {}): Stream<I> {
    if (!this.acceptsCalls) throw unavailable('the connection is closed', 'not-applied');
    const call = this.add(method, sink, undefined);
    this.begin(call, metadata, undefined);
    return {
      send: (message) => call.write(method.input.encode(message)),
      halfClose: () => call.halfClose(),
      cancel: () => call.cancel(),
      consume: () => call.consume(),
      bytesRead: () => call.bytesRead,
    };
  }

  /** Fails every call and stream. */
  close(cause: Error): void {
    this.isClosed = true;
    for (const call of this.calls.values()) call.abort(cause);
  }

  received(bytes: number): void {
    this.bytesRead += bytes;
  }

  ended({ id, requestBytes }: GrpcCall, error: RpcError | undefined): void {
    this.calls.delete(id);
    if (requestBytes !== undefined) {
      this.pendingCalls -= 1;
      this.pendingBytes -= requestBytes;
    }
    this.deps.onEnded(error);
  }

  private add({ path }: Pick<MethodDescriptor, 'path'>, sink: StreamSink, requestBytes: number | undefined): GrpcCall {
    this.lastId += 1;
    const call = new GrpcCall(this, this.lastId, path, sink, requestBytes);
    this.calls.set(call.id, call);
    if (requestBytes !== undefined) {
      this.pendingCalls += 1;
      this.pendingBytes += requestBytes;
    }
    return call;
  }

  private begin(call: GrpcCall, metadata: CallMetadata, payload: Uint8Array | undefined): void {
    if (!this.acceptsCalls) call.abort(undefined);
    if (call.isOver) return;
    const { timeoutMs, requireLeader, token = this.token } = metadata;
    // etcd refuses even a login that carries an expired token.
    const sendsToken = token !== '' && call.path !== AuthService.methods.authenticate.path;
    const headers = grpcHeaders(this.deps.basePath + call.path, sendsToken ? token : undefined, requireLeader);
    if (timeoutMs !== undefined && this.sendsTimeouts) headers['grpc-timeout'] = `${Math.ceil(timeoutMs)}m`;
    call.begin(this.deps.http2.request(headers));
    if (payload !== undefined) call.write(payload);
  }
}

/** An answer counts only with the status that follows it. */
class UnarySink implements StreamSink {
  private readonly sink: ResponseSink;
  private answer: Uint8Array | undefined = undefined;

  constructor(sink: ResponseSink) {
    this.sink = sink;
  }

  message(payload: Uint8Array): void {
    this.answer = payload;
  }

  end(error: RpcError | undefined): void {
    if (error === undefined && this.answer !== undefined) this.sink.response(this.answer);
    else this.sink.failed(error ?? new RpcError(StatusCode.INTERNAL, 'the call ended without an answer'));
  }
}

/** A member without a leader refuses such a call at once. Otherwise it would time out, with an unknown outcome. */
function needsLeader({ service, path }: MethodDescriptor, payload: Uint8Array): boolean {
  if (path === KVService.methods.range.path) return !RangeRequest.decode(payload).serializable;
  if (path !== KVService.methods.txn.path) return service === KVService.typeName || service === LeaseService.typeName;
  const { success, failure } = TxnRequest.decode(payload);
  return !success.concat(failure).every(({ requestRange }) => requestRange?.serializable);
}
