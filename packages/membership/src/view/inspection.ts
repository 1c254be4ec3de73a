/** What the leader has measured of a machine, to decide whether it could vote. */

export interface Inspection {
  /** When the machine's links were probed. */
  readonly atMs: number;
  /** The machine's capacity and settings; null if it could not be asked. */
  readonly profile: MachineProfile | null;
  /** The results of the connection probes. A link that is not listed was not probed. */
  readonly links: readonly ProbedLink[];
}

/** The capacity of a machine, and the settings that must agree among voters. A missing size is no limit. */
export interface MachineProfile {
  /** Disk space available for the replicated state: free space plus what the state already uses on this machine. */
  readonly diskBytes?: number | undefined;
  /** The heap available for the state. `totalBytes` is the corresponding figure for all memory, heap or not. */
  readonly heapBytes?: number | undefined;
  readonly totalBytes?: number | undefined;
  readonly canWrite: boolean;
  readonly quotaBytes: number;
  readonly maxRequestBytes: number;
  readonly maxTxnOps: number;
  /** Whether the machine compacts history while it leads; undefined if that is not known. */
  readonly compacts?: boolean | undefined;
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: number;
  /** Identifies how auth tokens are verified; equal on machines that accept each other's tokens. */
  readonly tokenScheme: string;
  readonly issuesTokens: boolean;
  readonly requiresClientCertificates: boolean;
  /** Why clients would reject the machine's certificate; empty if no reason is known. */
  readonly certificateFault: string;
  /** Whether the machine listens for peers without TLS; undefined if that is not known. */
  readonly hasPlainPeerPort?: boolean | undefined;
  /** Whether a certificate that the machine uses has expired, so that new connections fail. */
  readonly hasExpiredCertificate?: boolean | undefined;
  /** Whether the machine shuts down when its member is removed, so that an activation cannot be undone. */
  readonly exitsOnRemoval?: boolean | undefined;
}

/** The profile of a machine whose service has no transactions and no tokens. All such machines agree on those. */
export function machineProfile(
  given: Omit<MachineProfile, 'maxTxnOps' | 'tokenScheme' | 'issuesTokens'>,
): MachineProfile {
  return { maxTxnOps: Number.MAX_SAFE_INTEGER, tokenScheme: '', issuesTokens: false, ...given };
}

/** One attempt to open a connection between the machine and a voter. */
export interface ProbedLink {
  readonly voterId: number;
  /** `inbound`: the voter dialled the machine. */
  readonly direction: 'inbound' | 'outbound';
  /** Why the attempt failed; empty if the expected machine answered. */
  readonly failure: string;
}

/** The replicated state, which every voter must hold. */
export interface StateSize {
  /** The size that the quota limits. */
  readonly bytes: number;
  readonly heapBytes: number;
  readonly totalBytes: number;
  /** True if the state is not expected to grow to the quota, so a voter needs capacity only for its present size. */
  readonly staysSmall?: boolean | undefined;
}
