/** The checks that precede a request over HTTP/2, whether the port serves it or forwards it. */
import { StatusCode } from '@understudy/protocol';
import type { HostGuard } from '../http/host-guard.js';
import { encodeFields } from '../http2/hpack-encoder.js';
import type { Http2Stream } from '../http2/http2-stream.js';
import type { HeaderMap } from '../http2/request-headers.js';
import { MAX_HEADER_LIST_BYTES } from './connection-options.js';
import { trailersOnly } from './grpc-answer.js';
import { isGrpcRequest } from './grpc-request.js';

/** Returns false if it has refused the call. A web page may call over gRPC only if it may use JSON too. */
export function admitCall(guard: HostGuard, stream: Http2Stream, headers: HeaderMap): boolean {
  const { origin } = headers;
  if (origin === undefined) return true;
  const verdict = guard.check(headers[':authority'] ?? headers['host'], origin);
  if (!verdict.ok) stream.sendHeaders(trailersOnly({ code: StatusCode.PERMISSION_DENIED, text: verdict.text }), true);
  return verdict.ok;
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
