/**
 * The outgoing messages of a turn: one frame for each peer and lane, or a few if it would be large. Heartbeats, votes,
 * reads and calls are sent on the control lane; appends, their answers and proposals on the bulk lane. An empty append
 * is left out if a later append to the same peer follows in the same frame, since it only had an older commit index.
 *
 * So a single empty append may wait for the next one, for as long as the sink allows. A client that writes one key
 * after the other then costs each follower one frame for each write instead of two, and the leader two fewer answers.
 * If writes are further apart, waiting only costs a timer and delays watchers, so it is then tried rarely.
 */
import { type Message, MessageType, NO_MESSAGES } from '@understudy/raft-core';
import type { Lane, SendResult, Transport } from '../contracts/transport.js';
import { joinParts, LONG_BYTES } from './bytes.js';
import { writeFrame } from './frame.js';
import { messageBound } from './message-codec.js';

/** A frame ends with the message that brings it here, so that one frame never holds up the lane for long. */
const FRAME_TARGET_BYTES = 1024 * 1024;
/** After so many empty appends in a row were sent alone, only one in so many waits. */
const LONE_APPENDS = 16;
const NO_ITEMS: readonly Uint8Array[] = [];

export interface OutboxSink {
  send(to: number, lane: Lane, parts: readonly Uint8Array[]): SendResult;
  /** These messages of one frame were not queued on a stream. */
  onNotSent(to: number, messages: readonly Message[], result: SendResult): void;
  /** Whether a lone empty append may wait. If so, `sendHeld` is to be called soon. */
  mayHold(to: number): boolean;
}

class PeerOutbox {
  control: Message[] = [];
  // Encoded calls, answers and refusals: control lane.
  items: Uint8Array[] = [];
  bulk: Message[] = [];
  queued = false;
  /** Since the last `sendHeld`, its `bulk` has waited. */
  held = false;
  /** Empty appends that were sent alone since one last gained by waiting. */
  loneAppends = 0;

  constructor(readonly id: number) {}
}

export class Outbox {
  readonly #peers = new Map<number, PeerOutbox>();
  // Those with something to send, in the order in which they got it.
  #queued: PeerOutbox[] = [];
  #held: PeerOutbox[] = [];

  constructor(
    private readonly self: number,
    private readonly sink: OutboxSink,
  ) {}

  get isEmpty(): boolean {
    return this.#queued.length === 0;
  }

  add(message: Message): void {
    const peer = this.#peer(message.to);
    if (!isBulk(message.type)) {
      peer.control.push(message);
      return;
    }
    const { bulk } = peer;
    const last = bulk.length - 1;
    if (last >= 0 && supersedes(message, bulk[last] as Message)) {
      bulk[last] = message;
      peer.loneAppends = 0;
    } else {
      bulk.push(message);
    }
  }

  addItem(to: number, item: Uint8Array): void {
    this.#peer(to).items.push(item);
  }

  flush(): void {
    const queued = this.#queued;
    if (queued.length === 0) return;
    this.#queued = [];
    for (let i = 0; i < queued.length; i++) {
      const peer = queued[i] as PeerOutbox;
      const { control, items, bulk } = peer;
      peer.queued = false;
      if (control.length > 0 || items.length > 0) {
        peer.control = [];
        peer.items = [];
        this.#sendControl(peer.id, control, items);
      }
      if (bulk.length > 0 && !this.#holds(peer)) this.#sendBulk(peer);
    }
  }

  /** Sends what has waited and had no company. */
  sendHeld(): void {
    const held = this.#held;
    this.#held = [];
    for (let i = 0; i < held.length; i++) {
      const peer = held[i] as PeerOutbox;
      peer.held = false;
      if (peer.bulk.length > 0) this.#sendBulk(peer);
    }
  }

  /** Peers that are gone keep nothing here. */
  retain(ids: ReadonlySet<number>): void {
    for (const id of this.#peers.keys()) if (!ids.has(id)) this.#peers.delete(id);
  }

  #holds(peer: PeerOutbox): boolean {
    const { bulk, loneAppends } = peer;
    const isWorthTrying = loneAppends < LONE_APPENDS || loneAppends % LONE_APPENDS === 0;
    if (!isLoneEmptyAppend(bulk) || !isWorthTrying || !this.sink.mayHold(peer.id)) return false;
    if (!peer.held) this.#held.push(peer);
    peer.held = true;
    return true;
  }

  #sendControl(to: number, control: readonly Message[], items: readonly Uint8Array[]): void {
    let lo = 0;
    let size = 0;
    for (let hi = 0; hi < items.length; hi++) {
      size += (items[hi] as Uint8Array).length;
      if (size < FRAME_TARGET_BYTES) continue;
      this.#send(to, 'control', NO_MESSAGES, 0, 0, items.slice(lo, hi + 1));
      lo = hi + 1;
      size = 0;
    }
    if (control.length > 0 || lo < items.length) {
      this.#send(to, 'control', control, 0, control.length, lo === 0 ? items : items.slice(lo));
    }
  }

  #sendBulk(peer: PeerOutbox): void {
    const { id: to, bulk } = peer;
    peer.bulk = [];
    if (isLoneEmptyAppend(bulk)) peer.loneAppends += 1;
    let lo = 0;
    let size = 0;
    for (let hi = 0; hi < bulk.length; hi++) {
      size += messageBound(bulk[hi] as Message);
      if (size < FRAME_TARGET_BYTES && hi + 1 < bulk.length) continue;
      this.#send(to, 'bulk', bulk, lo, hi + 1, NO_ITEMS);
      lo = hi + 1;
      size = 0;
    }
  }

  #send(
    to: number,
    lane: Lane,
    messages: readonly Message[],
    lo: number,
    hi: number,
    items: readonly Uint8Array[],
  ): void {
    const result = this.sink.send(to, lane, writeFrame(messages, lo, hi, items, this.self));
    if (result !== 'sent') this.sink.onNotSent(to, messages.slice(lo, hi), result);
  }

  #peer(id: number): PeerOutbox {
    let peer = this.#peers.get(id);
    if (peer === undefined) {
      peer = new PeerOutbox(id);
      this.#peers.set(id, peer);
    }
    if (!peer.queued) {
      peer.queued = true;
      this.#queued.push(peer);
    }
    return peer;
  }
}

/** A long frame goes to `sendParts`, which does not copy it. Short ones are cheaper to send in a batch. */
export function sendFrame(
  sender: Pick<Transport, 'send' | 'sendParts'>,
  to: number,
  lane: Lane,
  parts: readonly Uint8Array[],
): SendResult {
  const isLong = parts.length > 1 || (parts[0] as Uint8Array).length >= LONG_BYTES;
  if (isLong && sender.sendParts !== undefined) return sender.sendParts(to, lane, parts);
  return sender.send(to, lane, joinParts(parts));
}

function isBulk(type: MessageType): boolean {
  return type === MessageType.App || type === MessageType.AppResp || type === MessageType.Prop;
}

function isLoneEmptyAppend(bulk: readonly Message[]): boolean {
  const first = bulk[0];
  return bulk.length === 1 && first?.type === MessageType.App && first.entries.length === 0;
}

/** Whether `earlier` may be left out, as if the network had lost it: `later` has all that it has. */
function supersedes(later: Message, earlier: Message): boolean {
  return (
    earlier.type === MessageType.App &&
    later.type === MessageType.App &&
    earlier.entries.length === 0 &&
    earlier.term === later.term &&
    earlier.session === later.session &&
    earlier.index <= later.index &&
    earlier.commit <= later.commit
  );
}
