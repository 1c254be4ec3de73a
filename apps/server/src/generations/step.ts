/**
 * The protocol by which the copies of an app replace a lost cluster, and stay one cluster. A machine surveys the others
 * before it serves, while it has no leader, and now and then while it leads. `decide.ts` has the rules; this file keeps the
 * facts and clocks that they need. Pure: `generations.ts` supplies the events, and executes the effects.
 */
import { EMPTY_CENSUS, withCaller, withRound } from './census.js';
import { decide } from './decide.js';
import { DEFAULT_LEASE_MS, type Decision, type Renewal, SETTLE_MS, type Situation, type Yield } from './decision.js';
import { clusterOf, countOf, type Machines, machinesIn } from './machines.js';
import type { GenerationChange } from './options.js';
import { MAX_REPORTED, type ReplacedCluster, type Sighting } from './report.js';
import { isClone } from './rivals.js';
import {
  leads,
  type Moment,
  mayBeTakenForGone,
  nomineeOf,
  type Position,
  recordOf,
  reportOf,
  type State,
  warningIn,
} from './state.js';
import { maxOutageMs, tenureAt, tenureOf } from './tenure.js';

/** A warning is logged when it has lasted this long. */
const PATIENCE_MS = 5000;
/** If the process was paused for this long during a survey, the answers are outdated. */
const PAUSED_MS = 2000;
/** How often the time of the last leader is stored, within the longest outage that does not interrupt a tenure. */
const SAVES_PER_OUTAGE = 6;

export type Occurrence =
  /** At least twice a second, also during a survey. */
  | { readonly kind: 'tick' }
  /** `storedUrl` is where its cluster knows this member, before it has published its present address. */
  | { readonly kind: 'mode-began'; readonly storedUrl: string | undefined }
  | { readonly kind: 'called'; readonly peerUrl: string }
  | { readonly kind: 'survey-began' }
  | { readonly kind: 'survey-ended'; readonly sightings: readonly Sighting[] }
  | { readonly kind: 'left'; readonly change: Renewal | Yield; readonly wasMember: boolean }
  | { readonly kind: 'recovery-failed'; readonly memberId: string };

export type Event = Occurrence & Moment;

export type Effect =
  | Renewal
  | Yield
  /** Store `recordOf` the new state. */
  | { readonly kind: 'save' }
  | { readonly kind: 'warn'; readonly code: string; readonly text: string }
  | { readonly kind: 'notify'; readonly change: GenerationChange };

export interface Step {
  readonly state: State;
  readonly effects: readonly Effect[];
}

type Placed = Moment & { readonly position: Position };

export function step(before: State, event: Event): Step {
  const { state, effects } =
    event.kind === 'survey-ended'
      ? endSurvey(before, event, event.sightings)
      : { state: apply(before, event), effects: [] };
  return { state, effects: storedForm(state) === storedForm(before) ? effects : [{ kind: 'save' }, ...effects] };
}

function apply(state: State, event: Exclude<Event, { kind: 'survey-ended' }>): State {
  const { position } = event;
  const { peerUrl } = state.settings;
  switch (event.kind) {
    case 'tick':
      return tick(state, event);
    case 'mode-began': {
      const first = position?.clusterId ? { clusterId: position.clusterId, peerUrl: event.storedUrl ?? peerUrl } : null;
      return { ...state, last: state.last ?? first, surveyedFrom: null };
    }
    case 'called':
      return event.peerUrl === peerUrl
        ? state
        : { ...state, census: withCaller(state.census, event.peerUrl), wasCalled: true };
    case 'survey-began':
      return { ...state, surveyedFrom: position, wasCalled: false };
    case 'left':
      return leave(state, event);
    case 'recovery-failed':
      return { ...state, unusableMemberId: event.memberId };
  }
}

function tick(before: State, moment: Moment): State {
  const { nowMs, position } = moment;
  const wasPaused = nowMs - before.tickedAtMs >= PAUSED_MS;
  const state = position?.hasLeader
    ? extendTenure(noteLeader(before, { ...moment, position }), { ...moment, position })
    : before;
  const { decision } = state;
  const knowsLeader = decision.kind === 'serve' || (decision.kind === 'withhold' && decision.needsRequest === true);
  const isStranded = !wasPaused && !position?.hasLeader && knowsLeader;
  return {
    ...state,
    tickedAtMs: nowMs,
    surveyedFrom: wasPaused ? null : state.surveyedFrom,
    strandedAtMs: isStranded ? state.strandedAtMs : nowMs,
  };
}

function noteLeader(before: State, moment: Placed): State {
  const { nowMs, position } = moment;
  // A standby follows a recovered cluster without yielding.
  const hasSwitched = before.serving !== null && before.serving.clusterId !== position.clusterId;
  const needsCheck = before.needsCheck || mayBeTakenForGone(before, nowMs);
  const state = { ...(hasSwitched ? stopServing(before, moment) : before), needsCheck, ledAtMs: nowMs };
  return state.decision.kind === 'stalled' ? noteDecision(state, { kind: 'serve' }, nowMs) : state;
}

function extendTenure(state: State, { position: { clusterId }, wallMs }: Placed): State {
  if (state.tenure?.clusterId !== clusterId) return state;
  return {
    ...state,
    tenure: { ...tenureAt(state.tenure, clusterId, wallMs, state.settings), clusterId, ledAtMs: wallMs },
  };
}

function endSurvey(before: State, moment: Moment, sightings: readonly Sighting[]): Step {
  const { nowMs, position } = moment;
  const { surveyedFrom: from, settings } = before;
  const state: State = {
    ...before,
    surveyedFrom: null,
    lastSurvey: { atMs: nowMs, machines: sightings.length },
    isListed: sightings.some(
      ({ generation, isUnlisted, isIndirect }) =>
        generation?.processId === settings.processId && !isUnlisted && !isIndirect,
    ),
  };
  // Of two leaders, at least one finds the other only if each asks after its own election.
  const isUnchanged =
    position !== null && position.clusterId === from?.clusterId && position.hasLeader === from.hasLeader;
  if (!isUnchanged || nowMs - before.tickedAtMs >= PAUSED_MS) return { state, effects: [] };
  const placed = { ...moment, position };
  const learned = learn(state, placed, sightings, nowMs - before.lastSurvey.atMs);
  return conclude(learned, placed, situationOf(learned, placed, sightings));
}

function learn(state: State, moment: Placed, sightings: readonly Sighting[], sinceSurveyMs: number): State {
  const { position, nowMs } = moment;
  const { decision, settings } = state;
  const own = reportOf(state, moment);
  const cluster = clusterOf(own, machinesIn(own, sightings));
  const heard = merge(...cluster.map((one) => one.replaced), state.replaced);
  // A crash may have prevented the replacement that was recorded.
  const replaced = heard.filter(({ clusterId }) => clusterId !== position.clusterId);
  if (position.hasLeader) return { ...state, replaced, ...recount(state, position, cluster) };
  // Copies that start in turn give the last one its whole time, however long the first has waited.
  const isCounted = !(settings.isAutomatic && decision.kind === 'stalled' && decision.isMinority);
  const census = withRound(state.census, {
    sightings,
    nowMs,
    memberUrls: position.memberUrls,
    elapsedMs: isCounted ? sinceSurveyMs : 0,
    goneAfterMs: settings.goneAfterMs,
    nominee: nomineeOf(state),
  });
  return { ...state, replaced, census, copies: Math.max(...cluster.map(({ copies }) => copies)) };
}

/** Only the leader lowers the number: another machine may have been cut off without knowing it yet. */
function recount(state: State, position: Position, cluster: Machines): Pick<State, 'copies' | 'needsRecount'> {
  const counted = Math.max(countOf(cluster), position.voters);
  if (leads(position)) return { copies: counted, needsRecount: cluster.some(({ copies }) => copies !== counted) };
  return { copies: Math.max(counted, cluster.find(leads)?.copies ?? state.copies), needsRecount: false };
}

function situationOf(state: State, moment: Placed, sightings: readonly Sighting[]): Situation {
  const { nowMs, position, leases } = moment;
  const { settings, decision } = state;
  const own = reportOf(state, moment);
  const unreportedMs = state.serving === null ? 0 : DEFAULT_LEASE_MS;
  const longestMs = [...leases.values()].reduce((one, other) => Math.max(one, other), unreportedMs);
  return {
    ...settings,
    own,
    all: machinesIn(own, sightings),
    sightings,
    hasLeader: position.hasLeader,
    hasMoved: state.last?.peerUrl !== settings.peerUrl,
    needsRequest: decision.kind === 'withhold' && decision.needsRequest === true,
    leasesLeftMs: state.ledAtMs + longestMs + SETTLE_MS - nowMs,
    strandedForMs: nowMs - state.strandedAtMs,
    lostForMs: nowMs - (state.lostAtMs ?? nowMs),
  };
}

function conclude(before: State, moment: Placed, situation: Situation): Step {
  const decision = decide(situation);
  const { state, effects } = warnIfDue(noteDecision(before, decision, moment.nowMs), moment.nowMs);
  if (decision.kind === 'renew' || decision.kind === 'yield') return { state, effects: [decision] };
  if (decision.kind === 'stalled') return { state, effects };
  // A standby forwards renewals to a leader even if it is not registered there.
  const led = noteLeader(state, moment);
  if (decision.kind === 'withhold') return { state: { ...led, needsCheck: true }, effects };
  if (!situation.hasLeader) return { state: led, effects };
  return { state: serve(led, moment, situation), effects: [...effects, ...notification(led, moment.position)] };
}

function noteDecision(state: State, decision: Decision, nowMs: number): State {
  // Keep these URLs: DNS may omit a rival cluster or a caller.
  const urls = warningIn(decision) !== null || state.wasCalled ? state.census.urls : [];
  return {
    ...state,
    decision,
    census: decision.kind === 'serve' ? { ...EMPTY_CENSUS, urls } : state.census,
    lostAtMs: decision.kind === 'stalled' && decision.isLost ? (state.lostAtMs ?? nowMs) : null,
    warnAtMs: warningIn(decision) === warningIn(state.decision) ? state.warnAtMs : nowMs + PATIENCE_MS,
  };
}

function warnIfDue(state: State, nowMs: number): Step {
  const { decision, warnAtMs } = state;
  const text = warningIn(decision);
  if (text === null || warnAtMs === null || nowMs < warnAtMs) return { state, effects: [] };
  const code = decision.kind === 'serve' ? 'second-cluster' : `generation-${decision.kind}`;
  return { state: { ...state, warnAtMs: null }, effects: [{ kind: 'warn', code, text }] };
}

function serve(state: State, { position: { clusterId }, wallMs }: Placed, { own, all }: Situation): State {
  const known = tenureOf(
    own,
    all.filter((other) => !isClone(own, other)),
  );
  // A successor is later than the cluster that it replaces, even if this machine's clock is behind.
  const formerTimes = [state.tenure, ...all.map(({ tenure }) => tenure)].map((tenure) => tenure?.quorumSinceMs ?? 0);
  const quorumSinceMs = known.quorumSinceMs ?? Math.max(wallMs, Math.max(...formerTimes) + 1);
  const restart = known.restart && { ...known.restart, toMs: known.restart.toMs ?? wallMs };
  return {
    ...state,
    serving: state.serving ?? { clusterId, sinceMs: wallMs },
    tenure: { createdAtMs: known.createdAtMs ?? quorumSinceMs, quorumSinceMs, restart, clusterId, ledAtMs: wallMs },
    last: { clusterId, peerUrl: state.settings.peerUrl },
    needsCheck: false,
    hasYielded: false,
  };
}

/** For a machine that is about to serve. */
function notification({ last, replaced, hasYielded }: State, { clusterId }: Position): Effect[] {
  if (last === null || (last.clusterId === clusterId && !hasYielded)) return [];
  const { cause = 'clusters-met', lost = 'everything' } =
    replaced.find((one) => one.clusterId === last.clusterId) ?? {};
  return [{ kind: 'notify', change: { cause, lost, clusterId, formerClusterId: last.clusterId } }];
}

function leave(state: State, event: Extract<Event, { kind: 'left' }>): State {
  const { kind, replaced } = event.change;
  // The data of earlier generations is lost with that of the last one.
  const keepsData = replaced.some(({ lost }) => lost === 'recent-changes');
  const earlier = state.replaced.map((one) => (keepsData ? one : { ...one, lost: 'everything' as const }));
  return {
    ...stopServing(state, event),
    replaced: kind === 'renew' ? merge(earlier, replaced) : replaced,
    hasYielded: state.hasYielded || (kind === 'yield' && event.wasMember && state.serving !== null),
  };
}

function stopServing(state: State, { leases }: Moment): State {
  const formerLeases = new Map([...leases].map(([id, ttlMs]) => [id, state.ledAtMs + ttlMs + SETTLE_MS]));
  return { ...state, serving: null, formerLeases };
}

function merge(...lists: (readonly ReplacedCluster[])[]): ReplacedCluster[] {
  return [...new Map(lists.flat().map((former) => [former.clusterId, former])).values()].slice(-MAX_REPORTED);
}

/** Differs for two states if the change is worth a write to the disk. */
function storedForm(state: State): string {
  const { tenure, settings } = state;
  const ledAtMs = Math.floor((SAVES_PER_OUTAGE * (tenure?.ledAtMs ?? 0)) / maxOutageMs(settings));
  return JSON.stringify({ ...recordOf(state), tenure: { ...tenure, ledAtMs } });
}
