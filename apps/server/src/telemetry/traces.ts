/**
 * A span for each sampled call, as a child of the caller's span, with the names that etcd's spans have. No span has
 * keys, values or credentials. While tracing is off, the SDK is not loaded and no call passes through here.
 * Nothing is registered globally, since the server may run in a program that has traces of its own.
 */
import type { Span } from '@opentelemetry/api';
import type { SpanExporter } from '@opentelemetry/sdk-trace';
import { type MethodDescriptor, RpcError, StatusCode } from '@understudy/protocol';
import { type Call, type RpcTarget, type StreamHandler, type StreamSink, toRpcError } from '@understudy/rpc-server';
import { withTimeout } from '@understudy/waiting';
import type { TracingConfig } from '../config/tracing.js';
import type { Logger } from './logger.js';
import { TraceCollector } from './trace-collector.js';

export interface Traces {
  /** The same calls, with spans. */
  around(target: RpcTarget): RpcTarget;
  /** Sends the last spans, for a second at most. Never rejects. */
  close(): Promise<void>;
}

/** Null if the call is not sampled. Else the function that ends its span, with the error if it has failed. */
type BeginSpan = (method: MethodDescriptor, call: Call) => ((error?: unknown) => void) | null;

const BATCHES = { maxExportBatchSize: 512, maxQueueSize: 4096, scheduledDelayMillis: 1000 } as const;
const LAST_SPANS_MS = 1000;

/** By OpenTelemetry's conventions for gRPC, the other codes are the caller's fault and no error of a server's span. */
const SERVER_FAULTS: ReadonlySet<StatusCode> = new Set([
  ...[StatusCode.UNKNOWN, StatusCode.DEADLINE_EXCEEDED, StatusCode.UNIMPLEMENTED],
  ...[StatusCode.INTERNAL, StatusCode.UNAVAILABLE, StatusCode.DATA_LOSS],
]);

/** It holds no timer and no socket until there is a span. */
export async function openTraces(config: TracingConfig, logger: Logger): Promise<Traces> {
  const { defaultTextMapGetter, ROOT_CONTEXT, SpanKind, SpanStatusCode } = await import('@opentelemetry/api');
  const { ExportResultCode, W3CTraceContextPropagator } = await import('@opentelemetry/core');
  const { ProtobufTraceSerializer } = await import('@opentelemetry/otlp-transformer');
  const { resourceFromAttributes } = await import('@opentelemetry/resources');
  const sdk = await import('@opentelemetry/sdk-trace');
  const collector = new TraceCollector(config.collectorUrl, logger);
  const exporter: SpanExporter = {
    export: (spans, done) => {
      const request = ProtobufTraceSerializer.serializeRequest(spans) ?? new Uint8Array();
      void collector.send(request).then(() => done({ code: ExportResultCode.SUCCESS }));
    },
    shutdown: async () => undefined,
  };
  const provider = new sdk.TracerProvider({
    resource: resourceFromAttributes({ 'service.name': config.serviceName, 'service.instance.id': config.instanceId }),
    sampler: new sdk.ParentBasedSampler({ root: new sdk.TraceIdRatioBasedSampler(config.ratio) }),
    spanProcessors: [new sdk.BatchSpanProcessor({ exporter, ...BATCHES })],
  });
  const tracer = provider.getTracer('understudy');
  const propagator = new W3CTraceContextPropagator();

  const end = (span: Span, error: unknown): void => {
    const { code, text } = error === undefined ? { code: StatusCode.OK, text: '' } : toRpcError(error);
    span.setAttribute('rpc.grpc.status_code', code);
    if (SERVER_FAULTS.has(code)) span.setStatus({ code: SpanStatusCode.ERROR, message: text });
    span.end();
  };
  const begin: BeginSpan = ({ service, name }, { trace }) => {
    if (trace === undefined && config.ratio === 0) return null;
    const parent = propagator.extract(ROOT_CONTEXT, trace, defaultTextMapGetter);
    const span = tracer.startSpan(`${service}/${name}`, { kind: SpanKind.SERVER }, parent);
    if (!span.isRecording()) return null;
    span.setAttributes({ 'rpc.system': 'grpc', 'rpc.service': service, 'rpc.method': name });
    return (error) => void (span.isRecording() && end(span, error));
  };
  return {
    around: (target) => new TracedCalls(target, begin),
    close: async () => {
      await withTimeout(provider.shutdown(), LAST_SPANS_MS).catch(() => undefined);
      collector.close();
    },
  };
}

class TracedCalls implements RpcTarget {
  readonly #target: RpcTarget;
  readonly #begin: BeginSpan;

  constructor(target: RpcTarget, begin: BeginSpan) {
    this.#target = target;
    this.#begin = begin;
  }

  unary(method: MethodDescriptor, request: object, call: Call): Promise<object> {
    const end = this.#begin(method, call);
    const answer = this.#target.unary(method, request, call);
    if (end !== null) answer.then(() => end(), end);
    return answer;
  }

  /** One span for the whole stream, whichever side ends it. */
  stream(method: MethodDescriptor, sink: StreamSink, call: Call): StreamHandler {
    const end = this.#begin(method, call);
    if (end === null) return this.#target.stream(method, sink, call);
    const traced: StreamSink = {
      send: (message) => sink.send(message),
      end: (error) => {
        end(error);
        sink.end(error);
      },
    };
    try {
      const handler = this.#target.stream(method, traced, call);
      return {
        onMessage: (message) => handler.onMessage(message),
        onDrain: () => handler.onDrain(),
        onHalfClose: () => handler.onHalfClose(),
        onClose: () => {
          end(new RpcError(StatusCode.CANCELLED, 'the caller has closed the stream'));
          handler.onClose();
        },
      };
    } catch (error) {
      end(error);
      throw error;
    }
  }
}
