/** How a platform takes part in a server: Kubernetes for a pod, and generations for `@understudy/embedded`. */
import type { Check, ClusterChange, ModeEnd } from '@understudy/cluster/internal/machine';
import type { Config } from '../config/config.js';
import type { Environment } from '../environment.js';
import type { PodProblem } from '../kubernetes/pod-check.js';
import type { StatefulSet } from '../kubernetes/stateful-set.js';
import type { AttachmentFindings } from '../member/findings.js';
import type { PeerPort } from '../peers/peer-port.js';
import type { Logger } from '../telemetry/logger.js';
import type { PeerMode } from './peer-mode.js';
import type { StandbyMode } from './standby-mode.js';

export type ClusterMode = PeerMode | StandbyMode;

/** What an attachment sees of the server. */
export interface AttachmentHost {
  readonly logger: Logger;
  readonly environment: Environment;
  readonly peerPort: Pick<PeerPort, 'dial' | 'onMembersRequest'>;
  /** Null while the machine has no cluster, or changes its mode. */
  readonly mode: () => ClusterMode | null;
}

/** It is created before the first mode opens. The server asks it, and it writes to no part of the server. */
export interface Attachment {
  /** Runs in the server's survey loop. */
  readonly check: Check;
  /** The replicas that bootstrap the cluster, and that the number of voters follows. */
  readonly replicas?: StatefulSet;
  /** Detects the condition `cluster-unconfirmed`. */
  whyUnconfirmed(): string | null;
  /** Detects the condition `withheld`. It is asked for every call. */
  isWithheld?(): boolean;
  /** Why the cluster does not work, if that is known. `whyNotReady()` prefers it to any symptom. */
  rootCause?(): string | null;
  /** What the status lists for this member. */
  problem?(): PodProblem | null;
  /** Resolves with the configuration for a member that is about to open. */
  configureMember?(config: Config, start: { readonly isBootstrap: boolean }): Promise<Config>;
  /** Called before a member can publish its present address. */
  modeBegins?(mode: ClusterMode): void;
  /** Resolves with the change for which it has closed the mode, once that is durable; otherwise with null. */
  modeEnded?(end: ModeEnd, memberId: number): Promise<ClusterChange | null>;
  /** Why the last voter should keep trying to leave; null if no other machine is on its way. Never rejects. */
  whyAwaitSuccessor?(): Promise<string | null>;
  /** Delays the shutdown of a machine that keeps its membership. Never rejects. */
  beforeStop?(whyNoVoterMayStop: () => Promise<string | null>): Promise<void>;
  stop(): void | Promise<void>;
}

export function findingsOf(attachments: readonly Attachment[]): AttachmentFindings {
  const withholds = (each: Attachment): boolean => each.isWithheld?.() === true;
  return {
    isWithheld: () => attachments.some(withholds),
    problem: () => attachments.flatMap((each) => each.problem?.() ?? [])[0] ?? null,
  };
}

export async function changeAfter(
  attachments: readonly Attachment[],
  end: ModeEnd,
  memberId: number,
): Promise<ClusterChange | null> {
  for (const each of attachments) {
    const change = await each.modeEnded?.(end, memberId);
    if (change) return change;
  }
  return null;
}
