/** understudy.v1.Observer: the stream of the state, the reports of members, what-if, and who the caller is. */
import { ObserverService, type ReportRequest, type ReportResponse, type WhatIfRequest } from '@understudy/protocol';
import type { ServiceTableBuilder } from '@understudy/rpc-server';
import type { AuthDeps } from '../auth/auth-service.js';
import { AnswerStream } from '../dispatch/answer-stream.js';
import type { LeaderCalls } from '../dispatch/leader-calls.js';
import type { Ladder } from '../ladder/ladder.js';
import { Leadership } from '../member/leadership.js';
import { maySeeClients, reportWithoutClients } from './client-visibility.js';
import { explainMissingWhatIf } from './compat/earlier-peers.js';
import { Feed } from './feed.js';
import { serveObserver } from './observe-stream.js';
import { LeaderState } from './state/leader-state.js';
import { MemberReports } from './state/member-reports.js';
import { OwnReport, type OwnReportDeps } from './state/own-report.js';
import { Sampler } from './state/sampler.js';
import { whatIf } from './what-if/what-if.js';
import { whoAmI } from './who-am-i.js';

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
  table.addStream(methods.observe, (sink, call) => {
    return new AnswerStream(sink, (request, stream) => serveObserver({ ...deps, feed }, request, call, stream));
  });

  const confirmed = new Leadership(member).before(async (request: WhatIfRequest) => whatIf(deps, request));
  const forecast = leaderCalls.add(methods.whatIf, confirmed);
  table.add(methods.whatIf, (request, call) => forecast(request, call).catch(explainMissingWhatIf));
  table.add(methods.whoAmI, (_request, call) => whoAmI(deps, call));
}
