/** Serves one `RpcTarget` behind the client port, by gRPC, the JSON gateway and native WebSocket RPC. */
import type { Logger } from '../calls/logger.js';
import type { RpcTarget } from '../calls/service-table.js';
import type { GrpcServerOptions } from '../grpc/connection-options.js';
import { GrpcServer } from '../grpc/grpc-server.js';
import type { HostGuard } from '../http/host-guard.js';
import { JsonGateway } from '../http/json-gateway.js';
import { WebSocketRpcServer } from '../http/websocket-server.js';
import type { CertificateRelay } from '../tls/certificate-relay.js';
import { ClientHttp } from './client-http.js';
import type { ClientBackend } from './client-port.js';
import type { HttpRoutes } from './http-routes.js';
import type { ProbeSource } from './probes.js';

export interface RpcBackendDeps {
  readonly target: RpcTarget;
  readonly guard: HostGuard;
  readonly probes: ProbeSource;
  /** The ids of this member and its cluster, which native clients get when they connect. */
  readonly member: { readonly id: number; readonly clusterId: number };
  /** What this member shows to a machine that is about to forward calls to it: see `ForwardOptions.verify`. ASCII. */
  readonly identity?: (() => string) | undefined;
  /** While it is true, native clients whose connection is forwarded are asked to reconnect, so that they reach another member. */
  readonly refusesWrites?: (() => boolean) | undefined;
  /** Accepts the logins by certificate that other machines forward. Default: a forwarded call needs a token. */
  readonly relay?: CertificateRelay | undefined;
  readonly logger: Logger;
  /** Those of the port, for requests over HTTP/2. */
  readonly routes?: HttpRoutes | undefined;
}

export interface RpcBackend extends ClientBackend {
  /** Bytes of gRPC messages received and sent. */
  readonly grpcBytes: GrpcServer['figures'];
}

/** `options` are for gRPC; `maxRequestBytes` applies to all three. */
export function rpcBackend(deps: RpcBackendDeps, options: GrpcServerOptions): RpcBackend {
  const { maxRequestBytes } = options;
  const { target, guard, probes, logger, routes, relay } = deps;
  const http = new ClientHttp(guard, probes, new JsonGateway(target, maxRequestBytes), deps.identity);
  const sockets = new WebSocketRpcServer(
    { dispatcher: target, guard, member: { ...deps.member, logger }, refusesWrites: deps.refusesWrites, relay },
    { maxRequestBytes },
  );
  const grpc = new GrpcServer(
    {
      target,
      guard,
      logger,
      relay,
      onRequest: (request, response) => routes?.handle(request, response) || http.handle(request, response),
    },
    options,
  );
  return {
    get grpcBytes() {
      return grpc.figures;
    },
    onRequest: (request, response) => http.handle(request, response),
    onUpgrade: (request, socket, head, commonName) => sockets.upgrade(request, socket, head, commonName),
    onHttp2: (socket, commonName) => grpc.accept(socket, commonName),
    drain: () => {
      sockets.drain();
      grpc.drain();
    },
    close: () => {
      http.close();
      sockets.close();
      grpc.close();
    },
  };
}
