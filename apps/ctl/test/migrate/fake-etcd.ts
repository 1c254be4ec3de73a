// One member of etcd on loopback, with as much of its gRPC API as a cutover uses. Each revision puts one key.
import { once } from 'node:events';
import { createServer, type Http2Session, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import {
  AlarmAction,
  AlarmType,
  AuthService,
  ClusterService,
  Event,
  encodeGrpcMessage,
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
  readonly members: Member[] = [];
  readonly #server = createServer();
  readonly #sessions = new Set<Http2Session>();
  readonly #handlers = new Map<string, (request: Uint8Array, stream: ServerHttp2Stream) => void>();

  /** The member stops when the test ends. */
  async start(): Promise<this> {
    this.#addHandlers();
    this.#server.on('session', (session) => this.#sessions.add(session));
    this.#server.on('stream', (stream, headers) => {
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
    this.members.push(Member.create({ name: 'e1', clientUrls: [this.url] }));
    return this;
  }

  stop(): void {
    this.#server.close();
    for (const session of this.#sessions) session.destroy();
  }

  #addHandlers(): void {
    this.#answer(MaintenanceService.methods.status, () => [{ version: this.version, leader: 1 }]);
    this.#answer(MaintenanceService.methods.hashKV, () => [this.hash]);
    this.#answer(MaintenanceService.methods.alarm, ({ action, memberId }) => {
      if (action === AlarmAction.ACTIVATE) this.alarms.add(memberId);
      if (action === AlarmAction.DEACTIVATE) this.alarms.delete(memberId);
      return [{ alarms: [...this.alarms].map((id) => ({ memberId: id, alarm: AlarmType.CORRUPT })) }];
    });
    this.#answer(ClusterService.methods.memberList, () => [{ members: this.members }]);
    this.#answer(AuthService.methods.authStatus, () => [{ authRevision: this.authRevision }]);
    this.#answer(AuthService.methods.userList, () => [{}]);
    this.#answer(AuthService.methods.roleList, () => [{}]);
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

  #answer<I extends object, O extends object>(
    method: MethodDescriptor<I, O>,
    answer: (request: I) => Partial<NoInfer<O>>[],
  ): void {
    this.#handlers.set(method.path, (request, stream) => {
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
