/**
 * Detects that this member is connected to a quorum again: after a start, an outage of all members, or a partition. If
 * there is no leader then, an election need not wait for the election timeout. This class only counts connections and
 * decides nothing.
 */
import type { ConfState } from '@understudy/raft-core';

export class QuorumConnectivity {
  readonly #connected = new Set<number>();
  /** A connection was made since the last report of a quorum, or since the quorum was lost. */
  #news = false;

  constructor(private readonly self: number) {}

  connected(peer: number): void {
    this.#connected.add(peer);
    this.#news = true;
  }

  disconnected(peer: number): void {
    this.#connected.delete(peer);
  }

  isConnected(peer: number): boolean {
    return this.#connected.has(peer);
  }

  /** True once for each time that a connection was made and a quorum of `confState` is connected. */
  take(confState: ConfState): boolean {
    if (!this.#news || !hasQuorum(confState, (id) => id === this.self || this.#connected.has(id))) return false;
    this.#news = false;
    return true;
  }
}

/** A joint configuration needs a majority of both sets of voters. */
export function hasQuorum({ voters, votersOutgoing }: ConfState, counts: (id: number) => boolean): boolean {
  const hasMajority = (ids: readonly number[]): boolean => 2 * ids.filter(counts).length > ids.length;
  return hasMajority(voters) && (votersOutgoing.length === 0 || hasMajority(votersOutgoing));
}
