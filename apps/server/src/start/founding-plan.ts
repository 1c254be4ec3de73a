/**
 * Decides what an empty founder of `--bootstrap-expect` or DNS does, from the answers of the machines in its list. A
 * cluster is founded only if every founder has answered that it never had one, and no machine remembers one. Silence is
 * no answer: the silent machine may have all the data. One founder makes the cluster; the others join when it reports
 * them as members. Pure, but for the random identity.
 */
import { clusterFromFlags } from '@understudy/data-dir';
import { type ClusterReport, formatId, randomId } from '@understudy/state-machine';
import type { Config } from '../config/config.js';
import { bareReport } from '../peers/cluster-memory.js';
import { type Answer, reportsIn } from '../peers/discovery.js';
import { type Founder, firstMembers } from './first-members.js';
import { type MemberPlan, planByJoin, planJoin, type StartPlan } from './start-plan.js';

type NoAnswer = Extract<Answer, { cause: string }>;

export interface WaitPlan {
  readonly kind: 'wait';
  /** For what, and why. */
  readonly reason: string;
  /** The same, without details that change from one attempt to the next. */
  readonly topic: string;
}

/** Whether the flags name this machine as one of the founders in a list of machines. */
export function isFounder({ join, initialCluster }: Config): boolean {
  return join.length > 0 && initialCluster.length > 0;
}

/** `registration` is what this machine has told the others; empty if it has told them nothing yet. */
export function planFounding(config: Config, registration: string, answers: readonly Answer[]): StartPlan | WaitPlan {
  const reports = reportsIn(answers);
  const seat = registration === '' ? null : findSeat(reports, registration);
  if (seat !== null) return seat;
  const byReports = reports.length === 0 ? null : planByJoin(config, reports);
  if (byReports !== null && !isUnprovenFounding(config, byReports, reports)) return byReports;
  const standby = answers.find((answer) => answer.kind === 'remembers');
  // This machine then remembers the cluster too, also after that standby has lost its disk.
  if (standby !== undefined) return { kind: 'standby', cluster: bareReport(standby.clusterId) };
  const missing = answers.filter((answer) => 'cause' in answer).filter((answer) => isNeeded(config, answer));
  if (missing.length > 0) return waitForAnswers(missing);
  return byReports ?? found(config, answers);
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

function waitForAnswers(missing: readonly NoAnswer[]): WaitPlan {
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
  const own: Founder = { peerUrls: config.advertisePeerUrls, registration: formatId(randomId()) };
  const waiting = [own, ...others].filter(({ registration }) => registration !== '');
  const [first = ''] = waiting.flatMap(({ peerUrls }) => peerUrls).sort();
  if (!own.peerUrls.includes(first)) {
    return { kind: 'wait', reason: `all machines have answered, and ${first} founds the cluster`, topic: first };
  }
  const { clusterId, members } = firstMembers([own, ...others]);
  const [memberId = 0] = members.filter(({ registration }) => registration === own.registration).map(({ id }) => id);
  return { kind: 'bootstrap', memberId, clusterId, bootstrap: members, contacts: members };
}

function founderUrls({ initialCluster }: Config): string[] {
  return initialCluster.flatMap(({ peerUrls }) => peerUrls);
}
