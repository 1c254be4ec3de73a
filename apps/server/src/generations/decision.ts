/** The input and the outcomes of `decide`. */

import { bareReport } from '@understudy/cluster/internal/peers';
import type { ClusterReport } from '@understudy/cluster/internal/tables';
import type { GenerationOptions } from './options.js';
import type { GenerationReport, ReplacedCluster, Sighting } from './report.js';

/** The time to live that is assumed for leases that nobody has reported. */
export const DEFAULT_LEASE_MS = 10_000;
/** Time for an election among machines that have just met, and for renewals that were under way. */
export const SETTLE_MS = 2000;

export interface Policy extends Pick<GenerationOptions, 'isAutomatic' | 'goneAfterMs'> {
  readonly expectedCopies: number | undefined;
}

/** What a member or standby knows when a survey has ended. */
export interface Situation extends Policy {
  readonly own: GenerationReport;
  /** The machines of this deployment that have answered, beginning with `own`. */
  readonly all: readonly GenerationReport[];
  readonly sightings: readonly Sighting[];
  readonly hasLeader: boolean;
  /** Its data directory last served at another address. */
  readonly hasMoved: boolean;
  /** The previous decision had `needsRequest`. */
  readonly needsRequest: boolean;
  /** For how much longer one of its clients may rely on a lease. */
  readonly leasesLeftMs: number;
  /** For how long every decision has had `isLost`. */
  readonly lostForMs: number;
  /** For how long its cluster has had a leader that this machine does not follow. */
  readonly strandedForMs: number;
}

export type Decision = Serve | Stalled | Withhold | Yield | Renewal;

export interface Serve {
  readonly kind: 'serve';
  /** Names a second cluster, which has to yield. */
  readonly warning?: string;
}

/** The cluster has no leader. Keep the vote, and survey again. */
export interface Stalled {
  readonly kind: 'stalled';
  readonly reason: string;
  /** Too few copies have answered for a new generation. */
  readonly isMinority?: boolean;
  /** It can never have a leader again. */
  readonly isLost?: boolean;
  readonly nominee?: string;
  /** It would yield if an app asked for that. */
  readonly needsRequest?: boolean;
}

/** Refuse writes and lease renewals, and survey again. */
export interface Withhold {
  readonly kind: 'withhold';
  readonly reason: string;
  /** It would yield if an app asked for that. */
  readonly needsRequest?: boolean;
}

/** Set the data aside, and stand by for another cluster. */
export interface Yield {
  readonly kind: 'yield';
  readonly cluster: ClusterReport;
  /** The member at which that cluster was found. */
  readonly peerUrl: string;
  /** Announced from then on, so that the rest of the former cluster follows. */
  readonly replaced: readonly ReplacedCluster[];
  readonly reason: string;
}

/** Start the next generation, as its only voter. */
export interface Renewal {
  readonly kind: 'renew';
  readonly replaced: readonly ReplacedCluster[];
  /** If false, the generation starts empty. */
  readonly keepsData: boolean;
}

export function yieldTo({ clusterId, peerUrl }: GenerationReport, replaced: readonly ReplacedCluster[] = []): Yield {
  const reason = `cluster ${clusterId} at ${peerUrl} takes the place of the one that this copy was in`;
  return { kind: 'yield', cluster: bareReport(clusterId ?? ''), peerUrl, replaced, reason };
}
