// Gives gRPC's failures an outcome, which its statuses lack. An error counts as `not-applied` only if etcd returns it
// before it proposes the request, or when every member refuses the entry. Everything else is `unknown`.
import {
  decodeGrpcStatusText,
  etcdErrorName,
  etcdErrors,
  type Outcome,
  RpcError,
  StatusCode,
  toStatusCode,
} from '@understudy/protocol';
import { MEMORY_REFUSAL } from '@understudy/protocol/internal';

const { CANCELLED, DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED, UNAVAILABLE, UNIMPLEMENTED } = StatusCode;

/** Temporary failures that etcd has no status for. It sends them as UNKNOWN. */
const UNNAMED = new Map<string, readonly [StatusCode, Outcome]>([
  // The member has not appended or forwarded the entry, as during a transfer of leadership.
  ['raft proposal dropped', [UNAVAILABLE, 'not-applied']],
  ['not a primary lessor', [UNAVAILABLE, 'not-applied']],
  ['raft: stopped', [UNAVAILABLE, 'unknown']],
  ['context canceled', [UNAVAILABLE, 'unknown']],
  ['etcdserver: request cancelled', [UNAVAILABLE, 'unknown']],
  ['context deadline exceeded', [DEADLINE_EXCEEDED, 'unknown']],
]);

/** These methods take several steps in the server, so a temporary failure may follow a write. */
const SEVERAL_STEPS = /^\/v3(lock|election)pb\./;

/** The error for the fields `grpc-status` and `grpc-message` of a call to `path`. */
export function statusError(path: string, status: string, message: string): RpcError {
  const code = toStatusCode(Number(status));
  const text = decodeGrpcStatusText(message);
  if (code === UNIMPLEMENTED) return new RpcError(code, whyUnimplemented(path, text), { outcome: 'not-applied' });
  // A call that this client cancels gets no status, so the server has cancelled it, as when it stops.
  if (code === CANCELLED) return unavailable(text, 'unknown');
  if (text === MEMORY_REFUSAL.text) return RpcError.from(MEMORY_REFUSAL);
  const name = etcdErrorName(text);
  if (name !== undefined) {
    const known = etcdErrors[name];
    // etcd applies the write that exceeds its quota, and then reports the error.
    const mayBeApplied = name === 'noSpace' || (known.retryable && SEVERAL_STEPS.test(path));
    return RpcError.from(mayBeApplied ? { ...known, outcome: 'unknown' } : known);
  }
  const isTooLarge = code === RESOURCE_EXHAUSTED && text.startsWith('grpc: received message larger than max');
  const [meant, outcome] = UNNAMED.get(text) ?? [code, isTooLarge ? 'not-applied' : 'unknown'];
  return new RpcError(meant, text, { outcome, retryable: meant === UNAVAILABLE || meant === DEADLINE_EXCEEDED });
}

/** The error for an answer that is not gRPC, as a proxy's own are. */
export function httpError(path: string, status: number): RpcError {
  const text = `the answer is HTTP ${status}, not gRPC`;
  if (status === 404) return statusError(path, String(UNIMPLEMENTED), text);
  if (status === 401) return new RpcError(StatusCode.UNAUTHENTICATED, text);
  if (status === 403) return new RpcError(StatusCode.PERMISSION_DENIED, text);
  if (status === 413) return new RpcError(RESOURCE_EXHAUSTED, `${text}: the request exceeds the size limit of a proxy`);
  return unavailable(text, 'unknown');
}

export function mayBeFromProxy({ code, text }: RpcError): boolean {
  return code === UNAVAILABLE && etcdErrorName(text) === undefined && text !== MEMORY_REFUSAL.text;
}

export function unavailable(text: string, outcome: Outcome, cause?: unknown): RpcError {
  return new RpcError(UNAVAILABLE, text, { retryable: true, outcome, cause });
}

function whyUnimplemented(path: string, text: string): string {
  if (!path.startsWith('/understudy.')) return text;
  return `only Understudy has the call ${path.slice(1)}; this server is an etcd, or an earlier release`;
}
