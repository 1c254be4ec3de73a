/** Reads the call's token, timeout and metadata from the headers of a JSON request, as grpc-gateway does. */

import type { IncomingMessage } from 'node:http';
import { parseGrpcTimeout, RpcError, StatusCode } from '@understudy/protocol';
import type { CallMemory } from '../calls/call-memory.js';
import type { Call } from '../calls/service-table.js';
import { traceContextIn } from '../calls/trace-context.js';
import { forwardedBy } from './forwarded.js';
import { clientOf } from './http-request.js';

/** Throws an RpcError if the timeout is invalid. */
export function jsonCall(request: IncomingMessage, memory?: CallMemory): Call {
  const { headers } = request;
  return {
    raw: null,
    memory,
    client: clientOf(request),
    timeoutMs: timeoutOf(headers['grpc-timeout']),
    token: text(headers['grpc-metadata-token']) ?? headers.authorization,
    forwardedBy: forwardedBy(headers),
    requireLeader: headers['grpc-metadata-hasleader'] === 'true',
    trace:
      traceContextIn(headers) ??
      traceContextIn({
        traceparent: headers['grpc-metadata-traceparent'],
        tracestate: headers['grpc-metadata-tracestate'],
      }),
  };
}

function timeoutOf(header: string | readonly string[] | undefined): number | undefined {
  const given = text(header);
  if (given === undefined) return undefined;
  const timeoutMs = parseGrpcTimeout(given);
  if (timeoutMs !== undefined) return timeoutMs;
  const words = `invalid grpc-timeout: ${given.slice(0, 40)}`;
  throw new RpcError(StatusCode.INVALID_ARGUMENT, words, { outcome: 'not-applied' });
}

function text(header: string | readonly string[] | undefined): string | undefined {
  return typeof header === 'string' ? header : undefined;
}
