/**
 * The contract `Transport` on WebSockets. It has no HTTP server: the owner of one passes upgrade requests to
 * `handleUpgrade`. This file has the set of peers, the life cycle and snapshots; peer.ts has the lanes of a peer.
 */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { Lane, PeerAddress, PeerStatus, SendResult, Transport, TransportHandlers } from '@understudy/raft-node';
import type { Channel, Rejection } from './channel.js';
import type { PeerCounters } from './counters.js';
import { Environment, type WsTransportDeps } from './environment.js';
import { TransportError } from './errors.js';
import type { PeerFault } from './fault-watch.js';
import { FlushSchedule } from './flush-schedule.js';
import { HandshakeAcceptor } from './handshake-acceptor.js';
import type { HandshakeResponder } from './handshake-responder.js';
import { checkIdentity, type PeerHello } from './identity.js';
import { IncomingSnapshot } from './incoming-snapshot.js';
import type { OutgoingFrame } from './lane-stream.js';
import { invalid, resolveOptions, type WsTransportOptions } from './options.js';
import { OutgoingSnapshot } from './outgoing-snapshot.js';
import { Peer } from './peer.js';
import { CloseCode, MAX_FRAME_BYTES } from './protocol.js';
import { closeSocket } from './socket.js';
import { TokenBucket } from './token-bucket.js';

export interface LaneDetails {
  /** The peer's hello on this lane; null while the lane is down. */
  readonly hello: PeerHello | null;
  readonly waitingBytes: number;
  readonly rttMs: number | null;
}

/** The result of `WsTransport.peerDetails`. */
export interface PeerDetails extends PeerStatus {
  readonly control: LaneDetails;
  readonly bulk: LaneDetails;
  /** Why the peer is not connected. Set after `faultAfterMs`, or at once if waiting cannot help; otherwise null. */
  readonly fault: PeerFault | null;
  /** A copy of the peer's counters at the time of the call. */
  readonly counters: PeerCounters;
}

export interface SnapshotProgress {
  readonly peer: number;
  readonly direction: 'out' | 'in';
  /** Bytes of chunks sent or received so far. */
  readonly bytes: number;
  readonly elapsedMs: number;
}

/** The limit on admitted peers that are not in `setPeers`. They choose their own ids, so there could be any number. */
const MAX_GUESTS = 64;

type State = 'new' | 'running' | 'stopped';

/** Connects the members of a cluster by WebSockets. */
export class WsTransport implements Transport {
  readonly #env: Environment;
  readonly #peers = new Map<number, Peer>();
  /** The peers in #peers that are not in `setPeers`, with their last hello. */
  readonly #guests = new Map<number, PeerHello>();
  readonly #schedule = new FlushSchedule();
  readonly #acceptor: HandshakeAcceptor;
  readonly #bucket: TokenBucket;
  readonly #outgoing = new Set<OutgoingSnapshot>();
  readonly #incoming = new Set<IncomingSnapshot>();
  /** Accepted hellos of snapshot streams that wait for their confirm. They count as incoming snapshots. */
  readonly #snapshotAnswers = new Set<HandshakeResponder>();
  /** Peers given to `setPeers` before `start`. */
  #early: readonly PeerAddress[] = [];
  #handlers: TransportHandlers | null = null;
  #state: State = 'new';
  #stopping: Promise<void> | null = null;

  /** Throws `invalid-options`, naming the field. */
  constructor(deps: WsTransportDeps, options: WsTransportOptions) {
    checkIdentity(deps.identity);
    this.#env = new Environment(deps, resolveOptions(options ?? {}));
    this.#env.reportToPeer = (refusal) => {
      const peer = this.#peers.get(refusal.peer);
      peer?.refused(refusal);
      return peer !== undefined;
    };
    this.#env.duplicate = (hello) => this.#peers.get(hello.memberId)?.duplicate(hello) ?? 'none';
    this.#env.greeted = (hello) => {
      deps.onGreeted?.(hello);
      this.#failSnapshotsBefore(hello);
    };
    this.#bucket = new TokenBucket(this.#env.options.snapshotBytesPerSecond, this.#env.clock.now());
    this.#acceptor = new HandshakeAcceptor(this.#env, {
      claim: (hello, answer) => this.#claim(hello, answer),
      confirmed: (channel, answer) => this.#confirmed(channel, answer),
      failed: (hello, answer) => {
        this.#snapshotAnswers.delete(answer);
        if (hello !== null && hello.stream !== 'snapshot') {
          this.#peers.get(hello.memberId)?.link(hello.stream).answerFailed(answer);
        }
      },
    });
  }

  /**
   * Starts accepting connections and dialling peers. Throws `stopped` if the transport was started or stopped before.
   */
  start(handlers: TransportHandlers): void {
    if (this.#state !== 'new') throw new TransportError('stopped', `start of a transport that is ${this.#state}`);
    this.#state = 'running';
    this.#handlers = handlers;
    this.#env.maxQueueDelayMs = (peer, stream) => handlers.maxQueueDelayMs?.(peer, stream) ?? Number.POSITIVE_INFINITY;
    this.#acceptor.open();
    this.setPeers(this.#early);
  }

  /** Replaces the set of peers. A URL that cannot be parsed is logged and ignored; the others are used. */
  setPeers(peers: readonly PeerAddress[]): void {
    if (this.#state === 'new') this.#early = peers;
    const handlers = this.#handlers;
    if (handlers === null || this.#state !== 'running') return;
    const wanted = new Map(peers.map((peer) => [peer.id, peer.urls]));
    wanted.delete(this.#env.identity.memberId);
    for (const peer of [...this.#peers.values()]) {
      const guest = this.#guests.get(peer.id);
      if (!wanted.has(peer.id) && !(guest !== undefined && this.#isWelcome(guest))) this.#remove(peer);
    }
    for (const [id, urls] of wanted) {
      this.#guests.delete(id);
      const known = this.#peers.get(id);
      if (known !== undefined) {
        known.setUrls(urls);
      } else {
        this.#add(id, urls, handlers);
      }
    }
  }

  /**
   * Queues a frame for a peer. The frame is copied only on the next tick, and must not be modified until then. Throws
   * `frame-too-large` above `MAX_FRAME_BYTES`.
   */
  send(to: number, lane: Lane, frame: Uint8Array): SendResult {
    return this.#send(to, lane, frame);
  }

  /** The parts are not copied, and must never change. */
  sendParts(to: number, lane: Lane, parts: readonly Uint8Array[]): SendResult {
    // Whoever has replaced `send`, such as a subclass, sees every frame.
    if (this.send !== ownSend) return this.send(to, lane, Buffer.concat(parts));
    return this.#send(to, lane, { parts, length: parts.reduce((sum, part) => sum + part.length, 0) });
  }

  #send(to: number, lane: Lane, frame: OutgoingFrame): SendResult {
    const peer = this.#peers.get(to);
    if (peer === undefined) return 'unknown-peer';
    if (frame.length > MAX_FRAME_BYTES) {
      throw new TransportError('frame-too-large', `a frame of ${frame.length} bytes; the limit is ${MAX_FRAME_BYTES}`);
    }
    return lane === 'control' ? peer.control.send(frame) : peer.bulk.send(frame);
  }

  async sendSnapshot(
    to: number,
    header: Uint8Array,
    chunks: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    if (this.#state !== 'running') throw new TransportError('stopped', 'the transport does not run');
    const peer = this.#peers.get(to);
    if (peer === undefined) throw new TransportError('unknown-peer', `${to} is not a peer`);
    if (header.length > MAX_FRAME_BYTES) {
      throw new TransportError(
        'frame-too-large',
        `a header of ${header.length} bytes; the limit is ${MAX_FRAME_BYTES}`,
      );
    }
    const snapshot = new OutgoingSnapshot(this.#env, to, peer.counters, this.#bucket);
    this.#outgoing.add(snapshot);
    try {
      await snapshot.run(peer.dialUrls(), header, chunks, signal);
    } finally {
      this.#outgoing.delete(snapshot);
    }
  }

  /** Closes the lanes to a peer, which must then pass `admit` again. */
  disconnect(id: number): void {
    for (const lane of ['control', 'bulk'] as const)
      this.#peers.get(id)?.link(lane).stream?.close('closed-by-us', CloseCode.refused, 'it is no longer admitted');
  }

  /** Changes `snapshotBytesPerSecond`, also for running snapshots. 0 for no limit. */
  setSnapshotRate(bytesPerSecond: number): void {
    if (!Number.isSafeInteger(bytesPerSecond) || bytesPerSecond < 0) {
      throw invalid(`snapshotBytesPerSecond is ${bytesPerSecond}`);
    }
    this.#bucket.setRate(bytesPerSecond, this.#env.clock.now());
  }

  /** The running snapshots, in both directions. */
  snapshots(): readonly SnapshotProgress[] {
    const now = this.#env.clock.now();
    const progress = (direction: 'out' | 'in') => (snapshot: OutgoingSnapshot | IncomingSnapshot) => ({
      peer: snapshot.peer,
      direction,
      bytes: snapshot.bytes,
      elapsedMs: now - snapshot.startedAt,
    });
    return [...[...this.#outgoing].map(progress('out')), ...[...this.#incoming].map(progress('in'))];
  }

  /**
   * The status of a peer; null for an unknown id. `connected` means that both lanes are open; `rttMs` is that of the
   * control lane.
   */
  peerStatus(id: number): PeerStatus | null {
    return this.#peers.get(id)?.status() ?? null;
  }

  /** The state of the connections to a peer, for operators; null for an unknown id. */
  peerDetails(id: number): PeerDetails | null {
    const peer = this.#peers.get(id);
    if (peer === undefined) return null;
    const lane = (name: Lane): LaneDetails => {
      const stream = peer.link(name).stream;
      return {
        hello: stream?.hello ?? null,
        waitingBytes: stream?.waitingBytes ?? 0,
        rttMs: stream?.rttMs ?? null,
      };
    };
    const counters = { ...peer.counters, disconnects: { ...peer.counters.disconnects } };
    return { ...peer.status(), control: lane('control'), bulk: lane('bulk'), fault: peer.fault, counters };
  }

  /**
   * To be called by the peer port's server on 'upgrade'. False if the path is not this transport's: the caller must
   * answer. Before `start` and after `stop` the answer is 503.
   */
  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): boolean {
    return this.#acceptor.handleUpgrade(request, socket, head);
  }

  /** Closes everything; connections that do not close within `stopTimeoutMs` are cut. Queued frames are still sent. */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #stop(): Promise<void> {
    this.#state = 'stopped';
    const stopped = new TransportError('stopped', 'the transport was stopped');
    for (const snapshot of [...this.#outgoing, ...this.#incoming]) snapshot.fail(stopped);
    for (const peer of [...this.#peers.values()]) peer.close(CloseCode.stopping, 'stopping');
    this.#peers.clear();
    this.#acceptor.close();
    await this.#socketsClosed(this.#env.options.stopTimeoutMs);
    for (const ws of this.#env.sockets) ws.terminate();
  }

  #socketsClosed(timeoutMs: number): Promise<void> {
    const { sockets } = this.#env;
    if (sockets.size === 0) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, timeoutMs);
      for (const ws of sockets) {
        ws.once('close', () => {
          if (sockets.size > 0) return;
          clearTimeout(timer);
          resolve();
        });
      }
    });
  }

  #add(id: number, urls: readonly string[], handlers: TransportHandlers): Peer {
    const peer = new Peer(this.#env, id, urls, { schedule: this.#schedule, handlers });
    this.#peers.set(id, peer);
    peer.start();
    return peer;
  }

  #remove(peer: Peer): void {
    this.#peers.delete(peer.id);
    this.#guests.delete(peer.id);
    peer.close(CloseCode.notAPeer, 'not a peer any more');
    const removed = new TransportError('unknown-peer', `${peer.id} is not a peer any more`);
    for (const snapshot of [...this.#outgoing, ...this.#incoming])
      if (snapshot.peer === peer.id) snapshot.fail(removed);
  }

  /** A peer that has restarted will never answer on the streams of its former process. */
  #failSnapshotsBefore({ memberId, bootCount }: PeerHello): void {
    for (const snapshot of [...this.#outgoing, ...this.#incoming]) {
      if (snapshot.hello?.memberId === memberId && snapshot.hello.bootCount < bootCount)
        snapshot.fail(new TransportError('disconnected', 'the peer has restarted'));
    }
  }

  #claim(hello: PeerHello, answer: HandshakeResponder): Rejection | null {
    const peer = this.#peers.get(hello.memberId) ?? this.#welcome(hello);
    if (peer === null) return { reason: 'unknown-member', configIndex: 0 };
    if (this.#guests.has(peer.id)) this.#guests.set(peer.id, hello);
    if (hello.stream !== 'snapshot') {
      return peer.link(hello.stream).claim(answer) === 'accept' ? null : { reason: 'duplicate', configIndex: 0 };
    }
    if (this.#incoming.size + this.#snapshotAnswers.size >= this.#env.options.maxIncomingSnapshots) {
      return { reason: 'busy', configIndex: 0 };
    }
    this.#snapshotAnswers.add(answer);
    return null;
  }

  #welcome(hello: PeerHello): Peer | null {
    if (this.#handlers === null || !this.#isWelcome(hello)) return null;
    for (const id of this.#guests.keys()) {
      if (this.#guests.size < MAX_GUESTS) break;
      const idle = this.#peers.get(id);
      if (idle?.isIdle) this.#remove(idle);
    }
    if (this.#guests.size >= MAX_GUESTS) return null;
    this.#guests.set(hello.memberId, hello);
    return this.#add(hello.memberId, [], this.#handlers);
  }

  #isWelcome(hello: PeerHello): boolean {
    const verdict = this.#env.admit(hello);
    return verdict.ok && verdict.guest === true;
  }

  #confirmed(channel: Channel, answer: HandshakeResponder): void {
    this.#snapshotAnswers.delete(answer);
    const peer = this.#peers.get(channel.hello.memberId);
    const handlers = this.#handlers;
    if (peer === undefined || handlers === null) {
      closeSocket(channel.ws, CloseCode.notAPeer, 'not a peer any more');
    } else if (channel.hello.stream !== 'snapshot') {
      peer.link(channel.hello.stream).answerConfirmed(channel, answer);
    } else {
      const snapshot: IncomingSnapshot = new IncomingSnapshot(this.#env, channel, peer.counters, {
        receive: (from, header, chunks) => handlers.onSnapshot(from, header, chunks),
        over: () => this.#incoming.delete(snapshot),
      });
      this.#incoming.add(snapshot);
    }
  }
}

const ownSend = WsTransport.prototype.send;
