/**
 * Measures calls from their arrival to the last piece of their answer, for the clients' loads and the log of slow calls.
 * A fast put or get costs one reading of the clock, and allocates nothing.
 */
import {
  AuthService,
  ClusterService,
  ElectionService,
  isReadOnlyCall,
  KVService,
  LeaseService,
  LockService,
  MaintenanceService,
  type MethodDescriptor,
  type RangeRequest,
} from '@understudy/protocol';
import type { Call, RpcTarget, StreamHandler, StreamSink } from '@understudy/rpc-server';
import type { Member } from '../member/member.js';
import { SlowCallLog } from '../telemetry/slow-call-log.js';

const { range, rangeStream, put, deleteRange, txn } = KVService.methods;
const { leaseGrant, leaseRevoke, leaseTimeToLive, leaseLeases } = LeaseService.methods;
const { proclaim, leader, resign } = ElectionService.methods;

/** Machines and their supervisors poll these, so they would be the heaviest clients of every idle cluster. */
const POLLS: ReadonlySet<object> = new Set([ClusterService.methods.memberList, MaintenanceService.methods.status]);

/** The others wait by design, as Lock and Defragment do, or are operators' commands. */
const MEASURED: ReadonlySet<object> = new Set([
  ...[range, put, deleteRange, txn],
  ...[leaseGrant, leaseRevoke, leaseTimeToLive, leaseLeases],
  ...[proclaim, leader, resign, LockService.methods.unlock],
  ...POLLS,
  ...Object.values(AuthService.methods),
]);

export class MeasuredCalls implements RpcTarget {
  readonly #target: RpcTarget;
  readonly #metrics: Member['metrics'];
  readonly #log: SlowCallLog;
  readonly #slowMs: number;
  /** slowReadMs <= slowMs */
  readonly #slowReadMs: number;

  constructor(target: RpcTarget, { metrics, logger, config }: Pick<Member, 'metrics' | 'logger' | 'config'>) {
    this.#target = target;
    this.#metrics = metrics;
    this.#log = new SlowCallLog(logger);
    this.#slowMs = config.warningUnaryRequestDurationMs;
    this.#slowReadMs = Math.min(this.#slowMs, config.warningApplyDurationMs);
  }

  unary(method: MethodDescriptor, request: object, call: Call): Promise<object> {
    if (isList(method, request)) this.#metrics.clients.runningLists.add(call);
    return this.#target.unary(method, request, call);
  }

  unaryEnded(method: MethodDescriptor, request: object, call: Call, answerBytes: number): void {
    if (isList(method, request)) this.#metrics.clients.runningLists.delete(call);
    if (call.arrivedMs !== undefined && MEASURED.has(method))
      this.#record(method, request, call, call.arrivedMs, answerBytes);
  }

  stream(method: MethodDescriptor, sink: StreamSink, call: Call): StreamHandler {
    if (method.path !== rangeStream.path) return this.#target.stream(method, sink, call);
    const arrivedMs = performance.now();
    let request: object | undefined;
    let bytes = 0;
    let isOver = false;
    const ended = (): void => {
      if (!isOver && request !== undefined) this.#record(method, request, call, arrivedMs, bytes);
      isOver = true;
    };
    const measured: StreamSink = {
      send: (message) => {
        bytes += method.output.sizeOf(message);
        return sink.send(message);
      },
      end: (error) => {
        ended();
        sink.end(error);
      },
    };
    const handler = this.#target.stream(method, measured, call);
    return {
      onMessage: (message) => {
        request ??= message;
        handler.onMessage(message);
      },
      onDrain: () => handler.onDrain(),
      onHalfClose: () => handler.onHalfClose(),
      onClose: () => {
        ended();
        handler.onClose();
      },
    };
  }

  #record(method: MethodDescriptor, request: object, call: Call, arrivedMs: number, responseBytes: number): void {
    const nowMs = performance.now();
    const durationMs = nowMs - arrivedMs;
    const client = call.client ?? 'unknown';
    const user = call.identity?.user ?? '';
    const requestBytes = call.raw?.length ?? method.input.sizeOf(request);
    if (!POLLS.has(method)) this.#metrics.clients.record(client, user, requestBytes + responseBytes, durationMs, nowMs);
    if (durationMs <= this.#slowReadMs || (durationMs <= this.#slowMs && !readsKeys(method, request))) return;
    this.#metrics.counts.slowCalls += 1;
    this.#log.log({ client, user, method, request, requestBytes, responseBytes, durationMs }, nowMs);
  }
}

function isList(method: MethodDescriptor, request: object): boolean {
  return method.path === range.path && (request as RangeRequest).rangeEnd.length > 0;
}

function readsKeys(method: MethodDescriptor, request: object): boolean {
  return method.path === rangeStream.path || (method.service === KVService.typeName && isReadOnlyCall(method, request));
}
