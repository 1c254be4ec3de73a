// A connection to one member of etcd, by gRPC. It repeats nothing but a call whose token has expired.
import { type ClientHttp2Session, connect } from 'node:http2';
import type { Credentials, TlsOptions } from '@understudy/client';
import {
  AlarmAction,
  type AlarmMember,
  AlarmRequest,
  AlarmType,
  AuthService,
  encodeGrpcMessage,
  etcdErrorName,
  LadderService,
  MaintenanceService,
  type MethodDescriptor,
  type RpcError,
  StatusCode,
  StatusResponse,
} from '@understudy/protocol';
import { GrpcStream, unavailable } from './grpc-stream.js';

export interface EtcdAccess {
  readonly tls: TlsOptions;
  readonly auth?: Credentials | undefined;
  /** Of a call that does no long work. */
  readonly timeoutMs: number;
}

export interface MemberStatus extends StatusResponse {
  /** In hexadecimal. */
  readonly clusterId: string;
  readonly revision: number;
}

const WINDOW_BYTES = 8 * 1024 * 1024;
const { authenticate } = AuthService.methods;
const { status, alarm } = MaintenanceService.methods;

export class EtcdMember {
  readonly url: string;
  readonly #access: EtcdAccess;
  readonly #session: ClientHttp2Session;
  #token: string | undefined;
  #failure: Error | string = 'the connection was closed';

  constructor(url: string, access: EtcdAccess) {
    this.url = url;
    this.#access = access;
    // As in Go, a trusted intermediate authority counts without its root.
    const tls = { allowPartialTrustChain: true, ...access.tls };
    this.#session = connect(url, { ...tls, maxSessionMemory: 1024, settings: { initialWindowSize: WINDOW_BYTES } });
    this.#session.on('connect', () => this.isClosed || this.#session.setLocalWindowSize(4 * WINDOW_BYTES));
    this.#session.on('error', (error) => {
      this.#failure = error;
    });
  }

  get isClosed(): boolean {
    return this.#session.destroyed || this.#session.closed;
  }

  /** Calls in progress fail. */
  close(why?: Error): void {
    this.#session.destroy(why);
  }

  /** Needs no login. Understudy answers etcd's calls too. */
  async isUnderstudy(): Promise<boolean> {
    try {
      await this.call(LadderService.methods.memberView, {});
      return true;
    } catch (error) {
      const { code, text } = error as RpcError;
      if (code === StatusCode.UNIMPLEMENTED) return false;
      if (text.startsWith('etcdserver:')) return true;
      throw error;
    }
  }

  /** Other calls go on with the former token meanwhile. */
  async login(): Promise<void> {
    const { auth } = this.#access;
    if (auth === undefined) return;
    try {
      this.#token = authenticate.output.decode(
        await this.#ask(authenticate, { name: auth.user, password: auth.password }),
      ).token;
    } catch (error) {
      if (etcdErrorName((error as RpcError).text) !== 'authNotEnabled') throw error;
    }
  }

  async status(): Promise<MemberStatus> {
    const bytes = await this.#askAsUser(status, {});
    const answer = StatusResponse.decode(bytes);
    return { ...answer, clusterId: clusterIdIn(bytes), revision: answer.header?.revision ?? 0 };
  }

  /** The call goes through etcd's log: after it, this member has applied every write that was acknowledged before. */
  async corruptAlarms(): Promise<AlarmMember[]> {
    const { alarms } = await this.call(alarm, AlarmRequest.create({ action: AlarmAction.GET }));
    return alarms.filter((raised) => raised.alarm === AlarmType.CORRUPT);
  }

  /** The revision of the cluster. Unlike a read, it needs no permission for keys. */
  async revision(): Promise<number> {
    await this.corruptAlarms();
    return (await this.status()).revision;
  }

  /** @throws RpcError */
  async call<I extends object, O extends object>(
    method: MethodDescriptor<I, O, 'unary'>,
    request: I,
    timeoutMs?: number,
  ): Promise<O> {
    return method.output.decode(await this.#askAsUser(method, request, timeoutMs));
  }

  /** Sends one request. A stream in both directions stays open, and ends if the member has no leader. */
  open<I extends object>(method: MethodDescriptor<I>, request: I, maxWaitingBytes = WINDOW_BYTES): GrpcStream {
    if (this.isClosed) throw unavailable(this.#failure);
    const isBidi = method.kind === 'bidi';
    const stream = this.#session.request({
      ...{ ':method': 'POST', ':path': method.path, 'content-type': 'application/grpc', te: 'trailers' },
      ...(this.#token !== undefined && method.path !== authenticate.path && { token: this.#token }),
      ...(isBidi && { hasleader: 'true' }),
    });
    stream.write(encodeGrpcMessage(method.input, request));
    if (!isBidi) stream.end();
    return new GrpcStream(stream, maxWaitingBytes);
  }

  async #askAsUser<I extends object>(method: MethodDescriptor<I>, request: I, timeoutMs?: number): Promise<Uint8Array> {
    try {
      return await this.#ask(method, request, timeoutMs);
    } catch (error) {
      const name = etcdErrorName((error as RpcError).text);
      if (name !== 'invalidAuthToken' && name !== 'authOldRevision') throw error;
      await this.login();
      return this.#ask(method, request, timeoutMs);
    }
  }

  async #ask<I extends object>(
    method: MethodDescriptor<I>,
    request: I,
    timeoutMs = this.#access.timeoutMs,
  ): Promise<Uint8Array> {
    const stream = this.open(method, request);
    const [answer] = await stream.take(timeoutMs).then(
      (messages) => messages ?? [],
      (error: unknown) => {
        stream.close();
        throw error;
      },
    );
    if (answer !== undefined) return answer;
    stream.close();
    throw unavailable(`no answer within ${timeoutMs} ms`);
  }
}

/** The first field of the header, with which every answer begins. A decoded header has only 53 bits of it. */
function clusterIdIn(answer: Uint8Array): string {
  const [headerTag, , idTag] = answer;
  if (headerTag !== 0x0a || idTag !== 0x08) throw unavailable('its status has no id of a cluster');
  let id = 0n;
  for (let at = 3, more = true; more; at++) {
    const byte = answer[at] ?? 0;
    id |= BigInt(byte & 0x7f) << BigInt(7 * (at - 3));
    more = byte >= 0x80;
  }
  return id.toString(16);
}
