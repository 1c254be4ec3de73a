/** What a standby knows of its machine, and the three ways in which it reaches its cluster. */
import type { KeptData } from '../identity/set-aside-data.js';
import type { ClusterReport } from '../records/member-view.js';

export interface StandbyMachine {
  readonly name: string;
  readonly peerUrls: readonly string[];
  /** It is read for each report. */
  readonly clientUrls: readonly string[];
  readonly zone: string;
  readonly standbyOnly: boolean;
  /** Its former ids as a member; 16 hexadecimal digits. */
  readonly formerIds: readonly string[];
  /** More URLs at which to look for the cluster if no known member answers. */
  readonly join: readonly string[];
  /** `join` leads to an orchestrator's present machines, so it is never stale. */
  readonly hasDynamicAddresses?: boolean;
  /** The cluster's secrets that this machine has. Default: none. */
  readonly secrets?: readonly Uint8Array[];
  /** The data of its former memberships that the cluster may lack. */
  readonly keptData?: () => KeptData | null;
  /** See `ProtocolRange.release`. */
  readonly release?: string;
  /** See `StandbyReport.hostReport`. It is called for each report. */
  readonly hostReport?: () => Uint8Array;
}

/** How a link to the leader ended. */
export interface LinkEnd {
  /** The leader had accepted the registration: the next attempt need not wait long. */
  readonly registered: boolean;
  readonly reason: string;
}

/** The standby that a link belongs to. */
export interface LinkOwner {
  readonly registration: string;
  /** Asks the leader to delete the registration. */
  readonly leaving?: boolean;
  /**
   * Called with each cluster that the leader sends; `syncIntervalMs` is the policy's; `untrusted` is why it is not
   * activated.
   */
  onCluster(cluster: ClusterReport, syncIntervalMs: number, untrusted?: string): void;
  /** Called if the leader says that another machine has this registration. The connection then ends. */
  onDuplicate?(): void;
  /** Called with the reason why the leader finds this machine unfit to vote; empty if it is fit. */
  onVerdict?(unfit: string): void;
  /** Called before `onCluster`, with that setting of the policy. */
  onSpareLearners?(isOn: boolean): void;
}

/** Opens a connection to the leader and resolves when it has ended. Never rejects. */
export type Link = (cluster: ClusterReport, owner: LinkOwner, signal: AbortSignal) => Promise<LinkEnd>;

/** Calls `onLeader` whenever the voter at these URLs names a leader, until `signal` aborts. Never rejects. */
export type Watch = (
  peerUrls: readonly string[],
  registration: string,
  onLeader: (cluster: ClusterReport, term: number) => void,
  signal: AbortSignal,
) => Promise<void>;

/** The reports of those URLs that answer; `onFailure` gets a sentence for each of the others. Never rejects. */
export type Find = (urls: readonly string[], onFailure?: (cause: string) => void) => Promise<ClusterReport[]>;
