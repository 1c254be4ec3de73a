export type { CallMemory } from './calls/call-memory.js';
export { startDeadline } from './calls/deadline-timer.js';
export { toRpcError } from './calls/errors.js';
export { closeLists } from './calls/message-lists.js';
export {
  type Call,
  type CallerCertificate,
  type RpcTarget,
  type ServiceTable,
  ServiceTableBuilder,
  type StreamHandler,
  type StreamSink,
  type TypedStreamHandler,
  type UnaryHandler,
} from './calls/service-table.js';
export { shareTurn } from './calls/share-turn.js';
export { type Streamable, StreamedList } from './calls/streamed-list.js';
export type { GrpcServerOptions } from './grpc/connection-options.js';
export { closeWith, rawHttpResponse } from './http/closing-response.js';
export { type DescriptorReserve, descriptorReserves } from './http/descriptor-reserve.js';
export { FORWARDED_HEADER, wasForwarded } from './http/forwarded.js';
export { HostGuard } from './http/host-guard.js';
export { answerJson, answerText } from './http/http-answer.js';
export { pathOf } from './http/http-request.js';
export { createHttpServer } from './http/http-server.js';
export { type BoundUrls, bindUrls, type Listen, listenOnSystem, listenOnUrls } from './http/listeners.js';
export { WebSocketRpcServer } from './http/websocket-server.js';
export { onWebSocket, type UpgradeListener } from './http/websocket-upgrades.js';
export type { ClientMemoryDeps, ClientMemoryOptions } from './memory/budget.js';
export { ClientMemory } from './memory/client-memory.js';
export { type ClientBackend, ClientPort } from './port/client-port.js';
export {
  type ForwardingBackendDeps,
  type ForwardingBackendOptions,
  forwardingBackend,
} from './port/forwarding-backend.js';
export { type HttpAnswer, type HttpRequest, type HttpRoute, HttpRoutes } from './port/http-routes.js';
export type { NamedChecks } from './port/named-checks.js';
export { answerProbe, type HealthQuestion, type ProbeSource } from './port/probes.js';
export { type RpcBackend, type RpcBackendDeps, rpcBackend } from './port/rpc-backend.js';
export { type DialDeadline, dialDeadline } from './proxy/dial-deadline.js';
export { forwardRequest } from './proxy/forward-http.js';
export { Http2Forwarding } from './proxy/forward-http2.js';
export { type ForwardedSocket, forwardUpgrade } from './proxy/forward-socket.js';
export type { ForwardOptions } from './proxy/member-socket.js';
export { RedirectTargets } from './proxy/redirect-targets.js';
export { connectVerified } from './proxy/verified-dial.js';
export { CertificateRelay, type CertificateRelayDeps, CHAIN_HEADER } from './tls/certificate-relay.js';
export type { TlsFiles } from './tls/load-tls-files.js';
export { PortError } from './tls/port-error.js';
export { type DialTls, TlsCertificates } from './tls/tls-certificates.js';
