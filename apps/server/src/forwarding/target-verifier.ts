/** Verifies each connection on which calls are to be forwarded, and each target of a redirect. */

import type { Dial } from '@understudy/cluster/internal/peers';
import type { ClusterReport } from '@understudy/cluster/internal/tables';
import type { Logger } from '../telemetry/logger.js';
import { decodeIdentity, findMismatch } from './member-identity.js';
import { askPeerPort } from './peer-port-identity.js';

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
    const shown =
      identity === undefined
        ? await askPeerPort(target, this.#deps.cluster(), this.#deps.peerDial())
        : decodeIdentity(identity);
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
}
