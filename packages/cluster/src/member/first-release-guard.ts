/**
 * Keeps members of 0.1.0 off the transport. A member may reveal that release only after its handshake, when it publishes
 * its record. Its streams are closed then.
 */

import type { PeerHello } from '@understudy/transport-ws';
import { isUpgraded, memberRunsFirstRelease, RUNS_FIRST_RELEASE } from '../peers/first-release.js';
import { formatId } from '../records/member-id.js';
import type { Logger } from '../runtime/logger.js';
import type { MemberState } from '../tables/member-state.js';

export interface FirstReleaseGuardDeps {
  readonly state: Pick<MemberState, 'members' | 'on'>;
  readonly logger: Pick<Logger, 'warn'>;
  readonly disconnect: (id: number) => void;
  /** No member has joined with this release yet, so this one must stop. Later, the upgraded side goes on serving. */
  readonly onUpgradeRefused: () => void;
}

export class FirstReleaseGuard {
  /** The members whose last handshake was that of 0.1.0. */
  readonly refused = new Set<number>();
  readonly #deps: FirstReleaseGuardDeps;
  /** The last handshake of each member that was let through. */
  readonly #hellos = new Map<number, PeerHello>();

  constructor(deps: FirstReleaseGuardDeps) {
    this.#deps = deps;
    deps.state.on('members', () => {
      for (const hello of [...this.#hellos.values()]) if (!this.admits(hello)) deps.disconnect(hello.memberId);
    });
  }

  admits(hello: PeerHello): boolean {
    const { memberId: id } = hello;
    if (!memberRunsFirstRelease(hello, this.#deps.state.members.get(id))) {
      this.refused.delete(id);
      this.#hellos.set(id, hello);
      return true;
    }
    this.#hellos.delete(id);
    if (!this.refused.has(id)) this.#refuse(id);
    return false;
  }

  #refuse(id: number): void {
    const { state, logger, onUpgradeRefused } = this.#deps;
    this.refused.add(id);
    if (!state.members.list().some(({ protocol }) => isUpgraded(protocol?.max))) onUpgradeRefused();
    else logger.warn({ code: 'old-release', member: formatId(id) }, `a member is refused: ${RUNS_FIRST_RELEASE}`);
  }
}
