/** What a machine with generations says about itself, in a header of its answer to GET /members. Ids are hexadecimal. */
import type { Answer } from '@understudy/cluster/internal/peers';
import type { GenerationChange } from './options.js';

export const GENERATION_HEADER = 'understudy-generation';
/** The most entries of each list in a report, since headers are limited in size. */
export const MAX_REPORTED = 16;

/** One answer of a survey. */
export type Sighting = Answer & {
  /** A machine that has only just opened its port has none yet. */
  readonly generation?: GenerationReport | undefined;
  /** The names of `join` do not list this address. */
  readonly isUnlisted?: boolean;
  /** The name could not be looked up. */
  readonly isUnresolved?: boolean;
};

/** For how long a cluster has worked, in wall-clock times on which its machines agree. */
export interface Tenure {
  /** When it first served; null if that is unknown. */
  readonly createdAtMs: number | null;
  /** Since when it has kept its quorum; null if it has not served since it lost it. */
  readonly quorumSinceMs: number | null;
  /** Its last restart since then. `toMs` is null until it serves again. */
  readonly restart?: { readonly fromMs: number; readonly toMs: number | null } | undefined;
}

export interface ReplacedCluster extends Pick<GenerationChange, 'cause' | 'lost'> {
  readonly clusterId: string;
}

export interface GenerationReport {
  /** Random for each process, since a cloned disk has all other ids. */
  readonly processId: string;
  readonly peerUrl: string;
  /** Its `join`. Addresses are reused, also by other deployments. */
  readonly names: readonly string[];
  /** Null while it starts or changes its mode; empty for a standby that knows no cluster. */
  readonly clusterId: string | null;
  readonly member: MemberPosition | null;
  /** The clusters that its own has replaced, the oldest first. */
  readonly replaced: readonly ReplacedCluster[];
  /** The wall-clock time at which this process began to serve its cluster; null if it has not yet. */
  readonly servingSinceMs: number | null;
  readonly tenure: Tenure;
  /** How many copies its cluster had when it last worked; 0 if that is unknown. */
  readonly copies: number;
  /** The names list an address of its own. */
  readonly isListed: boolean;
  readonly isRequested: boolean;
  /** The request lets its cluster give up its data to another. */
  readonly mayYield: boolean;
  /** The process that may start the next generation. Set only after the leases of this machine's clients have expired. */
  readonly nominee: string | null;
  /** It has no data and no leases, does not serve, and is not about to start a generation. */
  readonly isIdle: boolean;
  /** By URL: for how long it was seen to be neither listed nor reachable. An idle machine starts at `goneAfterMs`. */
  readonly absentMs: Readonly<Record<string, number>>;
}

export interface MemberPosition {
  readonly id: string;
  /** Empty unless it has applied an entry of that leader's term. */
  readonly leaderId: string;
  /** Each of these needs a majority: there are two in a joint configuration, and none before the first one. */
  readonly voterSets: readonly (readonly string[])[];
  readonly canVote: boolean;
  readonly appliedIndex: number;
  readonly revision: number;
  /** Null if no generation can start from its data. */
  readonly logEnd: { readonly term: number; readonly index: number } | null;
}

/** Undefined if the header is missing or malformed. */
export function generationIn(header: unknown): GenerationReport | undefined {
  if (typeof header !== 'string') return undefined;
  try {
    const report = JSON.parse(header) as GenerationReport;
    const { processId, names, replaced, member, absentMs, copies, tenure } = report;
    const numbers = [...Object.values(absentMs), copies, tenure.createdAtMs ?? 0, tenure.quorumSinceMs ?? 0];
    const texts = [processId, ...names, ...replaced.map(({ clusterId }) => clusterId)];
    const isMember = member === null || member.voterSets.every(Array.isArray);
    const isValid = texts.every((text) => typeof text === 'string') && numbers.every(Number.isFinite);
    return isValid && isMember ? report : undefined;
  } catch {
    return undefined;
  }
}
