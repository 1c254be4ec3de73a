// The state of a cluster whose leader answers. A member's observation has it whole. If that is late or outdated, the state
// is filled from single calls.

import type { Client } from '@understudy/client';
import { problemOf, rankProblems } from '@understudy/membership';
import { BackupService, ClusterState, type ClusterStatusResponse, LadderService } from '@understudy/protocol';
import { reportedProblems } from '@understudy/protocol/internal';
import { CtlError, ExitCode } from './exit-code.js';

/** The screen can do without the answers of these calls. */
const BRIEFLY = { timeoutMs: 1000 };

/** `status` is what the leader has just answered. @throws CtlError if that cannot be read */
export async function leaderState(
  client: Client,
  status: ClusterStatusResponse,
  observed: ClusterState | undefined,
): Promise<ClusterState> {
  // Every leader since 0.2.0 reports its security. An answer without it may lack the problems too, and would look healthy.
  if (status.security === undefined) {
    const text = 'the leader or the endpoint runs Understudy 0.1.0; use the ctl of 0.2.0 to read its status';
    throw new CtlError(ExitCode.badFeature, text);
  }
  const listStandbys = async () =>
    (await client.call(LadderService.methods.standbyList, {}, BRIEFLY).catch(() => undefined))?.standbys;
  if (observed !== undefined && isCurrent(observed, status)) {
    // An observation has only some of very many standbys.
    const all = observed.standbys.length < status.standbys ? await listStandbys() : undefined;
    return { ...observed, standbys: all ?? observed.standbys };
  }
  const [standbys = [], backups] = await Promise.all([
    listStandbys(),
    client.call(BackupService.methods.status, {}, BRIEFLY).catch(() => undefined),
  ]);
  const reported = reportedProblems({ reports: observed?.reports ?? [], backup: backups?.status }, problemOf);
  if (observed === undefined || backups === undefined) {
    const missing = observed === undefined ? "the members' reports" : 'the status of backups';
    reported.push(problemOf('status-incomplete', null, `${missing} did not arrive in time`));
  }
  const problems = { items: rankProblems([...(status.problems?.items ?? []), ...reported]) };
  return ClusterState.create({ ...observed, confirmed: true, status, standbys, backup: backups?.status, problems });
}

function isCurrent({ confirmed, status: seen }: ClusterState, status: ClusterStatusResponse): boolean {
  const counters = ['term', 'configIndex', 'policyVersion'] as const;
  return confirmed && seen !== undefined && counters.every((name) => seen[name] >= status[name]);
}
