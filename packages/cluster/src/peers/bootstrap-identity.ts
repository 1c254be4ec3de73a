/**
 * The bootstrap that a running member belongs to, and its answer to members of another one: see
 * `initial-directories.ts`. It is kept apart from the replicated state, which may be behind at a start, and which
 * forgets removed members.
 */

import type { PeerHello } from '@understudy/transport-ws';
import {
  areDifferentBootstraps,
  asInitialDirectories,
  hasOtherDirectory,
  type InitialDirectories,
  mergeInitialDirectories,
} from '../identity/initial-directories.js';
import { formatId } from '../records/member-id.js';

export interface BootstrapIdentityDeps {
  readonly own: { readonly memberId: number; readonly directoryId: string };
  /** Whether this member's cluster has removed that one. */
  readonly hasLeft: (memberId: number) => boolean;
  /** The caller's cluster knows this member with another directory: this one belongs to the later bootstrap. */
  readonly onWiped: () => void;
  /** Called once for each member from another bootstrap. */
  readonly onOtherBootstrap: (memberId: number) => void;
}

type Hello = Pick<PeerHello, 'memberId' | 'directoryId' | 'founding'>;

/** Callers choose their ids. */
const MAX_REPORTED = 64;

export class BootstrapIdentity {
  readonly #deps: BootstrapIdentityDeps;
  readonly #reported = new Set<number>();
  #directories: InitialDirectories;

  constructor(deps: BootstrapIdentityDeps, directories: InitialDirectories) {
    this.#deps = deps;
    this.#directories = directories;
  }

  /** The initial directories, under the name that reports have for them. */
  get founders(): InitialDirectories {
    return this.#directories;
  }

  /** The identity as it is sent in the handshake. */
  get text(): string {
    return JSON.stringify(this.#directories);
  }

  learn(directories: InitialDirectories): void {
    this.#directories = mergeInitialDirectories(this.#directories, directories);
  }

  /** Learns from an admitted peer. It may know initial members that were removed before this member was added. */
  greeted(hello: Hello): void {
    this.learn(initialDirectoriesOf(hello));
  }

  /** The reason to refuse the caller; null if there is none. */
  objection(hello: Hello): 'wiped' | 'wrong-cluster' | null {
    const { own, hasLeft, onWiped } = this.#deps;
    const theirs = initialDirectoriesOf(hello);
    const isCallerWiped = hasOtherDirectory(this.#directories, formatId(hello.memberId), hello.directoryId);
    const isSelfWiped = hasOtherDirectory(theirs, formatId(own.memberId), own.directoryId);
    if (!isSelfWiped && !areDifferentBootstraps(this.#directories, theirs)) {
      return isCallerWiped && !hasLeft(hello.memberId) ? 'wiped' : null;
    }
    this.#report(hello.memberId);
    if (isCallerWiped && !isSelfWiped) return 'wiped';
    // If each knows the other with another directory, neither can tell which bootstrap was the first.
    if (isSelfWiped && !isCallerWiped && !hasLeft(hello.memberId)) onWiped();
    return 'wrong-cluster';
  }

  /** Whether the caller's cluster had this member as its only initial one, with another directory. */
  hasGrownFromThisMember(hello: Hello): boolean {
    const { memberId, directoryId } = this.#deps.own;
    const theirs = initialDirectoriesOf(hello);
    return Object.keys(theirs).length === 1 && hasOtherDirectory(theirs, formatId(memberId), directoryId);
  }

  #report(memberId: number): void {
    if (this.#reported.has(memberId) || this.#reported.size >= MAX_REPORTED) return;
    this.#reported.add(memberId);
    this.#deps.onOtherBootstrap(memberId);
  }
}

function initialDirectoriesOf({ founding = '{}' }: Hello): InitialDirectories {
  try {
    return asInitialDirectories(JSON.parse(founding));
  } catch {
    return {};
  }
}
