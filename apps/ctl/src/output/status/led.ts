// The status of a cluster whose leader answers.

import type { ClusterPicture } from '@understudy/client';
import { addAsSpare, commandLine, memberArgument } from '@understudy/membership/internal';
import {
  type ClusterState,
  ClusterStatusResponse,
  type Decision,
  type LadderMember,
  type PlanHold,
  type StandbyEntry,
} from '@understudy/protocol';
import { securityLine, sizeSentence } from '@understudy/protocol/internal';
import { addressProblems } from '../../member-urls.js';
import { backupLines } from '../backup-status.js';
import { hexId } from '../byte-text.js';
import type { Report, Table } from '../report.js';
import { outOfSync } from './member-condition.js';
import { migrationLines, recentEvents, resourceTable } from './observed.js';
import { performanceSections, withPerformance } from './performance.js';
import { prefixSection } from './prefixes.js';
import { releaseLines } from './releases.js';
import {
  age,
  answerCount,
  endpointOf,
  headline,
  healthLine,
  inLadderOrder,
  type Layout,
  nameOf,
  problemLines,
  withNames,
} from './screen.js';

interface LeaderView {
  readonly state: ClusterState;
  /** The leader's own answer, which is printed for programs. */
  readonly answer: ClusterStatusResponse;
  /** The source of events and load figures. */
  readonly picture?: ClusterPicture | undefined;
}

/** More would not fit on a screen. */
const MAX_STANDBYS = 6;
const MAX_DECISIONS = 3;

export function ledReport(view: LeaderView, layout: Layout, nowMs: number): Report<ClusterStatusResponse> {
  const { state, answer } = view;
  const { status = answer, standbys, backup, problems } = state;
  const { members } = status;
  const machines = machineTable(members, standbys);
  const unlisted = status.standbys - Math.min(standbys.length, MAX_STANDBYS);
  const plain = (text: string): string => withNames(text, state);
  const events = recentEvents(view.picture);
  // A cluster of an earlier version has no events.
  const recent =
    events.length > 0 ? events : answer.decisions.slice(-MAX_DECISIONS).map((decision) => pastAction(decision, nowMs));
  const measured = performanceSections(view.picture);
  const lines = layout(
    [
      [
        'CLUSTER',
        [
          plain(healthLine({ ...state, status })),
          ...summary(status),
          ...releaseLines(members, standbys),
          ...migrationLines(view.picture),
        ],
      ],
      ['MACHINES', machines],
      ['MORE STANDBYS', unlisted > 0 ? [`${unlisted} more; "ctl standby list" has all.`] : []],
      ['DRAINED', drainedLines(state)],
      ['BACKUPS', backupLines(backup)],
      ['PROBLEMS', [...problemLines(state), ...addressProblems(members)].map(plain)],
      prefixSection(view.picture),
      ['NEXT', nextSteps(status).map(plain)],
      ['RECENT', recent.map(plain)],
      ['RESOURCES', resourceTable(view.picture)],
      ...measured,
    ],
    state,
  );
  return {
    type: ClusterStatusResponse,
    answer: {
      ...answer,
      members: withPerformance(answer.members, view.picture),
      problems,
      largestPrefixes: view.picture?.state.status?.largestPrefixes,
    },
    health: headline({ ...state, status }).level,
    lines,
    tables: [machines, ...measured.map(([, table]) => table)],
  };
}

function summary(status: ClusterStatusResponse): string[] {
  const { members, header, term, voters, answeringVoters, quorum, failureTolerance, security } = status;
  const leader = members.find(({ isLeader }) => isLeader) ?? { id: status.leader, name: '' };
  const full = members.filter(
    ({ role, answers, fault }) => role === 'voter' && !answers && fault === 'disk-full',
  ).length;
  return [
    `${nameOf(leader)} leads cluster ${hexId(header?.clusterId ?? 0)} in term ${term}, at revision ${header?.revision ?? 0}.`,
    `${answerCount(answeringVoters, voters)}${full > 0 ? ` (plus ${full} with a full disk)` : ''}, and a write needs ${quorum}.`,
    sizeSentence(status),
    ...(failureTolerance > 0 && status.linksAgeMs === undefined
      ? ['The links between the voters are unverified.']
      : []),
    ...zoneLines(status),
    ...(security === undefined ? [] : [securityLine(security)]),
  ];
}

function zoneLines({ zones }: ClusterStatusResponse): string[] {
  const rows = (zones?.items ?? []).map(({ zone, survivesLoss }) => `${zone} ${survivesLoss ? 'yes' : 'NO'}`);
  return rows.length === 0 ? [] : [`Survives the loss of zone: ${rows.join(', ')}.`];
}

function machineTable(all: readonly LadderMember[], standbys: readonly StandbyEntry[]): Table {
  const members = [...all].sort(inLadderOrder).map((member) => {
    const { id, name, role, isLeader, answers, lag, zone } = member;
    return [
      name || '-',
      isLeader ? 'leader' : role,
      memberState(member),
      answers ? String(lag) : '-',
      zone,
      endpointOf(member),
      hexId(id),
    ];
  });
  // Those that are about to be used, or that need an operator, come first.
  const urgency = ({ reserved, untrusted, connected, verdict }: StandbyEntry): number =>
    reserved || untrusted !== undefined ? 0 : connected && verdict?.state !== 'unfit' ? 2 : 1;
  const waiting = [...standbys]
    .sort((a, b) => urgency(a) - urgency(b) || a.name.localeCompare(b.name, 'en', { numeric: true }))
    .slice(0, MAX_STANDBYS)
    .map((each) => [each.name, 'standby', standbyState(each), '-', each.zone, endpointOf(each), each.registration]);
  return { titles: ['NAME', 'ROLE', 'STATE', 'LAG', 'ZONE', 'ENDPOINT', 'ID'], rows: [...members, ...waiting] };
}

function memberState(member: LadderMember): string {
  return [
    outOfSync(member) ?? 'in sync',
    ...(member.answers && member.verdict?.state === 'unfit' ? ['not eligible'] : []),
    ...(member.draining ? ['draining'] : []),
    ...(member.alarms?.includes('flapping') ? ['flapping'] : []),
  ].join(', ');
}

function drainedLines({ standbys, problems }: ClusterState): string[] {
  return standbys
    .filter(({ drained, connected, standbyOnly }) => drained && connected && !standbyOnly)
    .slice(0, MAX_STANDBYS)
    .map((standby) => {
      const { name, registration } = standby;
      const problem = problems?.items.find(
        (one) => one.code === 'standby-drained' && one.registration === registration,
      );
      // The leader reports the problem only for the first few.
      const args = addAsSpare({ ...standby, registrationId: Number.parseInt(registration, 16) });
      const remedy = problem && !problem.command ? problem.remedy : `To use it: ${commandLine(args)}`;
      return `${name} is not activated, since an operator removed the member at its address. ${remedy}`;
    });
}

function standbyState(standby: StandbyEntry): string {
  const { connected, silentMs, reserved, standbyOnly, drained, untrusted, verdict } = standby;
  if (!connected) return `unreachable for ${age(silentMs)}`;
  if (untrusted !== undefined) return 'needs approval';
  if (reserved) return 'reserved';
  if (drained || standbyOnly) return drained ? 'drained' : 'standby only';
  if (verdict?.state === 'unfit') return 'not eligible';
  return verdict?.state === 'fit' ? 'ready' : (verdict?.state ?? 'unverified');
}

function nextSteps({ actions, holds, pausedActions, members }: ClusterStatusResponse): string[] {
  const lacksStandby = new Set(holds.filter(({ reason }) => reason === 'no-standby').map(({ memberId }) => memberId));
  // The table says who is unreachable, and a failover that no machine is there for is no next step.
  const waits = holds
    .filter(({ reason, memberId }) => reason !== 'silent' && !(reason === 'suspect' && lacksStandby.has(memberId)))
    .sort((a, b) => a.waitMs - b.waitMs)
    .map((hold) => holdText(hold, members));
  const steps = [
    ...actions.map(({ text }) => `now: ${text}`),
    ...waits,
    ...(pausedActions?.items ?? []).map(({ text }) => `but for the pause: ${text}`),
  ];
  return steps.length > 0 ? steps : ['No change of members is planned.'];
}

function holdText({ reason, text, waitMs, memberId }: PlanHold, members: readonly LadderMember[]): string {
  const member = members.find(({ id }) => id === memberId);
  if (reason === 'paused') return `${text}; "ctl resume" ends the pause`;
  if (reason === 'manual' && member?.answers === true)
    return `${text}: "ctl member promote ${memberArgument(member, members)}"`;
  return waitMs === 0 ? text : `${text} (in ${age(waitMs)})`;
}

function pastAction({ timeMs, outcome, text, detail }: Decision, nowMs: number): string {
  const result = outcome === 'done' ? '' : ` (${[outcome, detail].filter((part) => part !== '').join(': ')})`;
  return `${age(nowMs - timeMs)} ago: ${text}${result}`;
}
