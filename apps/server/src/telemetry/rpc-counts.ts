/**
 * Calls by method and outcome, over gRPC, JSON and WebSocket, with the metric names of gRPC servers. They are counted
 * as plain numbers and read at each scrape, which costs less per call than labelled counters.
 */
import { type MethodDescriptor, type MethodKind, StatusCode, statusName } from '@understudy/protocol';
import type { Registry } from 'prom-client';
import { DurationHistogram, type Durations } from './durations.js';
import { Scraped } from './scraped.js';

interface MethodCounts {
  started: number;
  received: number;
  sent: number;
  readonly handled: Map<number, number>;
  readonly durations: Durations | null;
}

/** Bytes of gRPC messages since the start. */
export interface GrpcBytes {
  readonly receivedBytes: number;
  readonly sentBytes: number;
}

const TYPES: Readonly<Record<MethodKind, string>> = {
  unary: 'unary',
  'client-stream': 'client_stream',
  'server-stream': 'server_stream',
  bidi: 'bidi_stream',
};
const LABELS = ['grpc_type', 'grpc_service', 'grpc_method'] as const;

export class RpcCounts {
  readonly #scraped = new Scraped();
  readonly registry = this.#scraped.registry;
  readonly #methods = new Map<MethodDescriptor, MethodCounts>();
  /** Null if the calls are not timed. */
  readonly #timings: DurationHistogram | null;

  constructor(timed = false) {
    this.#perMethod('grpc_server_started_total', 'Calls begun.', (counts) => counts.started);
    this.#perMethod('grpc_server_msg_received_total', 'Messages received.', (counts) => counts.received);
    this.#perMethod('grpc_server_msg_sent_total', 'Messages sent.', (counts) => counts.sent);
    this.#scraped.counters('grpc_server_handled_total', 'Calls ended, by code.', [...LABELS, 'grpc_code'], () =>
      [...this.#methods].flatMap(([method, { handled }]) =>
        [...handled].map(([code, count]) => [{ ...labelsOf(method), grpc_code: codeName(code) }, count] as const),
      ),
    );
    this.#timings = timed ? handlingSeconds(this.registry) : null;
  }

  /** To be called once, by the port that has these counts. */
  includeBytes(bytes: () => GrpcBytes): void {
    const scraped = this.#scraped;
    scraped.counter(
      'etcd_network_client_grpc_received_bytes_total',
      'Bytes received over gRPC.',
      () => bytes().receivedBytes,
    );
    scraped.counter('etcd_network_client_grpc_sent_bytes_total', 'Bytes sent over gRPC.', () => bytes().sentBytes);
  }

  /** To be given to `unary` and `handled` when the call has ended. */
  now(): number {
    return this.#timings === null ? 0 : performance.now();
  }

  started(method: MethodDescriptor): void {
    this.#of(method).started += 1;
  }

  received(method: MethodDescriptor): void {
    this.#of(method).received += 1;
  }

  sent(method: MethodDescriptor): void {
    this.#of(method).sent += 1;
  }

  handled(method: MethodDescriptor, code: StatusCode, beganMs: number): void {
    const counts = this.#of(method);
    counts.handled.set(code, (counts.handled.get(code) ?? 0) + 1);
    counts.durations?.observe(performance.now() - beganMs);
  }

  /** Counts a whole unary call when it has ended. */
  unary(method: MethodDescriptor, code: StatusCode, beganMs: number): void {
    const counts = this.#of(method);
    counts.started += 1;
    counts.received += 1;
    if (code === StatusCode.OK) counts.sent += 1;
    counts.handled.set(code, (counts.handled.get(code) ?? 0) + 1);
    counts.durations?.observe(performance.now() - beganMs);
  }

  #of(method: MethodDescriptor): MethodCounts {
    const known = this.#methods.get(method);
    if (known !== undefined) return known;
    const durations = this.#timings?.add(labelsOf(method)) ?? null;
    const counts: MethodCounts = { started: 0, received: 0, sent: 0, handled: new Map(), durations };
    this.#methods.set(method, counts);
    return counts;
  }

  #perMethod(name: string, help: string, read: (counts: MethodCounts) => number): void {
    this.#scraped.counters(name, help, LABELS, () =>
      [...this.#methods].map(([method, counts]) => [labelsOf(method), read(counts)] as const),
    );
  }
}

/** Creates the histogram with the buckets of Prometheus' middleware for gRPC in Go. */
function handlingSeconds(registry: Registry): DurationHistogram {
  return new DurationHistogram({
    name: 'grpc_server_handling_seconds',
    help: 'From the arrival of a call to its end; only with --metrics=extensive.',
    labelNames: LABELS,
    firstMs: 5,
    bounds: [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000],
    registers: [registry],
  });
}

function labelsOf({ kind, service, name }: MethodDescriptor): Record<(typeof LABELS)[number], string> {
  return { grpc_type: TYPES[kind], grpc_service: service, grpc_method: name };
}

/** The names that Go prints: `InvalidArgument`, and `Canceled` with one l. */
function codeName(code: number): string {
  if (code === StatusCode.OK) return 'OK';
  if (code === StatusCode.CANCELLED) return 'Canceled';
  return statusName(code)
    .split('_')
    .map((word) => word.charAt(0) + word.slice(1).toLowerCase())
    .join('');
}
