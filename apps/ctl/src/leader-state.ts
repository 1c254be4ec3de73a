// The state of a cluster whose leader answers. A member's observation has it whole. If that is late, outdated or of an
// earlier release, the state is filled from single calls.

import type { Client } from '@understudy/client';
import { problemOf, rankProblems } from '@understudy/membership';
import { BackupService, ClusterState, type ClusterStatusResponse, LadderService } from '@understudy/protocol';
import { reportedProblems } from '@understudy/protocol/internal';
import { fromEarlierRelease } from './compat/earlier-status.js';

/** The screen can do without the answers of these calls. */
const BRIEFLY = { timeoutMs: 1000 };

/** `status` is what the leader has just answered. */
export async function leaderState(
  client: Client,
  status: ClusterStatusResponse,
  observed: ClusterState | undefined,
): Promise<ClusterState> {
  const listStandbys = async () =>
    (await client.call(LadderService.methods.standbyList, {}, BRIEFLY).catch(() => undefined))?.standbys;
  if (observed?.problems !== undefined && isCurrent(observed, status)) {
    // An observation has only some of very many standbys.
    const all = observed.standbys.length < status.standbys ? await listStandbys() : undefined;
    return { ...observed, standbys: all ?? observed.standbys };
  }
  const [standbys = [], backups, typed] = await Promise.all([
    listStandbys(),
    client.call(BackupService.methods.status, {}, BRIEFLY).catch(() => undefined),
    status.problems === undefined ? fromEarlierRelease(client, status, BRIEFLY) : status,
  ]);
  const reported = reportedProblems({ reports: observed?.reports ?? [], backup: backups?.status }, problemOf);
  // An earlier release may have neither of the two calls.
  if (status.problems !== undefined && (observed === undefined || backups === undefined)) {
    const missing = observed === undefined ? "the members' reports" : 'the status of backups';
    reported.push(problemOf('status-incomplete', null, `${missing} did not arrive in time`));
  }
  const problems = { items: rankProblems([...(typed.problems?.items ?? []), ...reported]) };
  return ClusterState.create({
    ...observed,
    confirmed: true,
    status: typed,
    standbys,
    backup: backups?.status,
    problems,
  });
}

function isCurrent({ confirmed, status: seen }: ClusterState, status: ClusterStatusResponse): boolean {
  const counters = ['term', 'configIndex', 'policyVersion'] as const;
  return confirmed && seen !== undefined && counters.every((name) => seen[name] >= status[name]);
}
