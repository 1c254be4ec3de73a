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
  return { setAside: [], obstacle: '', hasHealthyPeer: false };
}
