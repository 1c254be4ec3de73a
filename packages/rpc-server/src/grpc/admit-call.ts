/** The checks that precede a request over HTTP/2, whether the port serves it or forwards it. */
import { StatusCode } from '@understudy/protocol';
import type { HostGuard } from '../http/host-guard.js';
import { encodeFields } from '../http2/hpack-encoder.js';
import type { Http2Stream } from '../http2/http2-stream.js';
import type { HeaderMap } from '../http2/request-headers.js';
import { MAX_HEADER_LIST_BYTES } from './connection-options.js';
import { type Status, trailersOnly } from './grpc-answer.js';
import { isGrpcRequest } from './grpc-request.js';

/** Returns false if it has refused the call. */
export function admitCall(guard: HostGuard, stream: Http2Stream, headers: HeaderMap): boolean {
  const refusal = refusalOfOrigin(guard, headers);
  if (refusal !== null) stream.sendHeaders(trailersOnly(refusal), true);
  return refusal === null;
}

/** A web page may call over gRPC only if it may use JSON too. */
function refusalOfOrigin(guard: HostGuard, headers: HeaderMap): Status | null {
  const { origin } = headers;
  if (origin === undefined) return null;
  const verdict = guard.check(headers[':authority'] ?? headers['host'], origin);
  return verdict.ok ? null : { code: StatusCode.PERMISSION_DENIED, text: verdict.text };
}

export function refuseLargeHeaders(stream: Http2Stream, headers: HeaderMap): void {
  const text = `the headers are larger than ${MAX_HEADER_LIST_BYTES} bytes`;
  if (isGrpcRequest(headers)) stream.sendHeaders(trailersOnly({ code: StatusCode.RESOURCE_EXHAUSTED, text }), true);
  else refuseWithText(stream, 431, text);
}

export function refuseWithText(stream: Http2Stream, status: number, text: string): void {
  stream.sendHeaders(encodeFields({ ':status': String(status), 'content-type': 'text/plain; charset=utf-8' }));
  stream.sendData(Buffer.from(`${text}\n`));
  stream.end();
}
