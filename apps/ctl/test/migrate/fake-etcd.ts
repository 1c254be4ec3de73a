// One member of etcd on loopback, with as much of its gRPC API as a cutover uses. Each revision puts one key.
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { createServer, type Http2Session, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import {
  AlarmAction,
  AlarmType,
  AuthService,
  ClusterService,
  Event,
  encodeGrpcMessage,
  etcdErrors,
  KeyValue,
  KVService,
  LeaseService,
  MaintenanceService,
  Member,
  type MethodDescriptor,
  ResponseHeader,
  StatusCode,
  WatchService,
} from '@understudy/protocol';
import { onTestFinished } from 'vitest';

const GRPC_HEADERS = { ':status': 200, 'content-type': 'application/grpc' };
const GRPC_PREFIX_BYTES = 5;

export class FakeEtcd {
  url = '';
  clusterId = 0xe1;
  version = '3.6.0';
  revision = 5;
  authRevision = 1;
  /** The fields of the answer to HashKV. */
  hash = { hash: 77, compactRevision: 0 };
  /** The ids of the members that have raised the alarm CORRUPT. */
  readonly alarms = new Set<number>();
  /** Like etcd 3.5 after another alarm: writes are accepted until the listed alarm is disarmed. */
  isFenceDisplaced = false;
  /** The next deletes fail with these errors. */
  readonly deleteErrors: { code: number; text: string }[] = [];
  readonly members: Member[] = [];
  readonly #server = createServer();
  readonly #peer = createHttpServer((_request, response) => response.setHeader('x-etcd-cluster-id', 'e1').end());
  readonly #sessions = new Set<Http2Session>();
  readonly #handlers = new Map<string, (request: Uint8Array, stream: ServerHttp2Stream) => void>();

  /** The member stops when the test ends. */
  async start(): Promise<this> {
    this.#addHandlers();
    this.#server.on('session', (session) => this.#sessions.add(session));
    this.#server.on('stream', (stream: ServerHttp2Stream, headers) => {
      stream.on('error', () => undefined);
      const handle = this.#handlers.get(headers[':path'] ?? '');
      stream.once('data', (frame: Buffer) => {
        if (stream.destroyed || stream.closed) return;
        if (handle !== undefined) handle(frame.subarray(GRPC_PREFIX_BYTES), stream);
        else stream.respond({ ...GRPC_HEADERS, 'grpc-status': StatusCode.UNIMPLEMENTED }, { endStream: true });
      });
    });
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => this.stop());
    this.url = `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
    await once(this.#peer.listen(0, '127.0.0.1'), 'listening');
    const peerUrls = [`http://127.0.0.1:${(this.#peer.address() as AddressInfo).port}`];
    this.members.push(Member.create({ name: 'e1', clientUrls: [this.url], peerUrls }));
    return this;
  }

  /** Only the client port comes back. */
  restart(): void {
    this.#server.listen(Number(new URL(this.url).port), '127.0.0.1');
  }

  stop(): void {
    this.#peer.close();
    this.#server.close();
    for (const session of this.#sessions) session.destroy();
  }

  #addHandlers(): void {
    this.#answer(MaintenanceService.methods.status, () => [{ version: this.version, leader: 1 }]);
    this.#answer(MaintenanceService.methods.hashKV, () => [this.hash]);
    this.#answer(MaintenanceService.methods.alarm, ({ action, memberId }) => {
      if (action === AlarmAction.ACTIVATE) this.alarms.add(memberId);
      if (action === AlarmAction.DEACTIVATE && this.alarms.delete(memberId)) this.isFenceDisplaced = false;
      return [{ alarms: [...this.alarms].map((id) => ({ memberId: id, alarm: AlarmType.CORRUPT })) }];
    });
    this.#answer(ClusterService.methods.memberList, () => [{ members: this.members }]);
    this.#answer(AuthService.methods.authStatus, () => [{ authRevision: this.authRevision }]);
    this.#answer(AuthService.methods.userList, () => [{}]);
    this.#answer(AuthService.methods.roleList, () => [{}]);
    this.#answer(KVService.methods.deleteRange, () => [{}]);
    this.#answer(KVService.methods.range, () => [{}]);
    this.#answer(LeaseService.methods.leaseLeases, () => [{ leases: [{ id: 7n }] }]);
    this.#answer(LeaseService.methods.leaseTimeToLive, () => [{ ttl: 3, grantedTtl: 60 }]);
    this.#answer(WatchService.methods.watch, ({ createRequest }) => {
      const events: Event[] = [];
      for (let modRevision = createRequest?.startRevision ?? 2; modRevision <= this.revision; modRevision++) {
        events.push(Event.create({ kv: KeyValue.create({ key: Buffer.from('key'), modRevision }) }));
      }
      return [{ created: true }, { events }];
    });
  }

  #deleteError(): { code: number; text: string } | undefined {
    const isFenced = this.alarms.size > 0 && !this.isFenceDisplaced;
    return this.deleteErrors.shift() ?? (isFenced ? etcdErrors.corrupt : undefined);
  }

  #answer<I extends object, O extends object>(
    method: MethodDescriptor<I, O>,
    answer: (request: I) => Partial<NoInfer<O>>[],
  ): void {
    this.#handlers.set(method.path, (request, stream) => {
      const error = method.path === KVService.methods.deleteRange.path ? this.#deleteError() : undefined;
      if (error !== undefined) {
        const { code, text } = error;
        return stream.respond({ ...GRPC_HEADERS, 'grpc-status': code, 'grpc-message': text }, { endStream: true });
      }
      const header = ResponseHeader.create({ clusterId: this.clusterId, revision: this.revision });
      stream.respond(GRPC_HEADERS, { waitForTrailers: true });
      stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': StatusCode.OK }));
      for (const fields of answer(method.input.decode(request))) {
        stream.write(encodeGrpcMessage(method.output, method.output.create({ header, ...fields })));
      }
      if (method.kind === 'unary') stream.end();
    });
  }
}
