/**
 * Parses the headers of a gRPC request. Everything that can be refused before the first message is refused here, with
 * gRPC's status for it.
 */
import {
  etcdErrors,
  findMethodByPath,
  type MethodDescriptor,
  parseGrpcTimeout,
  type RpcStatus,
  StatusCode,
  services,
} from '@understudy/protocol';
import type { Call } from '../calls/service-table.js';
import { traceContextIn } from '../calls/trace-context.js';
import { forwardedBy } from '../http/forwarded.js';
import type { HeaderMap } from '../http2/request-headers.js';

/** How the messages of a request are compressed. */
export type GrpcEncoding = 'identity' | 'gzip';
export const ACCEPTED_ENCODINGS = 'identity,gzip';

export interface GrpcHeaders {
  readonly ok: true;
  readonly method: MethodDescriptor;
  readonly encoding: GrpcEncoding;
  /** undefined: the caller did not say */
  readonly timeoutMs: number | undefined;
  readonly token: string | undefined;
  readonly requireLeader: boolean;
  readonly trace: Call['trace'];
  /** If it is set, the connection's certificate is not the caller's. */
  readonly forwardedBy: string | undefined;
}

export type GrpcHeadersOrRefusal = GrpcHeaders | { readonly ok: false; readonly status: RpcStatus };

/** Whether the content type is gRPC's, with messages in protobuf. */
export function isGrpcContentType(type: string | undefined): boolean {
  return type === 'application/grpc' || (type !== undefined && /^application\/grpc(\+proto)?(;|$)/i.test(type));
}

export function isGrpcRequest(headers: HeaderMap): boolean {
  return headers[':method'] === 'POST' && isGrpcContentType(headers['content-type']);
}

export function readGrpcHeaders(path: string, headers: HeaderMap): GrpcHeadersOrRefusal {
  const method = findMethodByPath(path);
  if (method === undefined) return refuse(StatusCode.UNIMPLEMENTED, unknownMethodText(path));
  const encoding = headers['grpc-encoding'] ?? 'identity';
  if (encoding !== 'identity' && encoding !== 'gzip') {
    return refuse(StatusCode.UNIMPLEMENTED, `grpc: Decompressor is not installed for grpc-encoding "${encoding}"`);
  }
  const timeout = headers['grpc-timeout'];
  const timeoutMs = timeout === undefined ? undefined : parseGrpcTimeout(timeout);
  if (timeout !== undefined && timeoutMs === undefined) {
    return refuse(StatusCode.INTERNAL, `malformed grpc-timeout: "${timeout.slice(0, 40)}"`);
  }
  if (timeoutMs !== undefined && timeoutMs <= 0) return { ok: false, status: NO_TIME };
  return {
    ok: true,
    method,
    encoding,
    timeoutMs,
    token: headers['token'] ?? headers['authorization'],
    requireLeader: headers['hasleader'] === 'true',
    trace: traceContextIn(headers),
    forwardedBy: forwardedBy(headers),
  };
}

const NO_TIME: RpcStatus = { ...etcdErrors.deadlineExceeded, outcome: 'not-applied' };

const SERVICE_NAMES: ReadonlySet<string> = new Set(services.map(({ typeName }) => typeName));

function unknownMethodText(path: string): string {
  const [, service = '', method = ''] = /^\/([^/]*)\/(.*)$/.exec(path.slice(0, 200)) ?? [];
  if (SERVICE_NAMES.has(service)) return `unknown method ${method} for service ${service}`;
  return service === '' ? `malformed method name: "${path.slice(0, 200)}"` : `unknown service ${service}`;
}

function refuse(code: StatusCode, words: string): GrpcHeadersOrRefusal {
  return { ok: false, status: { code, text: words, retryable: false, outcome: 'not-applied' } };
}
