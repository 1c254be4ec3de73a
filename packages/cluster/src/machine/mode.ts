/**
 * A mode of a process: a member, which keeps the log, or a standby, which forwards to the cluster. The process changes
 * between them without a restart; its ports stay bound.
 */

import type { MemberPlan } from '../bootstrap/decision.js';
import type { ClusterReport } from '../records/member-view.js';

/** Why a member's data has no place in its cluster any more. `cluster` is what it knew last; null if it knew nothing. */
export type Exclusion =
  /** Another member has confirmed the removal. */
  | {
      readonly kind: 'removed';
      readonly cluster: ClusterReport | null;
      /**
       * Its log has entries, and its own state does not show that it lacks a vote. It may then be an old copy that formed a
       * quorum with others of its kind, and has writes that the cluster lacks.
       */
      readonly mayHaveOwnWrites?: boolean;
    }
  /** The member was not removed, but this directory is not the one that the cluster uses. */
  | { readonly kind: 'set-aside'; readonly cluster: ClusterReport | null; readonly reason: string };

/** Why a mode has ended. */
export type ModeEnd =
  | { readonly kind: 'stopped' }
  /** The outcome of a write or an apply is unknown: the next start continues from what is on disk. */
  | { readonly kind: 'failed'; readonly error: unknown }
  | Exclusion
  /** The member's data directory is an older copy of itself. It must be opened again as such. */
  | { readonly kind: 'rolled-back'; readonly forgotten: string }
  /** The member's state on disk was marked as damaged, or replaced. The member must be opened again. */
  | { readonly kind: 'damaged' }
  /** A machine that waited to bootstrap has learned that the cluster exists, and the standby file says so. */
  | { readonly kind: 'exists' }
  /** The mode was closed so that the machine can change its cluster. */
  | { readonly kind: 'closed' }
  /** A standby, or a machine that waited to bootstrap, is to start as a member. */
  | { readonly kind: 'activated'; readonly plan: MemberPlan };

/** Stand by for another cluster; or open the data directory again, with a `plan` as a new, empty cluster. */
export type ClusterChange =
  | { readonly kind: 'yield'; readonly cluster: ClusterReport; readonly reason: string }
  | { readonly kind: 'reopen'; readonly plan: MemberPlan | null };

export interface Mode {
  /** `peer` is a member. */
  readonly kind: 'peer' | 'standby';
  /** 0 on a standby. */
  readonly memberId: number;
  /** Resolves when there is a leader that knows this machine as it is now. Never rejects. */
  readonly joined: Promise<void>;
  /** Resolves when everything but the ports is closed; never rejects. */
  readonly ended: Promise<ModeEnd>;
  /** Finishes the open requests and then ends the mode; wait for `ended`. */
  stop(): void;
}
