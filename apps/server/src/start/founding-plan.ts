/**
 * Decides what an empty founder of `--bootstrap-expect` or DNS does, from the answers of the machines in its list. A
 * cluster is founded only if every founder has answered that it never had one, and no machine remembers one. Silence is
 * no answer: the silent machine may have all the data. One founder makes the cluster; the others join when it reports
 * them as members. The rules of `pod-founding.ts` and `open-founding.ts` are made of the same parts.
 */
import { clusterFromFlags } from '@understudy/data-dir';
import { type ClusterReport, formatId, randomId } from '@understudy/state-machine';
import type { Config } from '../config/config.js';
import type { Dial } from '../net/dial.js';
import { bareReport } from '../peers/cluster-memory.js';
import { type Answer, reportsIn, survey } from '../peers/discovery.js';
import { type Founder, firstMembers } from './first-members.js';
import { type MemberPlan, otherUrls, planByJoin, planJoin, type StartPlan } from './start-plan.js';

type NoAnswer = Extract<Answer, { cause: string }>;

export interface WaitPlan {
  readonly kind: 'wait';
  /** For what, and why. */
  readonly reason: string;
  /** The same, without details that change from one attempt to the next. */
  readonly topic: string;
}

/** One way to decide whether an empty machine joins a cluster, founds one, or waits. */
export interface FoundingRule {
  /** The pause between two calls of `plan`. */
  readonly intervalMs: number;
  /** What the other machines are told besides the registration. */
  readonly view?: string | undefined;
  /** Asks the others once. `registration` is what this machine tells them. */
  plan(registration: string): Promise<StartPlan | WaitPlan>;
}

export function listedFounding(config: Config, dial: Dial): FoundingRule {
  return {
    intervalMs: 200,
    plan: async (registration) => planFounding(config, registration, await survey(otherUrls(config), dial)),
  };
}

/** Whether the flags name this machine as one of the founders in a list of machines. */
export function isFounder({ join, initialCluster }: Config): boolean {
  return join.length > 0 && initialCluster.length > 0;
}

/** `registration` is what this machine has told the others; empty if it has told them nothing yet. */
export function planFounding(config: Config, registration: string, answers: readonly Answer[]): StartPlan | WaitPlan {
  const reports = reportsIn(answers);
  const byReports = planByReports(config, registration, reports);
  if (byReports !== null && !isUnprovenFounding(config, byReports, reports)) return byReports;
  const byMemory = planByMemory(answers);
  if (byMemory !== null) return byMemory;
  const missing = answers.filter((answer) => 'cause' in answer).filter((answer) => isNeeded(config, answer));
  if (missing.length > 0) return waitForAnswers(missing);
  return byReports ?? found(config, answers);
}

/** Null if none of the answers knows a cluster. */
export function planByAnswers(config: Config, registration: string, answers: readonly Answer[]): StartPlan | null {
  return planByReports(config, registration, reportsIn(answers)) ?? planByMemory(answers);
}

function planByReports(config: Config, registration: string, reports: readonly ClusterReport[]): StartPlan | null {
  if (reports.length === 0) return null;
  return (registration === '' ? null : findSeat(reports, registration)) ?? planByJoin(config, reports);
}

/** This machine then remembers the cluster too, also after that standby has lost its disk. */
function planByMemory(answers: readonly Answer[]): StartPlan | null {
  const standby = answers.find((answer) => answer.kind === 'remembers');
  return standby === undefined ? null : { kind: 'standby', cluster: bareReport(standby.clusterId) };
}

function findSeat(reports: readonly ClusterReport[], registration: string): MemberPlan | null {
  for (const report of reports) {
    const own = report.members.find((member) => member.registration === registration && member.directoryId === '');
    if (own !== undefined) return planJoin(Number.parseInt(own.id, 16), report);
  }
  return null;
}

/** An earlier release founds without waiting, with ids from the flags. It may have done that for the second time. */
function isUnprovenFounding(config: Config, plan: StartPlan, reports: readonly ClusterReport[]): boolean {
  const isByFlags = plan.kind !== 'standby' && plan.clusterId === clusterFromFlags(config).clusterId;
  return isByFlags && reports.every(({ leaderId }) => leaderId === '');
}

/** The voters may have moved to any machine of the list. So a minority of the list never founds without the rest. */
function isNeeded(config: Config, { kind, url }: NoAnswer): boolean {
  const areFoundersMost = 2 * config.initialCluster.length > new Set(config.join).size;
  return kind !== 'silent' || !areFoundersMost || founderUrls(config).includes(url);
}

export function waitFor(reason: string): WaitPlan {
  return { kind: 'wait', reason, topic: reason };
}

export function waitForAnswers(missing: readonly NoAnswer[]): WaitPlan {
  const causes = missing.map(({ url, cause }) => `${url} (${cause})`);
  return {
    kind: 'wait',
    reason: `a cluster is founded only when these machines have answered that they never had one: ${causes.join(', ')}`,
    topic: missing.map(({ url, kind }) => `${url} ${kind}`).join(),
  };
}

/** Of those that wait to found, the one with the lowest URL does it: their lists may have different orders. */
function found(config: Config, answers: readonly Answer[]): MemberPlan | WaitPlan {
  const others = answers.flatMap((answer): Founder[] =>
    answer.kind === 'none' && founderUrls(config).includes(answer.url)
      ? [{ peerUrls: [answer.url], registration: answer.registration }]
      : [],
  );
  const waiting = others.filter(({ registration }) => registration !== '').flatMap(({ peerUrls }) => peerUrls);
  const [first = ''] = [...config.advertisePeerUrls, ...waiting].sort();
  if (config.advertisePeerUrls.includes(first)) return foundWith(config.advertisePeerUrls, others);
  return waitFor(`all machines have answered, and ${first} founds the cluster`);
}

/** A new cluster with random ids, whose voters are this machine and `others`. */
export function foundWith(peerUrls: readonly string[], others: readonly Founder[]): MemberPlan {
  const own: Founder = { peerUrls, registration: formatId(randomId()) };
  const { clusterId, members } = firstMembers([own, ...others]);
  const [memberId = 0] = members.filter(({ registration }) => registration === own.registration).map(({ id }) => id);
  return { kind: 'bootstrap', memberId, clusterId, bootstrap: members, contacts: members, isFounding: true };
}

function founderUrls({ initialCluster }: Config): string[] {
  return initialCluster.flatMap(({ peerUrls }) => peerUrls);
}
