/** Verifies each connection on which calls are to be forwarded, and each target of a redirect. */

import { type Dial, type Identity, identityIn, survey } from '@understudy/cluster/internal';
import type { ClusterReport, MemberView } from '@understudy/state-machine';
import type { Logger } from '../telemetry/logger.js';
import { decodeIdentity, findMismatch, membersAt } from './member-identity.js';

export interface TargetVerifierDeps {
  readonly logger: Logger;
  readonly cluster: () => ClusterReport | null;
  readonly peerDial: () => Dial;
}

export class TargetVerifier {
  readonly #deps: TargetVerifierDeps;
  /** The origins whose mismatch was logged, until a member is there again. */
  readonly #logged = new Set<string>();

  constructor(deps: TargetVerifierDeps) {
    this.#deps = deps;
  }

  /** See `ForwardOptions.verify`. */
  readonly verify = async (target: URL, identity: string | undefined): Promise<boolean> => {
    const shown = identity === undefined ? await this.#askPeerPort(target) : decodeIdentity(identity);
    const own = this.#deps.cluster();
    if (shown === null || own === null) return false;
    const { origin } = target;
    const mismatch = findMismatch(own, target, shown);
    if (mismatch === null) this.#logged.delete(origin);
    else if (!this.#logged.has(origin)) {
      this.#logged.add(origin);
      this.#deps.logger.warn(`no client is sent to ${origin}: ${mismatch}`);
    }
    return mismatch === null;
  };

  /** Earlier releases show no identity. Such a member must confirm on its peer port that it has the address now. */
  async #askPeerPort(target: URL): Promise<Identity | null> {
    const own = this.#deps.cluster();
    const ask = async (expected: MemberView, url: string): Promise<Identity> => {
      const [answer] = await survey([url], this.#deps.peerDial());
      if (answer?.kind !== 'member') throw new Error(`no member answers at ${url}`);
      const memberId = answer.machine?.memberId ?? expected.id;
      const self = membersAt(answer.report, target).find(({ id }) => id === memberId);
      if (self === undefined) throw new Error(`the member at ${url} does not have ${target.origin}`);
      return { ...identityIn(answer.report), id: memberId, directoryId: self.directoryId };
    };
    const listed = own === null ? [] : membersAt(own, target);
    return Promise.any(listed.flatMap((member) => member.peerUrls.map((url) => ask(member, url)))).catch(() => null);
  }
}
