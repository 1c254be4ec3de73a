/**
 * Every call of the client port passes through here: it refuses what this member may not do now, runs the method, and
 * counts the outcome.
 */

import {
  IntegrityService,
  isReadOnlyCall,
  type MethodDescriptor,
  type MethodPermission,
  ObserverService,
  RpcError,
  StatusCode,
} from '@understudy/protocol';
import {
  type Call,
  closeLists,
  type RpcTarget,
  type ServiceTable,
  type StreamHandler,
  type StreamSink,
  toRpcError,
  type UnaryHandler,
} from '@understudy/rpc-server';
import type { Access } from '../auth/access.js';
import { DenialLog } from '../auth/denial-log.js';
import { fromState, isRefusal, isRefusedAsRemoved } from '../member/errors.js';
import type { Member } from '../member/member.js';
import { isClosed } from '../member/migration-status.js';
import { isRaisePending, untilRaised } from '../member/pending-raise.js';
import { isDataMethod } from '../migration/migration-gate.js';
import { countStream } from './counted-stream.js';
import { DataStreams } from './data-streams.js';
import { DeferredStream } from './deferred-stream.js';
import { checkArrival, checkExecution, needsState } from './gates.js';
import type { LeaderCalls } from './leader-calls.js';
import { LeaderRequired } from './leader-required.js';
import { withinDeadline } from './within-deadline.js';

const OPEN_TO_ALL: ReadonlySet<MethodPermission> = new Set(['none', 'watch']);
/** Their requests may have the login. */
const CHECK_THEIR_CALLER: ReadonlySet<string> = new Set([
  ObserverService.methods.observe.path,
  IntegrityService.methods.rescue.path,
]);

export interface CallForwarder {
  /** Whether this call is for a voter. */
  takes(method: MethodDescriptor, request: object, call: Call): boolean;
  /** Resolves when this member has applied its own removal, or has waited for a while. Never rejects. */
  untilRemoved?(): Promise<void>;
  /** A voter for one call; null if none can be reached, and this member is to serve the call itself. Never rejects. */
  connect(call: Call): Promise<RpcTarget | null>;
}

export class Dispatcher implements RpcTarget {
  readonly #member: Member;
  readonly #table: ServiceTable;
  readonly #access: Access;
  readonly #leaderCalls: Pick<LeaderCalls, 'has' | 'catchUp' | 'catchUpOnAccess'> | null;
  readonly #leaderRequired: LeaderRequired;
  readonly #dataStreams: DataStreams;
  readonly #denials: DenialLog;
  /** Null if no call is forwarded. */
  forwarder: CallForwarder | null;

  /** @param leaderCalls null if no call is passed on to another member. */
  constructor(
    member: Member,
    table: ServiceTable,
    access: Access,
    leaderCalls: Pick<LeaderCalls, 'has' | 'catchUp' | 'catchUpOnAccess'> | null = null,
    forwarder: CallForwarder | null = null,
  ) {
    this.forwarder = forwarder;
    this.#member = member;
    this.#access = access;
    this.#leaderCalls = leaderCalls;
    this.#table = table;
    this.#leaderRequired = new LeaderRequired(member);
    this.#dataStreams = new DataStreams(member);
    this.#denials = new DenialLog(member.logger, 'a command was denied');
  }

  /** Rejects with an RpcError, and with nothing else. */
  unary(method: MethodDescriptor, request: object, call: Call): Promise<object> {
    const forwarder = this.forwarder?.takes(method, request, call) === true ? this.forwarder : null;
    const answer = this.#unary(method, request, call, forwarder);
    return forwarder === null ? answer : withinDeadline(answer, call);
  }

  async #unary(method: MethodDescriptor, request: object, call: Call, via: CallForwarder | null): Promise<object> {
    const { rpcs } = this.#member.metrics;
    const beganMs = rpcs.now();
    const arrivedMs = beganMs || performance.now();
    call.arrivedMs = arrivedMs;
    try {
      const handler = this.#table.unary.get(method);
      if (handler === undefined) throw unimplemented(method);
      const voter = via === null ? null : await via.connect(call);
      if (voter !== null) {
        const forwarded = await voter.unary(method, request, call);
        rpcs.unary(method, StatusCode.OK, beganMs);
        return forwarded;
      }
      if (call.requireLeader === true) this.#leaderRequired.demand();
      checkArrival(this.#member, method, request, call);
      this.#table.checks.get(method)?.(request);
      if (this.#awaitsLog(method) && isReadOnlyCall(method, request)) await this.#member.replay.wait();
      if (this.#awaitsRaise(method)) await untilRaised(this.#member, call.timeoutMs);
      checkExecution(this.#member, method, request, call);
      const { revision } = this.#access;
      let answer: object;
      try {
        answer = await this.#run(method, request, call, handler);
      } catch (error) {
        this.#checkGateAgain(method, request, call);
        // Users and roles may change while a call runs, or this member may learn of a change through the call itself. A
        // call that is then refused has changed nothing, and is retried once, with a new check of its permission.
        if (method.permission === 'none' || this.#access.revision === revision || !isRefusal(error)) throw error;
        call.identity = undefined;
        answer = await this.#authorized(method, request, call, handler);
      }
      this.#checkGateAgain(method, request, call, answer);
      rpcs.unary(method, StatusCode.OK, beganMs);
      return answer;
    } catch (error) {
      if (via === null && isRefusedAsRemoved(error)) {
        const timeoutMs = call.timeoutMs && Math.max(1, call.timeoutMs - (performance.now() - arrivedMs));
        const rest = { ...call, timeoutMs };
        return withinDeadline(this.#forwardOnceRemoved(method, request, rest, error), rest);
      }
      const failed = toRpcError(fromState(error));
      if (failed.code === StatusCode.INTERNAL) {
        this.#member.logger.error({ err: error, method: method.path }, 'a call failed with an unexpected error');
      }
      this.#logIfDenied(method, call, failed);
      rpcs.unary(method, failed.code, beganMs);
      throw failed;
    }
  }

  #logIfDenied({ name, permission }: MethodDescriptor, call: Call, { code }: RpcError): void {
    if (code !== StatusCode.PERMISSION_DENIED || permission !== 'admin') return;
    this.#denials.log(call, call.identity?.user ?? '', `${name} needs the role root`);
  }

  /** During a read, a member may learn of a migration, or be outvoted. Writes are checked when they are applied. */
  #checkGateAgain(method: MethodDescriptor, request: object, call: Call, answer?: object): void {
    if (!(isClosed(this.#member) || this.#member.isOutvoted) || !isReadOnlyCall(method, request)) return;
    try {
      checkExecution(this.#member, method, request, call);
    } catch (error) {
      if (answer !== undefined) closeLists(method.output, answer);
      throw error;
    }
  }

  /** The leader refuses a member's proposals before that member knows of its removal, and begins to forward. */
  async #forwardOnceRemoved(method: MethodDescriptor, request: object, call: Call, refusal: unknown): Promise<object> {
    const { forwarder } = this;
    const { rpcs } = this.#member.metrics;
    const beganMs = rpcs.now();
    await forwarder?.untilRemoved?.();
    if (forwarder?.takes(method, request, call) === true) return this.#unary(method, request, call, forwarder);
    rpcs.unary(method, StatusCode.UNAVAILABLE, beganMs);
    throw refusal;
  }

  /** Throws an RpcError if the stream cannot be opened, or if its client requires a leader and there is none. */
  stream(method: MethodDescriptor, sink: StreamSink, call: Call): StreamHandler {
    const opener = this.#table.streams.get(method);
    if (opener === undefined) throw unimplemented(method);
    return countStream(this.#member.metrics.rpcs, method, sink, (counted) => {
      const open = (guarded: StreamSink): StreamHandler =>
        this.#dataStreams.open(method, guarded, (gated) => this.#access.revocation.stream(gated, call, opener));
      const start = (): StreamHandler =>
        call.requireLeader === true ? this.#leaderRequired.open(counted, open) : open(counted);
      const serve = (): StreamHandler => {
        checkArrival(this.#member, method, {}, call);
        const admit = (): StreamHandler => this.#admitStream(method, counted, call, start);
        if (!this.#awaitsRaise(method)) return admit();
        return new DeferredStream(
          { method, sink: counted, call },
          untilRaised(this.#member, call.timeoutMs).then(admit),
        );
      };
      if (this.forwarder?.takes(method, {}, call) !== true) return serve();
      const opened = this.forwarder.connect(call).then((voter) => voter?.stream(method, counted, call) ?? serve());
      return new DeferredStream({ method, sink: counted, call }, opened);
    });
  }

  /** Skips `#authorized` if it would check nothing: each async function that a call waits in holds half a kilobyte. */
  #run(method: MethodDescriptor, request: object, call: Call, handler: UnaryHandler): Promise<object> | object {
    const isChecked =
      this.#member.state.mvcc.auth.enabled ||
      this.#leaderCalls?.has(method) === true ||
      isReadOnlyCall(method, request);
    if (isChecked && method.permission !== 'none') return this.#authorized(method, request, call, handler);
    return handler(request, call);
  }

  async #authorized(method: MethodDescriptor, request: object, call: Call, handler: UnaryHandler): Promise<object> {
    // A member must not check a call for another member with an outdated state, also not with one from before
    // authentication.
    if (this.#leaderCalls?.has(method) === true) await this.#leaderCalls.catchUp(call);
    if (this.#member.state.mvcc.auth.enabled) await this.#access.demand(method, request, call);
    const { revision } = this.#access;
    const answer = await this.#access.revocation.unary(method, request, call, handler);
    if (isReadOnlyCall(method, request)) {
      // The returned data may be newer than the permission check, and than the caller's credentials.
      if (this.#access.revision !== revision) call.identity = undefined;
      try {
        this.#access.check(method, request, call);
      } catch (error) {
        closeLists(method.output, answer);
        throw error;
      }
    }
    return answer;
  }

  /** Any caller may open a watch stream: the permission is checked for each watch, when its range is known. */
  #admitStream(method: MethodDescriptor, sink: StreamSink, call: Call, start: () => StreamHandler): StreamHandler {
    if (this.#awaitsLog(method)) {
      const opened = this.#member.replay.wait().then(() => this.#admitStream(method, sink, call, start));
      return new DeferredStream({ method, sink, call }, opened);
    }
    checkExecution(this.#member, method, {}, call);
    if (method.permission === 'watch') this.#access.checkOpening(call);
    if (OPEN_TO_ALL.has(method.permission) || CHECK_THEIR_CALLER.has(method.path)) return start();
    const admitted =
      this.#leaderCalls?.has(method) === true ? this.#leaderCalls.catchUpOnAccess(call) : Promise.resolve();
    const opened = admitted
      .then(() => this.#access.demand(method, {}, call))
      .then(() => {
        checkExecution(this.#member, method, {}, call);
        return start();
      });
    opened.catch((error: unknown) => this.#logIfDenied(method, call, toRpcError(error)));
    return new DeferredStream({ method, sink, call }, opened);
  }

  #awaitsRaise(method: MethodDescriptor): boolean {
    return isRaisePending(this.#member) && isDataMethod(method);
  }

  /** The answer could lack writes that this member acknowledged before its restart. */
  #awaitsLog(method: MethodDescriptor): boolean {
    return !this.#member.replay.over && needsState(method);
  }
}

function unimplemented(method: MethodDescriptor): RpcError {
  return new RpcError(StatusCode.UNIMPLEMENTED, `unknown method ${method.name} for service ${method.service}`);
}
