/** The state of one machine in the protocol of generations, and what follows from it at a given time. Pure. */
import { type Census, EMPTY_CENSUS } from './census.js';
import { type Decision, type Policy, SETTLE_MS } from './decision.js';
import type { GenerationReport, MemberPosition } from './report.js';
import { afterRestart, type OwnTenure, tenureAt } from './tenure.js';

/** The pause between two surveys. It grows with the number of machines, since each asks all. */
const PAUSE_MS = { unsettled: 400, leading: 5000, perMachine: 50 } as const;
/** Most elections are over by then. */
const ELECTION_MS = 1000;

export interface Settings extends Policy, Pick<GenerationReport, 'processId' | 'peerUrl' | 'names'> {}

/** Where a member or standby stands in its cluster. */
export interface Position {
  readonly clusterId: string;
  readonly hasLeader: boolean;
  readonly member: MemberPosition | null;
  readonly memberUrls: readonly string[];
  readonly leaderUrls: readonly string[];
  readonly voters: number;
}

/** The clocks, the server and its apps at one moment. */
export interface Moment {
  /** Monotonic, like all times of `State` that do not say otherwise. */
  readonly nowMs: number;
  readonly wallMs: number;
  /** Null while the machine has no cluster, or changes its mode. */
  readonly position: Position | null;
  /** The time to live of each lease that the apps rely on. */
  readonly leases: ReadonlyMap<string, number>;
  readonly isRequested: boolean;
  readonly mayYield?: boolean | undefined;
}

/** What a machine keeps across restarts. */
export interface GenerationRecord extends Required<Pick<GenerationReport, 'replaced' | 'absentMs' | 'copies'>> {
  /** The cluster that the machine last served, or else first knew, and its address then. */
  readonly last: { readonly clusterId: string; readonly peerUrl: string } | null;
  readonly tenure: OwnTenure | null;
}

export const NO_RECORD: GenerationRecord = { replaced: [], absentMs: {}, copies: 0, last: null, tenure: null };

export interface State extends Omit<GenerationRecord, 'absentMs'> {
  readonly settings: Settings;
  readonly census: Census;
  readonly decision: Decision;
  /** The cluster that has passed a survey, and the wall-clock time of that. */
  readonly serving: { readonly clusterId: string; readonly sinceMs: number } | null;
  /** It was absent or had a rival, and has not passed a survey since. */
  readonly needsCheck: boolean;
  /** It has served, and yielded since. Clones have one cluster id, so the id does not show that. */
  readonly hasYielded: boolean;
  readonly isListed: boolean;
  /** A machine has asked this one to survey. */
  readonly wasCalled: boolean;
  /** It leads, and a machine of its cluster has another number of copies. */
  readonly needsRecount: boolean;
  /** A recovery has failed on the data of this member. */
  readonly unusableMemberId: string | null;
  /** Where it stood when the pending survey began; null if there is none, or if the process was paused during it. */
  readonly surveyedFrom: Position | null;
  readonly lastSurvey: { readonly atMs: number; readonly machines: number };
  readonly tickedAtMs: number;
  /** No client of this machine has renewed a lease after this time. */
  readonly ledAtMs: number;
  readonly strandedAtMs: number;
  readonly lostAtMs: number | null;
  /** When the present warning is to be logged; null once it has been. */
  readonly warnAtMs: number | null;
  /** When each lease expires that was granted by a cluster which this machine has left. */
  readonly formerLeases: ReadonlyMap<string, number>;
}

export function initialState(settings: Settings, record: GenerationRecord, nowMs: number): State {
  const { replaced, absentMs, copies, last, tenure } = record;
  return {
    settings,
    replaced,
    copies,
    last,
    tenure: tenure && afterRestart(tenure, last?.peerUrl !== settings.peerUrl),
    census: { ...EMPTY_CENSUS, absentMs },
    decision: { kind: 'serve' },
    serving: null,
    needsCheck: false,
    hasYielded: false,
    isListed: false,
    wasCalled: false,
    needsRecount: false,
    unusableMemberId: null,
    surveyedFrom: null,
    lastSurvey: { atMs: nowMs - PAUSE_MS.unsettled, machines: 0 },
    tickedAtMs: nowMs,
    ledAtMs: nowMs,
    strandedAtMs: nowMs,
    lostAtMs: null,
    warnAtMs: null,
    formerLeases: new Map(),
  };
}

export function recordOf({ replaced, census, copies, last, tenure, settings }: State): GenerationRecord {
  const absences = Object.entries(census.absentMs).map(([url, ms]) => [url, Math.min(ms, settings.goneAfterMs)]);
  return { replaced, absentMs: Object.fromEntries(absences), copies, last, tenure };
}

export function reportOf(state: State, { position, wallMs, leases, isRequested, mayYield }: Moment): GenerationReport {
  const { settings, serving } = state;
  const { clusterId = null, member = null } = position ?? {};
  const isStalled = position?.hasLeader === false;
  const nominee = isStalled ? nomineeOf(state) : null;
  const isUnused = member === null && serving === null && leases.size === 0;
  return {
    processId: settings.processId,
    peerUrl: settings.peerUrl,
    names: settings.names,
    clusterId,
    member: member !== null && member.id === state.unusableMemberId ? { ...member, logEnd: null } : member,
    replaced: state.replaced,
    servingSinceMs: serving !== null && serving.clusterId === clusterId ? serving.sinceMs : null,
    tenure: tenureAt(state.tenure, clusterId, wallMs, settings),
    copies: Math.max(state.copies, position?.voters ?? 0),
    isListed: state.isListed,
    // A request that this machine refuses must not count on the others.
    isRequested: isRequested && (mayYield || whyOnlyYieldHelps(state.decision) === null),
    mayYield: mayYield === true,
    nominee,
    isIdle: isUnused && isStalled && nominee !== settings.processId,
    absentMs: state.census.absentMs,
  };
}

export function nomineeOf({ decision }: State): string | null {
  return decision.kind === 'stalled' ? (decision.nominee ?? null) : null;
}

/** Whether clients must not write or renew leases here, since another cluster may do the same. */
export function isWithheld(state: State, clusterId: string | null, nowMs: number): boolean {
  return state.serving?.clusterId !== clusterId || state.needsCheck || mayBeTakenForGone(state, nowMs);
}

/** After such a pause or outage, its cluster may have been replaced. */
export function mayBeTakenForGone({ ledAtMs, settings }: State, nowMs: number): boolean {
  return nowMs - ledAtMs > Math.max(settings.goneAfterMs, SETTLE_MS);
}

/** Why the cluster does not work, if the last survey has found that out. */
export function obstacleIn(decision: Decision): string | null {
  if (decision.kind === 'stalled') return `there is no leader: ${decision.reason}`;
  return decision.kind === 'withhold' ? decision.reason : null;
}

export function whyOnlyYieldHelps(decision: Decision): string | null {
  return 'needsRequest' in decision && decision.needsRequest ? decision.reason : null;
}

export function warningIn(decision: Decision): string | null {
  return decision.kind === 'serve' ? (decision.warning ?? null) : obstacleIn(decision);
}

export function whyNotReady(state: State, { position, nowMs, leases }: Moment): string | null {
  if (isWithheld(state, position?.clusterId ?? null, nowMs))
    return obstacleIn(state.decision) ?? 'checking that peers leads to one cluster';
  const holdsFormer = [...state.formerLeases].some(([id, endMs]) => endMs > nowMs && leases.has(id));
  return holdsFormer ? 'it still holds locks of its former cluster' : null;
}

export function isSurveyDue(state: State, { position, nowMs }: Moment): boolean {
  const pausedMs = nowMs - state.lastSurvey.atMs - state.lastSurvey.machines * PAUSE_MS.perMachine;
  if (position === null || pausedMs < PAUSE_MS.unsettled) return false;
  if (!position.hasLeader) return nowMs - state.ledAtMs >= ELECTION_MS;
  const isUnsettled = isWithheld(state, position.clusterId, nowMs) || warningIn(state.decision) !== null;
  return isUnsettled || state.wasCalled || (leads(position) && pausedMs >= PAUSE_MS.leading);
}

export function leads({ member }: Pick<Position, 'member'>): boolean {
  return member !== null && member.leaderId === member.id;
}
