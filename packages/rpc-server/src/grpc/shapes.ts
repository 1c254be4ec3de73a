/** A call and a stream that are never used. CONTRIBUTING.md says why they must stay alive. */
import type { Http2Endpoint } from '../http2/http2-endpoint.js';
import { Http2Stream } from '../http2/http2-stream.js';
import type { GrpcConnection } from './grpc-connection.js';
import { readGrpcHeaders } from './grpc-request.js';
import { UnaryCall } from './unary-call.js';

export function shapesOf(session: GrpcConnection, endpoint: Http2Endpoint): readonly object[] {
  const head = readGrpcHeaders('/etcdserverpb.KV/Range', {});
  return head.ok ? [new UnaryCall(session, new Http2Stream(endpoint, 0, 0, 0, null), head)] : [];
}
