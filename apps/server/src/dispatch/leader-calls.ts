/**
 * Calls that only the leader can answer, since they need the clocks of leases or the progress of members. Any other
 * member forwards them over the peer stream. A member that does not lead refuses forwarded calls, so nothing is
 * forwarded twice. During a change of leader a call waits, as in etcd, if certainly nothing was applied, or if it may
 * be applied twice.
 */

import assert from 'node:assert';
import { etcdErrors, type MessageType, RpcError, StatusCode, toStatusCode } from '@understudy/protocol';
import { type Call, toRpcError } from '@understudy/rpc-server';
import { fromRaft, fromState } from '../member/errors.js';
import type { Member } from '../member/member.js';
import { ACCESS_STATUS, AccessBarrier } from './access-barrier.js';
import { CallSlots } from './call-slots.js';
import { UnappliedCommands } from './unapplied-commands.js';

/** The format version of requests and answers. */
const FORMAT_VERSION = 1;
const REQUEST_HEADER_BYTES = 3;
const ANSWERED = 0;
const FAILED = 1;
const FAILURE_HEADER_BYTES = 4;
/** The default `maxPeerCallBytes` of raft-node, which would report a longer answer like a lost one. */
const MAX_ANSWER_BYTES = 1024 * 1024;
const RETRYABLE = 1;
const NOT_APPLIED = 2;
/** The part of the caller's timeout that a call may wait: an error at the very end would reach the caller too late. */
const WAITING_SHARE = 0.8;
/** The event of a new leader may have come before the listener was added. */
const RECHECK_MS = 100;

/** How long a call is retried, unless its caller's timeout is shorter. It outlasts an election. */
export function leaderWaitMs({ config }: Pick<Member, 'config'>): number {
  return Math.max(5000, 3000 + 2 * config.electionTimeoutMs);
}

/** What a call between members needs of a method. */
export interface PeerMethod<I extends object, O extends object> {
  readonly id: number;
  readonly path: string;
  readonly input: Pick<MessageType<I>, 'encode' | 'decode'>;
  readonly output: Pick<MessageType<O>, 'encode' | 'decode'>;
}

interface Registration {
  readonly method: PeerMethod<object, object>;
  handler(request: object, call: Call): Promise<object>;
}

export interface LeaderCallOptions {
  /** The call may be applied twice, so it is also retried if its outcome is unknown. */
  readonly idempotent: boolean;
}

export class LeaderCalls {
  readonly unapplied: UnappliedCommands;
  readonly #member: Member;
  readonly #handlers = new Map<number, LeaderCallOptions & Registration>();
  /** The methods that a peer may call on any member. */
  readonly #served = new Map<number, Registration>();
  /** All calls that wait for a new leader share this promise. */
  #news: Promise<void> | null = null;
  readonly #access: AccessBarrier;
  readonly #slots = new CallSlots();

  constructor(member: Member) {
    this.#member = member;
    this.unapplied = new UnappliedCommands(member.node);
    const askLeader = (timeoutMs: number) => this.ask(member.node.leader, ACCESS_STATUS, {}, timeoutMs);
    this.#access = new AccessBarrier(member, this.unapplied, askLeader);
    this.serve(ACCESS_STATUS, () => this.#access.status(leaderWaitMs(member)));
  }

  /** Registers the leader's handler, and returns the method as any member can call it. */
  add<I extends object, O extends object>(
    method: PeerMethod<I, O>,
    handler: (request: I, call: Call) => Promise<O>,
    { idempotent }: LeaderCallOptions = { idempotent: false },
  ): (request: I, call: Call) => Promise<O> {
    this.#handlers.set(method.id, { method, handler, idempotent });
    return (request, call) => this.call(method, request, call);
  }

  /** Runs a method that was registered with `add`: here if this member leads, else on the leader. */
  call<I extends object, O extends object>(method: PeerMethod<I, O>, request: I, call: Call): Promise<O> {
    const added = this.#handlers.get(method.id);
    assert(added !== undefined, `${method.path} has no handler for the leader`);
    return this.#withRetry(call, added.idempotent, () =>
      this.#member.node.isLeader ? (added.handler(request, call) as Promise<O>) : this.#forward(method, request, call),
    );
  }

  /** The leader answers this method, whichever member gets it. */
  has(method: { readonly id: number }): boolean {
    return this.#handlers.has(method.id);
  }

  /** Resolves once this member knows everything that was acknowledged before the call; waits for a leader if need be. */
  async catchUp(call: Call): Promise<void> {
    const timeoutMs = this.#waitOf(call);
    await this.#withRetry(call, true, () => this.#member.readBarrier({ ...call, timeoutMs }));
  }

  /** Like `catchUp`, but waits for this member's disk only if a change of access is among what it has not applied. */
  async catchUpOnAccess(call: Call): Promise<void> {
    const timeoutMs = this.#waitOf(call);
    await this.#withRetry(call, true, () => this.#access.wait(call, timeoutMs));
  }

  /** Registers a method that this member answers for its peers, in any role. */
  serve<I extends object, O extends object>(method: PeerMethod<I, O>, handler: (request: I) => Promise<O>): void {
    this.#served.set(method.id, { method, handler });
  }

  /** Calls a method on one member, without queueing or retries. Throws RpcError. */
  async ask<I extends object, O extends object>(
    peer: number,
    method: PeerMethod<I, O>,
    request: I,
    timeoutMs: number,
  ): Promise<O> {
    try {
      const body = questionOf(method, method.input.encode(request));
      return method.output.decode(readAnswer(await this.#member.node.callPeer(peer, body, { timeoutMs })));
    } catch (error) {
      throw fromRaft(error);
    }
  }

  /** Answers a peer's call; never rejects. For raft-node's `onPeerCall`. */
  async answer(body: Uint8Array): Promise<Uint8Array> {
    try {
      return answered(await this.#run(body));
    } catch (error) {
      return failed(toRpcError(fromState(error)));
    }
  }

  async #run(body: Uint8Array): Promise<Uint8Array> {
    const known = body[0] === FORMAT_VERSION && body.length >= REQUEST_HEADER_BYTES;
    if (!known) throw RpcError.from(etcdErrors.notCapable);
    const id = ((body[1] as number) << 8) | (body[2] as number);
    const served = this.#served.get(id);
    const registration = served ?? this.#handlers.get(id);
    if (registration === undefined) throw RpcError.from(etcdErrors.notCapable);
    const { method, handler } = registration;
    if (served === undefined && !this.#member.node.isLeader) throw RpcError.from(etcdErrors.notLeader);
    const raw = body.subarray(REQUEST_HEADER_BYTES);
    return method.output.encode(await handler(method.input.decode(raw), { raw, timeoutMs: undefined }));
  }

  #waitOf({ timeoutMs = Number.POSITIVE_INFINITY }: Call): number {
    return Math.min(WAITING_SHARE * timeoutMs, leaderWaitMs(this.#member));
  }

  async #withRetry<T>(call: Call, idempotent: boolean, attempt: () => Promise<T>): Promise<T> {
    const until = performance.now() + this.#waitOf(call);
    for (;;) {
      try {
        return await attempt();
      } catch (error) {
        if (performance.now() >= until || !mayRetry(error, idempotent)) throw error;
      }
      await this.#nextLeaderChange();
      if (call.signal?.aborted) throw RpcError.from(etcdErrors.canceled);
    }
  }

  async #forward<I extends object, O extends object>(method: PeerMethod<I, O>, request: I, call: Call): Promise<O> {
    if (this.#member.node.leader === 0) throw RpcError.from(etcdErrors.noLeader);
    await this.#slots.acquire(call);
    try {
      return await this.#passOn(method, request, call);
    } finally {
      this.#slots.release();
    }
  }

  async #passOn<I extends object, O extends object>(method: PeerMethod<I, O>, request: I, call: Call): Promise<O> {
    const { node } = this.#member;
    // The leader may have changed while the call was in line.
    if (node.leader === 0 || node.isLeader) throw RpcError.from(etcdErrors.noLeader);
    const raw = call.raw ?? method.input.encode(request);
    const body = questionOf(method, raw);
    try {
      const options = call.timeoutMs === undefined ? {} : { timeoutMs: call.timeoutMs };
      return method.output.decode(readAnswer(await node.callPeer(node.leader, body, options)));
    } catch (error) {
      throw fromRaft(error);
    }
  }

  #nextLeaderChange(): Promise<void> {
    const { node } = this.#member;
    this.#news ??= new Promise<void>((resolve) => {
      const tell = (): void => {
        clearTimeout(timer);
        node.off('leader-change', tell);
        this.#news = null;
        resolve();
      };
      const timer = setTimeout(tell, RECHECK_MS);
      node.on('leader-change', tell);
    });
    return this.#news;
  }
}

const WITHOUT_LEADER: ReadonlySet<string> = new Set([etcdErrors.noLeader.text, etcdErrors.notLeader.text]);

export function mayRetry(error: unknown, idempotent: boolean): boolean {
  if (!(error instanceof RpcError)) return false;
  const untouched = error.outcome === 'not-applied' && WITHOUT_LEADER.has(error.text);
  return untouched || (idempotent && error.retryable && error.text !== etcdErrors.stopped.text);
}

function questionOf(method: { readonly id: number }, raw: Uint8Array): Uint8Array {
  const body = new Uint8Array(REQUEST_HEADER_BYTES + raw.length);
  body[0] = FORMAT_VERSION;
  body[1] = method.id >> 8;
  body[2] = method.id & 0xff;
  body.set(raw, REQUEST_HEADER_BYTES);
  return body;
}

/** Throws an RpcError if the payload is too long. */
function answered(payload: Uint8Array): Uint8Array {
  if (2 + payload.length > MAX_ANSWER_BYTES) {
    const text = `understudy: the answer has ${payload.length} bytes, and another member can forward only 1 MiB: call the leader`;
    throw new RpcError(StatusCode.RESOURCE_EXHAUSTED, text, { retryable: false });
  }
  const bytes = new Uint8Array(2 + payload.length);
  bytes[0] = FORMAT_VERSION;
  bytes[1] = ANSWERED;
  bytes.set(payload, 2);
  return bytes;
}

/** The outcome that the leader reports must reach the caller's client unchanged. */
function failed({ code, text, retryable, outcome }: RpcError): Uint8Array {
  const words = new TextEncoder().encode(text);
  const bytes = new Uint8Array(FAILURE_HEADER_BYTES + words.length);
  bytes[0] = FORMAT_VERSION;
  bytes[1] = FAILED;
  bytes[2] = code;
  bytes[3] = (retryable ? RETRYABLE : 0) | (outcome === 'not-applied' ? NOT_APPLIED : 0);
  bytes.set(words, FAILURE_HEADER_BYTES);
  return bytes;
}

function readAnswer(reply: Uint8Array): Uint8Array {
  const [version, status, code = 0, flags = 0] = reply;
  if (version === FORMAT_VERSION && status === ANSWERED) return reply.subarray(2);
  if (version !== FORMAT_VERSION || status !== FAILED || reply.length < FAILURE_HEADER_BYTES) {
    throw new RpcError(StatusCode.INTERNAL, `the leader's answer of ${reply.length} bytes has version ${version}`);
  }
  throw new RpcError(toStatusCode(code), new TextDecoder().decode(reply.subarray(FAILURE_HEADER_BYTES)), {
    retryable: (flags & RETRYABLE) !== 0,
    outcome: (flags & NOT_APPLIED) !== 0 ? 'not-applied' : 'unknown',
  });
}
