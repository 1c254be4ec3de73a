/** Flags for traces, with etcd's names and defaults. */
import type { FlagGroup } from './flag.js';

export const TRACING_FLAGS: FlagGroup = {
  heading: 'Traces',
  flags: [
    {
      name: 'enable-distributed-tracing',
      kind: 'boolean',
      value: 'bool',
      default: false,
      indirect: true,
      help: 'send a span of each sampled call to an OpenTelemetry collector',
    },
    {
      name: 'distributed-tracing-address',
      kind: 'text',
      value: 'address',
      default: 'localhost:4317',
      indirect: true,
      help: 'the collector, which takes OTLP over gRPC: HOST:PORT, or https://HOST:PORT for TLS',
    },
    {
      name: 'distributed-tracing-service-name',
      kind: 'text',
      value: 'name',
      default: 'etcd',
      indirect: true,
      help: 'service.name of the spans',
    },
    {
      name: 'distributed-tracing-instance-id',
      kind: 'text',
      value: 'id',
      indirect: true,
      help: 'service.instance.id of the spans (default: --name)',
    },
    {
      name: 'distributed-tracing-sampling-rate',
      kind: 'count',
      value: 'count',
      range: [0, 1_000_000],
      default: 0,
      indirect: true,
      help: "samples per million calls without a traceparent; other calls follow the caller's sampling decision",
    },
  ],
};
