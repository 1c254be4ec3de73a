/** The caller's place in a trace, in the headers of W3C Trace Context. They are passed on unchecked. */
import type { Call } from './service-table.js';

export function traceContextIn(headers: Readonly<Record<string, unknown>>): Call['trace'] {
  const traceparent = headers['traceparent'];
  if (typeof traceparent !== 'string') return undefined;
  const tracestate = headers['tracestate'];
  return { traceparent, tracestate: typeof tracestate === 'string' ? tracestate : undefined };
}
