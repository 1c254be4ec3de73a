/** What the checks around a member have found. Each part has one writer; the member gets them all when it is created. */

import type { IdentityStatus } from '@understudy/cluster/internal/machine';
import type { CertificateExpiry } from '@understudy/protocol';
import type { PodProblem } from '../kubernetes/pod-check.js';

/** What the repair of the state has last found out. */
export interface RepairStatus {
  /** The names of the damaged states that are kept. */
  setAside: readonly string[];
  /** What the repair waits for; empty if it makes progress, or if there is nothing to repair. */
  obstacle: string;
  hasHealthyPeer: boolean;
  /** The CPU time of the last hash of this member's keys. */
  hashMs: number | undefined;
  /** The number of comparisons with other members, by their result. */
  readonly comparisons: Record<'equal' | 'different' | 'inconclusive', number>;
  /** The members that are known to differ from another, each with a text that says whether there is a majority. */
  readonly differing: Map<number, string>;
  /** Set if the last comparison has outvoted the state in use. */
  outvotedBy: Majority | null;
}

interface Majority {
  /** The comparison covered the entries up to this index. */
  readonly index: number;
  readonly voters: readonly number[];
  /** Those of `voters` that agree with each other. */
  readonly majority: readonly number[];
}

/** See `Attachment`. */
export interface AttachmentFindings {
  readonly problem: () => PodProblem | null;
  readonly isWithheld: () => boolean;
}

export interface Findings extends AttachmentFindings {
  readonly identity: Readonly<IdentityStatus>;
  readonly repair: Readonly<RepairStatus>;
  readonly certificates: () => readonly CertificateExpiry[];
}

export function idleRepair(): RepairStatus {
  const comparisons = { equal: 0, different: 0, inconclusive: 0 };
  const compared = { hashMs: undefined, comparisons, differing: new Map(), outvotedBy: null };
  return { setAside: [], obstacle: '', hasHealthyPeer: false, ...compared };
}
