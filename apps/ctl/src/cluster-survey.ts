// What is left of a cluster whose leader does not answer: each member is asked for its own view. Nothing here needs a
// quorum or a password, and no member can delay the others.

import { type Client, ClientError } from '@understudy/client';
import { type Problem, problemOf, quorumSize, rankProblems, recoveryAdvice } from '@understudy/membership';
import {
  ClusterService,
  ClusterState,
  ClusterStatusResponse,
  LadderMember,
  LadderService,
  MemberViewResponse,
} from '@understudy/protocol';
import { hasExpiredCertificate, hasSlowDisk } from '@understudy/protocol/internal';
import { memberEndpoints } from './client-endpoints.js';
import { describeError } from './exit-code.js';
import { clientFor, type GlobalFlags } from './global-flags.js';
import { nameOf } from './output/status/screen.js';

interface SurveyedMember {
  readonly member: LadderMember;
  /** Its own view; undefined if it has not answered. */
  readonly view: MemberViewResponse | undefined;
  /** Why it has not. */
  readonly failure: string;
}

/** Undefined if no endpoint answers. `status.leader` is the member that is said to lead, if any. */
export async function surveyCluster(flags: GlobalFlags, signal: AbortSignal): Promise<ClusterState | undefined> {
  // A login needs a quorum.
  const client = clientFor({ ...flags, user: '' }, flags.endpoints, { excludeLearners: false });
  const options = { timeoutMs: Math.min(flags.dialTimeoutMs, flags.commandTimeoutMs), signal };
  const views: MemberViewResponse[] = [];
  const failures = new Map<string, string>();
  const asked = new Set<string>();
  const ask = async (endpoint: string): Promise<void> => {
    if (asked.has(endpoint)) return;
    asked.add(endpoint);
    try {
      const view = await viewAt(client, { ...options, endpoint });
      views.push(view);
      await Promise.all(memberEndpoints(view.members, flags.endpoints).map(ask));
    } catch (error) {
      failures.set(
        endpoint,
        error instanceof ClientError && error.cause instanceof Error ? error.cause.message : describeError(error),
      );
    }
  };
  await Promise.all(flags.endpoints.map(ask));
  await client.close();
  const clusterId = views[0]?.header?.clusterId ?? 0;
  const ours = views.filter(({ header }) => header?.clusterId === clusterId);
  const [newest] = ours.filter(({ members }) => members.length > 0).sort((a, b) => b.appliedIndex - a.appliedIndex);
  if (newest === undefined) return undefined;
  const members = newest.members.map((member) => {
    const view = ours.find(({ header }) => header?.memberId === member.id);
    const [url] = member.clientUrls;
    const failure =
      url === undefined ? 'it has not published a client URL yet' : (failures.get(url) ?? `it does not serve ${url}`);
    return { member, view, failure: view === undefined ? failure : '' };
  });
  return stateOf(clusterId, members);
}

function stateOf(clusterId: number, members: readonly SurveyedMember[]): ClusterState {
  const voters = members.filter(({ member }) => member.role === 'voter');
  const answeringVoters = voters.filter(({ view }) => view !== undefined).length;
  const quorum = quorumSize(voters.length);
  const lastIndex = Math.max(...members.map(({ view }) => view?.lastIndex ?? 0));
  const leader = claimedLeader(members)?.id ?? 0;
  const items = problemsOf(members);
  // No election helps a leader that waits for a corrupt record; that problem has its own remedy.
  const isLeaderBlocked = items.some(({ code, memberId }) => code === 'repair-blocked' && memberId === leader);
  return ClusterState.create({
    condition: answeringVoters < quorum && leader === 0 ? 'no-quorum' : 'no-leader',
    status: ClusterStatusResponse.create({
      header: { clusterId, memberId: 0, revision: 0, raftTerm: 0 },
      leader,
      voters: voters.length,
      answeringVoters,
      quorum,
      slack: answeringVoters - quorum,
      lastIndex,
      members: members.map(({ member, view }) => ({
        ...member,
        started: member.clientUrls.length > 0,
        answers: view !== undefined,
        lag: lastIndex - (view?.lastIndex ?? lastIndex),
      })),
    }),
    problems: { items },
    advice: isLeaderBlocked
      ? []
      : recoveryAdvice(
          members.map(({ member, view }) => ({
            name: nameOf(member),
            isVoter: member.role === 'voter',
            answers: view !== undefined,
            logEnd: view?.logEnd,
            hasSlowDisk: hasSlowDisk(view?.problems, member.id),
            hasExpiredCertificate: hasExpiredCertificate(view?.problems, member.id),
          })),
        ),
  });
}

function problemsOf(members: readonly SurveyedMember[]): Problem[] {
  const down = members.filter(({ view }) => view === undefined);
  const reported = members.flatMap(({ member, view }) => {
    const problems = view?.problems?.items ?? [];
    return problems.map((one) =>
      one.code === 'unreachable' ? { ...one, text: `from ${nameOf(member)}, ${one.text}` } : one,
    );
  });
  const links = reported.filter(({ code }) => code === 'unreachable');
  return [
    ...rankProblems(reported.filter((one) => !links.includes(one))),
    ...down.map(({ member, failure }) => problemOf('unreachable', member, failure)),
    // Each broken link between members that are up is a problem of its own.
    ...links.filter(({ memberId }) => !down.some(({ member }) => member.id === memberId)),
  ];
}

/** A learner has no election timer, and so it never misses a leader: its word counts only if no voter answers. */
function claimedLeader(members: readonly SurveyedMember[]): LadderMember | undefined {
  const up = members.filter(({ view }) => view !== undefined);
  const voters = up.filter(({ member }) => member.role === 'voter');
  const witnesses = voters.length > 0 ? voters : up;
  return members.find(({ member }) => witnesses.some(({ view }) => view?.leader === member.id))?.member;
}

interface Question {
  readonly endpoint: string;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

async function viewAt(client: Client, question: Question): Promise<MemberViewResponse> {
  try {
    return await client.call(LadderService.methods.memberView, {}, question);
  } catch (error) {
    if (!(error instanceof ClientError) || error.code === 'DEADLINE_EXCEEDED' || error.code === 'CANCELLED')
      throw error;
  }
  // A member that has a leader and demands a user still tells its status.
  const { endpoint, ...options } = question;
  const { header, leader, raftIndex, raftAppliedIndex } = await client.maintenance.status(endpoint, options);
  const list = await client
    .call(ClusterService.methods.memberList, { linearizable: false }, { ...question, retry: 'never' })
    .catch(() => undefined);
  const members = (list?.members ?? []).map(({ id, name, clientUrls, isLearner }) =>
    LadderMember.create({ id, name, clientUrls, role: isLearner ? 'learner' : 'voter' }),
  );
  return MemberViewResponse.create({ header, leader, lastIndex: raftIndex, appliedIndex: raftAppliedIndex, members });
}
