// One call from its start to its end: what is sent, who waits for it, and what is known of its outcome. It may be
// attempted several times; it settles once.
import type { CallMetadata, MethodDescriptor, Outcome, ResponseSink, RpcError } from '@understudy/protocol';
import type { Connection } from '../connections/connection.js';
import type { EndpointState, ReadKind } from '../connections/endpoint-state.js';
import type { CallKind, RetryMode } from '../contracts/retry-policy.js';
import type { Expiring } from '../runtime/deadline-list.js';

/** Receives the outcome of each attempt. */
export interface CallOwner {
  answered(call: Call, payload: Uint8Array): void;
  failed(call: Call, error: RpcError): void;
  expired(call: Call): void;
}

/** What all attempts have in common. */
export interface CallSpec {
  readonly method: MethodDescriptor<object, object, 'unary'>;
  readonly kind: CallKind;
  readonly mode: RetryMode;
  /** The encoded request; it belongs to this call. */
  readonly payload: Uint8Array;
  readonly preferLeader: boolean;
  /** Set for a read that an endpoint without a vote may answer. */
  readonly toReader: ReadKind | undefined;
  /** Only this endpoint; undefined for any. */
  readonly pinned: string | undefined;
  readonly timeoutMs: number;
  /** Turns the decoded answer into the caller's result. `earlier` is the outcome of the attempts before this one. */
  readonly finish: (answer: object, earlier: Outcome) => unknown;
  readonly resolve: (result: unknown) => void;
  readonly reject: (error: Error) => void;
}

export class Call implements ResponseSink, Expiring {
  readonly spec: CallSpec;
  private readonly owner: CallOwner;

  deadlineMs: number;
  nextDeadline: Expiring | undefined = undefined;
  prevDeadline: Expiring | undefined = undefined;

  settled = false;
  /** Its place in the `CallQueue`. The lane is undefined unless it waits there. */
  lane: string | undefined = undefined;
  ticket = 0;
  /** The endpoint of the present attempt; undefined while the call waits. */
  state: EndpointState | undefined = undefined;
  /** That of the present attempt. The endpoint may have a new one by now, if the server is stopping. */
  connection: Connection | undefined = undefined;
  /** The call's id on that connection. */
  id = 0;
  /** Failed attempts. */
  failures = 0;
  /** `unknown` as soon as one attempt may have been applied; it never changes back. */
  outcome: Outcome = 'not-applied';
  /** The endpoint of the last failed attempt. */
  avoid: EndpointState | undefined = undefined;
  /** Why the last attempt failed. */
  lastError: RpcError | undefined = undefined;
  // the endpoints at which a new token was requested for this call
  renewedAt: ReadonlySet<EndpointState | undefined> | undefined = undefined;
  /** Sent with the next attempt. */
  metadata: CallMetadata;
  /** Runs until the next attempt. */
  retryTimer: NodeJS.Timeout | undefined = undefined;
  /** Removes the listener from the caller's abort signal. */
  unlisten: (() => void) | undefined = undefined;

  constructor(owner: CallOwner, spec: CallSpec, metadata: CallMetadata, deadlineMs: number) {
    this.owner = owner;
    this.spec = spec;
    this.metadata = metadata;
    this.deadlineMs = deadlineMs;
  }

  response(payload: Uint8Array): void {
    this.owner.answered(this, payload);
  }

  failed(error: RpcError): void {
    this.owner.failed(this, error);
  }

  expire(): void {
    this.owner.expired(this);
  }
}
