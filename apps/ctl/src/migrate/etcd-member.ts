// A connection to one member of etcd, by gRPC. It retries only a call whose token has expired.
import { connect } from 'node:http2';
import type { Credentials, TlsOptions } from '@understudy/client';
import {
  AlarmAction,
  type AlarmMember,
  AlarmRequest,
  AlarmType,
  ClusterService,
  etcdErrorName,
  LadderService,
  MaintenanceService,
  type MethodDescriptor,
  type RpcError,
  StatusCode,
  type StatusResponse,
} from '@understudy/protocol';
import { GrpcChannel, type GrpcStream, logIn, unavailable } from '@understudy/protocol/internal';

export interface EtcdAccess {
  readonly tls: TlsOptions;
  readonly auth?: Credentials | undefined;
  /** The timeout of a call that does no long work. */
  readonly timeoutMs: number;
}

export interface MemberStatus extends StatusResponse {
  /** In hexadecimal. */
  readonly clusterId: string;
  readonly revision: number;
}

const WINDOW_BYTES = 8 * 1024 * 1024;
/** The largest message that etcd sends. */
const MAX_MESSAGE_BYTES = 2 ** 31 - 1;
const { status, alarm } = MaintenanceService.methods;

export class EtcdMember {
  readonly url: string;
  readonly #access: EtcdAccess;
  readonly #channel: GrpcChannel;
  #token: string | undefined;

  constructor(url: string, access: EtcdAccess) {
    this.url = url;
    this.#access = access;
    // As in Go, a trusted intermediate CA counts without its root.
    const tls = { allowPartialTrustChain: true, ...access.tls };
    const session = connect(url, { ...tls, maxSessionMemory: 1024, settings: { initialWindowSize: WINDOW_BYTES } });
    session.on('connect', () => this.isClosed || session.setLocalWindowSize(4 * WINDOW_BYTES));
    this.#channel = new GrpcChannel(session, MAX_MESSAGE_BYTES);
  }

  get isClosed(): boolean {
    return this.#channel.isClosed;
  }

  /** Calls in progress fail. */
  close(why?: Error): void {
    this.#channel.close(why);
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
    const { auth, timeoutMs } = this.#access;
    if (auth === undefined) return;
    const user = { name: auth.user, password: auth.password };
    this.#token = await logIn(user, (path, request) => this.#channel.unary(path, request, { timeoutMs }));
  }

  async status(): Promise<MemberStatus> {
    const answer = await this.call(status, {});
    if (!answer.header?.clusterId) throw unavailable('its status has no cluster ID');
    return { ...answer, clusterId: answer.header.clusterId.toString(16), revision: answer.header.revision };
  }

  /** The name of the member that answers. */
  async name(): Promise<string | undefined> {
    const { header, members } = await this.call(ClusterService.methods.memberList, { linearizable: false });
    return members.find(({ id }) => id === header?.memberId)?.name;
  }

  /** The call goes through etcd's log: after it, this member has applied every write that was acknowledged before. */
  async alarms(): Promise<AlarmMember[]> {
    return (await this.call(alarm, AlarmRequest.create({ action: AlarmAction.GET }))).alarms;
  }

  async corruptAlarms(): Promise<AlarmMember[]> {
    return (await this.alarms()).filter((raised) => raised.alarm === AlarmType.CORRUPT);
  }

  /** The revision of the cluster. Unlike a read, it needs no permission for keys. */
  async revision(): Promise<number> {
    await this.alarms();
    return (await this.status()).revision;
  }

  /** @throws RpcError */
  async call<I extends object, O extends object>(
    method: MethodDescriptor<I, O, 'unary'>,
    request: I,
    timeoutMs?: number,
  ): Promise<O> {
    return method.output.decode(await this.#callAsUser(method, request, timeoutMs));
  }

  /** Sends one request. A bidirectional stream stays open, and ends if the member has no leader. */
  open<I extends object>(method: MethodDescriptor<I>, request: I, maxBufferedBytes = WINDOW_BYTES): GrpcStream {
    const options = { token: this.#token, isBidi: method.kind === 'bidi', maxBufferedBytes };
    return this.#channel.open(method.path, method.input.encode(request), options);
  }

  async #callAsUser<I extends object>(
    { path, input }: MethodDescriptor<I>,
    request: I,
    timeoutMs = this.#access.timeoutMs,
  ): Promise<Uint8Array> {
    const send = () => this.#channel.unary(path, input.encode(request), { token: this.#token, timeoutMs });
    try {
      return await send();
    } catch (error) {
      const name = etcdErrorName((error as RpcError).text);
      if (name !== 'invalidAuthToken' && name !== 'authOldRevision') throw error;
      await this.login();
      return send();
    }
  }
}
