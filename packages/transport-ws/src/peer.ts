/** One other member as seen from this one: its two lanes, its URLs, and whether its process is dead. */
import type { DisconnectCause, Lane, PeerStatus, TransportHandlers } from '@understudy/raft-node';
import { newCounters, type PeerCounters } from './counters.js';
import { CrashDetector } from './crash-detector.js';
import { type DialResult, UnexpectedResponse, WrongSecret } from './dial-attempt.js';
import { isDown } from './dial-plan.js';
import { DuplicateMemberWatch, type DuplicateVerdict, isCopy } from './duplicate-member-watch.js';
import type { Environment } from './environment.js';
import { causeOf, FaultWatch, type PeerFault } from './fault-watch.js';
import type { FlushSchedule } from './flush-schedule.js';
import type { PeerHello, Refusal } from './identity.js';
import { LaneLink, type LinkOwner } from './lane-link.js';
import type { CloseCode } from './protocol.js';

export class Peer implements LinkOwner {
  readonly id: number;
  readonly counters: PeerCounters = newCounters();
  readonly schedule: FlushSchedule;
  readonly control: LaneLink;
  readonly bulk: LaneLink;
  readonly #env: Environment;
  readonly #handlers: TransportHandlers;
  readonly #crashDetector = new CrashDetector();
  readonly #duplicateWatch = new DuplicateMemberWatch();
  readonly #faultWatch: FaultWatch;
  #urls: readonly string[];
  /** The URL that worked last; tried first. */
  #goodUrl = '';
  #heardAt: number | null = null;
  /** The last dials in a row, of both lanes, whose connection was refused. */
  #refusedDials = 0;

  constructor(
    env: Environment,
    id: number,
    urls: readonly string[],
    shared: { readonly schedule: FlushSchedule; readonly handlers: TransportHandlers },
  ) {
    this.id = id;
    this.#env = env;
    this.#urls = urls;
    this.#faultWatch = new FaultWatch(env.options.faultAfterMs);
    this.schedule = shared.schedule;
    this.#handlers = shared.handlers;
    this.control = new LaneLink(env, 'control', this);
    this.bulk = new LaneLink(env, 'bulk', this);
  }

  start(): void {
    this.control.start();
    this.bulk.start();
  }

  link(lane: Lane): LaneLink {
    return lane === 'control' ? this.control : this.bulk;
  }

  setUrls(urls: readonly string[]): void {
    if (urls.length === this.#urls.length && urls.every((url, i) => url === this.#urls[i])) return;
    this.#urls = urls;
    this.#refusedDials = 0;
    this.control.urlsChanged();
    this.bulk.urlsChanged();
  }

  close(code: CloseCode, reason: string): void {
    this.control.close(code, reason);
    this.bulk.close(code, reason);
  }

  get fault(): PeerFault | null {
    return this.#faultWatch.fault;
  }

  get isDown(): boolean {
    return this.control.stream === null && this.bulk.stream === null && isDown(this.#refusedDials);
  }

  get isIdle(): boolean {
    return this.control.isIdle && this.bulk.isIdle;
  }

  status(): PeerStatus {
    return {
      id: this.id,
      connected: this.control.stream !== null && this.bulk.stream !== null,
      silentMs: this.#heardAt === null ? null : Math.max(0, this.#env.clock.now() - this.#heardAt),
      rttMs: this.control.stream?.rttMs ?? null,
      hasStopped: this.control.hasPeerStopped,
    };
  }

  /** Whether the hello comes from a process other than the one that has this peer's streams. */
  duplicate(hello: PeerHello): DuplicateVerdict {
    const streams = [this.control.stream, this.bulk.stream].filter((stream) => stream !== null);
    return this.#duplicateWatch.judge(hello, streams, this.#env.clock.now());
  }

  dialUrls(): readonly string[] {
    if (!this.#urls.includes(this.#goodUrl)) return this.#urls;
    return [this.#goodUrl, ...this.#urls.filter((url) => url !== this.#goodUrl)];
  }

  dialled(_lane: Lane, result: DialResult): void {
    if (result.kind === 'confirmed') {
      this.#goodUrl = result.url;
    } else if (result.kind === 'refused') {
      this.#env.refused(result.refusal);
    } else {
      this.counters.failedDials += 1;
      this.#refusedDials = result.gone ? this.#refusedDials + 1 : 0;
      const { error } = result;
      const fields = error instanceof UnexpectedResponse ? { httpStatus: error.httpStatus } : {};
      this.#failed(causeOf(error), error instanceof WrongSecret, fields);
      if (result.gone && this.#crashDetector.foundNobody()) this.#handlers.onPeerDead(this.id);
    }
  }

  /** Called for refusals by either side, whichever dialled. */
  refused({ by, reason }: Refusal): void {
    const mayPass = reason === 'unknown-member' || reason === 'busy';
    const why = reason === 'wrong-cluster' ? `${reason} (the two were bootstrapped or restored separately)` : reason;
    this.#failed(by === 'peer' ? `it refuses this member: ${why}` : `it is refused: ${why}`, !mayPass, {
      refusal: reason,
    });
  }

  heard(): void {
    this.#heardAt = this.#env.clock.now();
  }

  frame(lane: Lane, frame: Uint8Array): void {
    this.#handlers.onFrame(this.id, lane, frame);
  }

  connected(lane: Lane): void {
    const [opened, other] = lane === 'control' ? [this.control, this.bulk] : [this.bulk, this.control];
    // Both lanes must lead to the same process: one process may lack what the other has acknowledged.
    if (opened.stream !== null && other.stream !== null && isCopy(opened.stream.hello, other.stream.hello)) {
      other.dropStream();
    }
    this.#refusedDials = 0;
    other.resume();
    this.heard();
    const over = this.#faultWatch.connected();
    if (over !== null) {
      const lastedMs = Math.round(this.#env.clock.now() - over.sinceMs);
      this.#env.logger?.info('connected to the peer again', { peer: this.id, lastedMs });
    }
    this.counters.connects += 1;
    this.#crashDetector.connected(lane);
    this.#handlers.onConnected(this.id, lane);
  }

  disconnected(lane: Lane, cause: DisconnectCause, detail: string): void {
    this.counters.disconnects[cause] += 1;
    this.#crashDetector.disconnected(lane, cause);
    if (cause === 'protocol-error') {
      this.#env.warn(`garbage/${this.id}`, 'peer broke the protocol', { peer: this.id, lane, detail });
    }
    this.#handlers.onDisconnected(this.id, lane, cause);
  }

  #failed(cause: string, lasts: boolean, fields: { httpStatus?: number; refusal?: Refusal['reason'] }): void {
    // One open lane proves that the peer can be reached.
    if (this.control.stream !== null || this.bulk.stream !== null) return;
    const { httpStatus } = fields;
    const failure = httpStatus === undefined ? { cause } : { cause, httpStatus };
    if (!this.#faultWatch.failed(failure, this.#env.clock.now(), lasts)) return;
    // A busy member waits for something else, such as a missing machine, which has its own warning.
    const level = fields.refusal === 'busy' ? 'info' : 'warn';
    this.#env.logger?.[level]('no connection to the peer', { peer: this.id, urls: this.#urls, cause, ...fields });
  }
}
