/** This process in its cluster: what all of its modes share. */

import type { Disk } from '@understudy/store';
import type { RestartOptions } from '../bootstrap/restart.js';
import type { SetAsideData } from '../identity/set-aside-data.js';
import type { SurveyLoop } from '../identity/survey-loop.js';
import type { Dial } from '../net/dial.js';
import type { PeerEndpoint } from '../peers/peer-endpoint.js';
import type { Advice } from '../runtime/advice.js';
import type { Logger } from '../runtime/logger.js';

export interface IdentityOptions extends RestartOptions {
  readonly dataDir: string;
  readonly advice: Advice;
  /**
   * Which recovered or restored cluster keeps a member from restarting.
   * `recorded`: one that was made from this cluster's data, and has a member at the address of a last known peer.
   * `trusted`: also one at a named address, or from other data. Only this cluster's machines pass the peer port's TLS.
   * `ignored`: none, since the host settles that in another way.
   */
  readonly successors: 'recorded' | 'trusted' | 'ignored';
  readonly peerUrls: readonly string[];
  /** The other machines that the configuration names, by peer URLs or client URLs. */
  readonly namedUrls: readonly string[];
  /** The configuration names them as a cluster to join, not as the initial members of a new one. */
  readonly mayJoin: boolean;
  /** An orchestrator assigns the addresses, and a name server lists them. */
  readonly hasDynamicAddresses: boolean;
  /**
   * Set if the host settles conflicts between clusters while they run. With `autoRecover`, it may give up data for
   * that.
   */
  readonly arbiter?: { readonly autoRecover: boolean } | undefined;
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: number;
}

export interface Dials {
  readonly peer: Dial;
  readonly client: Dial;
}

export interface LocalMachine {
  readonly options: IdentityOptions;
  readonly logger: Logger;
  readonly disk: Disk;
  readonly endpoint: Omit<PeerEndpoint, 'open'>;
  /** A function, since certificates may be reloaded. */
  readonly dials: () => Dials;
  readonly setAside: SetAsideData;
  readonly surveys: SurveyLoop;
  /** Detaches the present mode from all ports. */
  readonly release: () => void;
}
