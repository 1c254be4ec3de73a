/**
 * The peers that the transport connects to: the members, and for a while those that were removed. So a removed member
 * still receives its own removal through its log, and can answer the clients that wait for it. New streams are not
 * granted by this: `admit` refuses removed members.
 */
import type { PeerAddress } from '@understudy/raft-node';

export class PeerAddresses {
  readonly #onChange: (peers: readonly PeerAddress[]) => void;
  readonly #lingerMs: number;
  #members: readonly PeerAddress[] = [];
  readonly #leaving = new Map<number, PeerAddress>();

  constructor(onChange: (peers: readonly PeerAddress[]) => void, lingerMs: number) {
    this.#onChange = onChange;
    this.#lingerMs = lingerMs;
  }

  set(members: readonly PeerAddress[]): void {
    const ids = new Set(members.map(({ id }) => id));
    for (const peer of this.#members) if (!ids.has(peer.id)) this.#linger(peer);
    this.#members = members;
    this.#publish();
  }

  #linger(peer: PeerAddress): void {
    this.#leaving.set(peer.id, peer);
    const timer = setTimeout(() => {
      this.#leaving.delete(peer.id);
      this.#publish();
    }, this.#lingerMs);
    timer.unref();
  }

  #publish(): void {
    this.#onChange([...this.#members, ...this.#leaving.values()]);
  }
}
