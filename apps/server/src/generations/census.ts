/**
 * Counts for how long each machine that may belong to a cluster is neither listed nor reachable. Only observed time
 * counts: not a pause of this process, and not an outage of the name servers.
 *
 * Nothing depends on an idle machine, so it is gone as soon as it is absent. Otherwise an orchestrator that keeps
 * replacing unready copies at new addresses would put off the next generation forever. Pure.
 */
import type { GenerationReport, Sighting } from './report.js';

/** The key in `absentMs` for the members of a cluster of which only the id is remembered. */
export const UNKNOWN_MEMBERS = '*';
export const NOT_LISTED = 'peers must list the address of each copy, and not that of a load balancer';

/** The most that one survey adds to an absence. */
const MAX_STEP_MS = 5000;
const MAX_CALLERS = 256;

export interface Census extends Pick<GenerationReport, 'absentMs'> {
  /** The machines that are asked even if the names do not list them. */
  readonly urls: readonly string[];
  /** By URL: the machines that were idle when they last answered. */
  readonly idle: ReadonlyMap<string, { readonly processId: string; readonly atMs: number }>;
}

/** The census of a cluster that works, and whose members are therefore known. */
export const EMPTY_CENSUS: Census = { absentMs: {}, urls: [], idle: new Map() };

/** A survey of a machine without a leader. */
interface Round {
  readonly sightings: readonly Sighting[];
  readonly memberUrls: readonly string[];
  readonly nowMs: number;
  /** The time to add to each absence. */
  readonly elapsedMs: number;
  readonly goneAfterMs: number;
  /** The process that this machine nominates. It may start a generation at any time, whatever it has said. */
  readonly nominee: string | null;
}

export function withCaller(census: Census, url: string): Census {
  const { urls } = census;
  return urls.length >= MAX_CALLERS || urls.includes(url) ? census : { ...census, urls: [...urls, url] };
}

export function withRound(census: Census, round: Round): Census {
  const answers = round.sightings.filter(({ isUnresolved }) => !isUnresolved);
  const memberUrls = [...round.memberUrls, ...answers.flatMap(memberUrlsIn)];
  const idle = idleAfter(census, { ...round, memberUrls });
  const stepMs = Math.min(MAX_STEP_MS, Math.floor(round.elapsedMs));
  // The counts of other machines are taken over, since no process may live long enough while the cluster is down.
  const absenceOf = (url: string): number => {
    const own = census.absentMs[url];
    const others = answers.map(({ generation }) => generation?.absentMs[url] ?? 0);
    return Math.max(own === undefined ? 0 : own + stepMs, idle.has(url) ? round.goneAfterMs : 0, ...others);
  };
  const absent = answers.length < round.sightings.length ? [] : absentIn(answers, memberUrls);
  return {
    idle,
    urls: [...new Set([...census.urls, ...answers.map(({ url }) => url)])],
    absentMs: Object.fromEntries(absent.map((url) => [url, absenceOf(url)])),
  };
}

function idleAfter(census: Census, { sightings, memberUrls, nowMs, goneAfterMs, nominee }: Round): Census['idle'] {
  const idle = new Map(census.idle);
  for (const { url, machine, generation } of sightings) {
    if (generation?.isIdle) idle.set(url, { processId: generation.processId, atMs: nowMs });
    else if (machine !== undefined) idle.delete(url);
  }
  for (const [url, { processId, atMs }] of idle) {
    // During a long partition, it may have become a voter on the other side.
    const isOutdated = nowMs - atMs > goneAfterMs;
    if (isOutdated || processId === nominee || memberUrls.includes(url)) idle.delete(url);
  }
  return idle;
}

/** The members first, and then the most recent, since a report has only the first few. */
function absentIn(answers: readonly Sighting[], memberUrls: readonly string[]): string[] {
  const absent = answers.filter(({ machine, isUnlisted }) => isUnlisted && machine === undefined).map(({ url }) => url);
  const members = memberUrls.length === 0 ? [UNKNOWN_MEMBERS] : absent.filter((url) => memberUrls.includes(url));
  return [...members, ...absent.filter((url) => !members.includes(url)).reverse()];
}

export function memberUrlsIn(answer: Sighting): readonly string[] {
  if (answer.kind === 'remembers') return answer.peerUrls;
  return answer.kind === 'member' ? answer.report.members.flatMap(({ peerUrls }) => peerUrls) : [];
}

/** Null if every machine that the names list has answered with its report. */
export function whyUnanswered(machines: readonly Sighting[]): string | null {
  const unresolved = machines.find(({ isUnresolved }) => isUnresolved);
  if (unresolved?.kind === 'silent') return unresolved.cause;
  const silent = machines.filter(({ generation, isUnlisted }) => generation === undefined && !isUnlisted);
  return silent.length === 0 ? null : `no answer from ${silent.map(({ url }) => url).join(', ')}, which peers lists`;
}
