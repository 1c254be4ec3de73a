/** The inputs and the outcomes of the bootstrap decision. */

import type { StandbyInfo } from '../directory/standby-info.js';
import type { InitialDirectories } from '../identity/initial-directories.js';
import type { Answer } from '../peers/discovery.js';
import type { KnownAtStart } from '../peers/known-peers.js';
import type { MemberRecord } from '../records/member-record.js';
import type { ClusterReport } from '../records/member-view.js';
import type { Advice } from '../runtime/advice.js';

/** What the data directory holds. */
export type DiskState = { readonly hasLog: true } | DiskWithoutLog;

export interface DiskWithoutLog {
  readonly hasLog: false;
  /** The standby file. A machine that waits to bootstrap has one too, for its registration. */
  readonly standby: StandbyInfo | null;
  /** The directory has never belonged to a cluster: it remembers none, and has no data of a removed member. */
  readonly isUnused: boolean;
}

/** The result of one probe. */
export interface ProbeResult {
  /** One answer for each machine that was asked, including those that were unreachable. */
  readonly machines: readonly Answer[];
  /** The answers of further machines to which the probe was referred. */
  readonly referred?: readonly Answer[];
  /** The reports of the members among both. */
  readonly reports: readonly ClusterReport[];
  /** Why this machine does not agree to the bootstrap of its list now. It still joins a cluster that answers. */
  readonly objection?: Wait | undefined;
}

export interface BootstrapOptions {
  /** The URLs of this machine. */
  readonly peerUrls: readonly string[];
  /** The URLs of the initial members, if they are listed. */
  readonly initialUrls: readonly string[];
  /** A list is bootstrapped even if its machines beyond the initial members are unreachable. */
  readonly needsInitialOnly: boolean;
  /**
   * Whether the other initial members must announce the same `initialUrls`. With `optional`, a machine may announce none,
   * as one without a list does.
   */
  readonly listDigests: 'required' | 'optional' | 'unused';
  /** 16 random hexadecimal digits. If this machine bootstraps a cluster with random ids, they derive from it. */
  readonly nonce: string;
  readonly advice: Advice;
  /** The cluster whose ids follow from the host's configuration, and how to start as one of its initial members. */
  readonly fixedCluster?: {
    readonly clusterId: number;
    readonly members: readonly MemberRecord[];
    start(report: ClusterReport): Decision;
  };
}

export type Decision = StartPlan | Reopen | Ask | Wait | StartRefusal;

export type StartPlan = MemberPlan | StandbyPlan;

/** Start as a member. */
export interface MemberPlan extends KnownAtStart {
  /** `bootstrap` writes the first entries of the log, `join` receives them, and `restart` has them already. */
  readonly kind: 'restart' | 'bootstrap' | 'join';
  readonly clusterId: number;
  /** The initial members, in the same order on all of them, if they are to be written to an empty log. */
  readonly bootstrap: readonly MemberRecord[];
  /** The directory ids of the initial members, if the cluster exists already. */
  readonly founders?: InitialDirectories;
  /** This machine has decided on the new cluster; the other initial members take their places in it. */
  readonly isFounding?: boolean;
  /** Why the new cluster must come from a backup, if it must not start empty. */
  readonly restoreReason?: string;
  /** An operator has asked for an empty cluster, so no backup is restored. */
  readonly startsEmpty?: boolean;
  /** The lost cluster that the restored one replaces. */
  readonly lostClusterId?: string;
}

/** Start as a standby. */
export interface StandbyPlan {
  readonly kind: 'standby';
  /** Null if no member answers yet. */
  readonly cluster: ClusterReport | null;
}

/** Open the existing log, and restart as the member that it names. */
interface Reopen {
  readonly kind: 'reopen';
}

/** Probe the other machines and decide again, before the start completes. */
export interface Ask {
  readonly kind: 'ask';
  /** Why the last answers were not enough. Null before the first probe. */
  readonly reason: string | null;
}

/** Keep probing without a time limit, and tell the other machines meanwhile that this one never had a cluster. */
export interface Wait {
  readonly kind: 'wait';
  readonly reason: string;
  /** The reason without the details that change from one probe to the next. */
  readonly topic: string;
  /** The digest of the machines that this one sees. It replaces the one that the others were told before. */
  readonly view?: string;
  /** Waiting alone will not end it, so the reason is logged at once, as a warning. */
  readonly needsOperator?: boolean;
}

/** Fail the start. */
export interface StartRefusal {
  readonly kind: 'refuse';
  readonly error: Error;
}

export const ASK: Ask = { kind: 'ask', reason: null };

export function waitFor(reason: string): Wait {
  return { kind: 'wait', reason, topic: reason };
}
