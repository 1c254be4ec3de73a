/**
 * Keeps members of 0.1.0 off the transport, and decides whether this member goes on without them. A member may reveal
 * that release only after its handshake, when it publishes its record. Its streams are closed then.
 */

import type { PeerHello, Refusal, WsTransport } from '@understudy/transport-ws';
import {
  isUpgraded,
  memberRunsFirstRelease,
  RUNS_FIRST_RELEASE,
  refusalShowsFirstRelease,
} from '../peers/first-release.js';
import { formatId } from '../records/member-id.js';
import type { Logger } from '../runtime/logger.js';
import type { MemberState } from '../tables/member-state.js';

export interface FirstReleaseGuardDeps {
  readonly state: Pick<MemberState, 'members' | 'confState' | 'on'>;
  readonly logger: Pick<Logger, 'warn'>;
  readonly transport: () => Pick<WsTransport, 'peerDetails' | 'disconnect'>;
  readonly stopMember: () => void;
}

export class FirstReleaseGuard {
  /** The members whose last handshake was that of 0.1.0. */
  readonly refused = new Set<number>();
  readonly #deps: FirstReleaseGuardDeps;

  constructor(deps: FirstReleaseGuardDeps) {
    this.#deps = deps;
    deps.state.on('members', () => this.#checkStreams());
  }

  admits(hello: PeerHello): boolean {
    const isFirst = memberRunsFirstRelease(hello, this.#deps.state.members.get(hello.memberId));
    if (isFirst) this.#refuse(hello.memberId);
    else this.refused.delete(hello.memberId);
    return !isFirst;
  }

  /** To be called when either side has refused a handshake. */
  noteRefusal(refusal: Refusal): void {
    const isMember = this.#deps.state.members.get(refusal.peer) !== undefined;
    if (isMember && refusalShowsFirstRelease(refusal)) this.#refuse(refusal.peer);
  }

  #checkStreams(): void {
    const transport = this.#deps.transport();
    for (const { id } of this.#deps.state.members.list()) {
      const peer = transport.peerDetails(id);
      const hello = peer?.control.hello ?? peer?.bulk.hello;
      if (hello && !this.admits(hello)) transport.disconnect(id);
    }
  }

  #refuse(id: number): void {
    const { logger, stopMember } = this.#deps;
    if (this.refused.has(id)) return;
    this.refused.add(id);
    if (!this.#mayGoOn) stopMember();
    else logger.warn({ code: 'old-release', member: formatId(id) }, `a member is refused: ${RUNS_FIRST_RELEASE}`);
  }

  /** The cluster has run this release already, and can have a quorum without the refused members. */
  get #mayGoOn(): boolean {
    const { members, confState } = this.#deps.state;
    const others = confState.voters.filter((id) => !this.refused.has(id));
    const hasQuorum = 2 * others.length > confState.voters.length;
    return hasQuorum && members.list().some(({ protocol }) => isUpgraded(protocol?.max));
  }
}
