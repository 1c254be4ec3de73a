/**
 * Sends batches of spans to an OpenTelemetry collector, as OTLP over gRPC. A batch that it does not take is dropped:
 * traces must never cost the store memory or time.
 */

import { grpcCall } from '../net/grpc-call.js';
import type { Logger } from './logger.js';

const EXPORT_PATH = '/opentelemetry.proto.collector.trace.v1.TraceService/Export';
const TIMEOUT_MS = 10_000;

export class TraceCollector {
  readonly #url: string;
  readonly #logger: Logger;
  readonly #abort = new AbortController();
  #isFailing = false;

  constructor(url: string, logger: Logger) {
    this.#url = url;
    this.#logger = logger;
  }

  /** `request` is an ExportTraceServiceRequest. Never rejects; the log says when failures begin and end. */
  async send(request: Uint8Array): Promise<void> {
    const collector = this.#url;
    try {
      await grpcCall(collector, EXPORT_PATH, request, {
        timeoutMs: TIMEOUT_MS,
        tls: {},
        signal: this.#abort.signal,
      });
      if (this.#isFailing) this.#logger.info({ collector }, 'the trace collector accepts spans again');
      this.#isFailing = false;
    } catch (error) {
      const text = 'the trace collector accepts no spans; they are dropped until it does';
      if (!this.#isFailing) this.#logger.warn({ collector, cause: (error as Error).message }, text);
      this.#isFailing = true;
    }
  }

  /** Aborts the batches in flight. */
  close(): void {
    this.#abort.abort(new Error('this member stops'));
  }
}
