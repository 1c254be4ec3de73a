/** What the leader has measured of a machine, to decide whether it could vote. */

export interface Inspection {
  /** When its links were probed. */
  readonly atMs: number;
  /** Null if the machine could not be asked. */
  readonly profile: MachineProfile | null;
  /** It runs a release that cannot be asked. */
  readonly isEarlierRelease: boolean;
  /** A link that is not listed was not probed. */
  readonly links: readonly ProbedLink[];
}

/** The capacity of a machine, and the settings that must agree among voters. A missing size is no limit. */
export interface MachineProfile {
  /** Disk space for the state: what is free, and what its own copy takes already. */
  readonly diskBytes?: number | undefined;
  /** The heap, and the memory in all, that it has for the state. */
  readonly heapBytes?: number | undefined;
  readonly totalBytes?: number | undefined;
  readonly canWrite: boolean;
  readonly quotaBytes: number;
  readonly maxRequestBytes: number;
  readonly maxTxnOps: number;
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: number;
  /** Equal on machines that accept each other's tokens. */
  readonly tokenScheme: string;
  readonly issuesTokens: boolean;
  readonly requiresClientCertificates: boolean;
  /** Why clients would reject its certificate; empty if it knows no reason. */
  readonly certificateFault: string;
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
  /** Empty if the expected machine answered. */
  readonly failure: string;
}

/** The replicated state, which every voter must hold. */
export interface StateSize {
  /** The size that the quota limits. */
  readonly bytes: number;
  readonly heapBytes: number;
  readonly totalBytes: number;
  /** It is not expected to grow to the quota, so a voter needs capacity only for its present size. */
  readonly staysSmall?: boolean | undefined;
}
