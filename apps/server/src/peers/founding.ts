/**
 * The founding that a running member belongs to, and its answer to members of another one: see `founders.ts`. It is
 * kept apart from the replicated state, which may be behind at a start, and which forgets removed members.
 */
import { formatId } from '@understudy/state-machine';
import type { PeerHello } from '@understudy/transport-ws';
import { areDifferentFoundings, asFounders, type Founders, hasOtherDirectory, mergeFounders } from './founders.js';

export interface FoundingDeps {
  readonly own: { readonly memberId: number; readonly directoryId: string };
  /** Whether this member's cluster has removed that one. */
  readonly hasLeft: (memberId: number) => boolean;
  /** The caller's founding knows this member with another directory: this one holds the later store. */
  readonly onWiped: () => void;
  /** Called once for each member of another founding. */
  readonly onOtherFounding: (memberId: number) => void;
}

type Hello = Pick<PeerHello, 'memberId' | 'directoryId' | 'founding'>;

/** Callers choose their ids. */
const MAX_REPORTED = 64;

export class Founding {
  readonly #deps: FoundingDeps;
  readonly #reported = new Set<number>();
  #founders: Founders;

  constructor(deps: FoundingDeps, founders: Founders) {
    this.#deps = deps;
    this.#founders = founders;
  }

  get founders(): Founders {
    return this.#founders;
  }

  /** For the handshake. */
  get text(): string {
    return JSON.stringify(this.#founders);
  }

  learn(founders: Founders): void {
    this.#founders = mergeFounders(this.#founders, founders);
  }

  /** For an admitted peer. It may know founders that were removed before this member was added. */
  greeted(hello: Hello): void {
    this.learn(foundersOf(hello));
  }

  /** The reason to refuse the caller; null if there is none. */
  objection(hello: Hello): 'wiped' | 'wrong-cluster' | null {
    const { own, hasLeft, onWiped } = this.#deps;
    const theirs = foundersOf(hello);
    const isCallerWiped = hasOtherDirectory(this.#founders, formatId(hello.memberId), hello.directoryId);
    const isSelfWiped = hasOtherDirectory(theirs, formatId(own.memberId), own.directoryId);
    if (!isSelfWiped && !areDifferentFoundings(this.#founders, theirs)) {
      return isCallerWiped && !hasLeft(hello.memberId) ? 'wiped' : null;
    }
    this.#report(hello.memberId);
    if (isCallerWiped && !isSelfWiped) return 'wiped';
    // If each knows the other with another directory, neither can tell which founding was the first.
    if (isSelfWiped && !isCallerWiped && !hasLeft(hello.memberId)) onWiped();
    return 'wrong-cluster';
  }

  #report(memberId: number): void {
    if (this.#reported.has(memberId) || this.#reported.size >= MAX_REPORTED) return;
    this.#reported.add(memberId);
    this.#deps.onOtherFounding(memberId);
  }
}

/** Earlier releases send none. */
function foundersOf({ founding = '{}' }: Hello): Founders {
  try {
    return asFounders(JSON.parse(founding));
  } catch {
    return {};
  }
}
