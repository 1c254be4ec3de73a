/** understudy.v1.Observer: the stream of the state, the reports of members, what-if, and who the caller is. */

import { Leadership } from '@understudy/cluster/internal/machine';
import {
  ObserverService,
  type PermissionType,
  type ReportRequest,
  type ReportResponse,
  WhoAmIResponse,
} from '@understudy/protocol';
import type { Call, ServiceTableBuilder } from '@understudy/rpc-server';
import { type AuthDeps, EVERYTHING } from '../auth/auth-service.js';
import { AnswerStream } from '../dispatch/answer-stream.js';
import type { LeaderCalls } from '../dispatch/leader-calls.js';
import type { Ladder } from '../ladder/ladder.js';
import { maySeeClients, reportWithoutClients } from './client-visibility.js';
import { Feed } from './feed.js';
import { LargestPrefixes } from './largest-prefixes.js';
import { serveObserver } from './observe-stream.js';
import { LeaderState } from './state/leader-state.js';
import { MemberReports } from './state/member-reports.js';
import { OwnReport, type OwnReportDeps } from './state/own-report.js';
import { Sampler } from './state/sampler.js';
import { findSlowDisks } from './what-if/slow-disks.js';
import { whatIf } from './what-if/what-if.js';

export interface ObserverDeps extends AuthDeps, OwnReportDeps {
  readonly leaderCalls: LeaderCalls;
  readonly ladder: Ladder;
}

/** Installs the observer. Its periodic work is done on the ticks of the node, and stops with them. */
export function addObserver(table: ServiceTableBuilder, deps: ObserverDeps): void {
  const { member, leaderCalls } = deps;
  const { methods } = ObserverService;
  const own = new OwnReport(deps);
  const sampler = new Sampler(member);
  const leaderState = new LeaderState({ ...deps, table });
  const report = async ({ samplesAfterMs, withState }: ReportRequest): Promise<ReportResponse> => ({
    state: withState && member.node.isLeader ? await leaderState.assemble() : undefined,
    report: await own.take(),
    samples: samplesAfterMs === undefined ? [] : sampler.after(samplesAfterMs),
  });
  table.add(methods.report, async (request, call) => {
    const answer = await report(request);
    if (maySeeClients(member, call.identity?.user)) return answer;
    return { ...answer, report: answer.report && reportWithoutClients(answer.report) };
  });
  leaderCalls.serve(methods.report, report);

  const feed = new Feed({ ...deps, leaderState, reports: new MemberReports(member, leaderCalls, report) });
  const streamDeps = { ...deps, feed, prefixes: new LargestPrefixes(member) };
  table.addStream(methods.observe, (sink, call) => {
    return new AnswerStream(sink, (request, stream) => serveObserver(streamDeps, request, call, stream));
  });

  const leadership = new Leadership(member);
  const forecast = leaderCalls.add(methods.whatIf, async (request) => {
    const hasFailures = request.fail.length + request.failZones.length > 0;
    const disks = hasFailures ? await findSlowDisks(deps.ladder, leaderCalls) : undefined;
    await leadership.confirm();
    return whatIf(deps, request, disks);
  });
  table.add(methods.whatIf, forecast);
  table.add(methods.whoAmI, (_request, call) => whoAmI(deps, call));
}

/** The user of a call, its roles, and the keys that these are granted. */
async function whoAmI({ member, access }: AuthDeps, call: Call): Promise<WhoAmIResponse> {
  await member.readBarrier(call);
  // Authentication may have been turned on while it waited.
  access.check(ObserverService.methods.whoAmI, {}, call);
  const { auth } = member.state.mvcc;
  const user = auth.enabled ? (call.identity?.user ?? '') : '';
  const roles = [...(auth.user(user)?.roles ?? [])];
  const admin = !auth.enabled || auth.isRoot(user);
  const granted = roles
    .flatMap((role) => auth.permissions(role) ?? [])
    .map(({ permType, key, rangeEnd }) => ({ permType: permType as PermissionType, key, rangeEnd }));
  const permissions = admin ? [EVERYTHING] : granted;
  return WhoAmIResponse.create({ header: member.header(), authEnabled: auth.enabled, user, roles, admin, permissions });
}
