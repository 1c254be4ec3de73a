// What is left of a cluster whose leader does not answer: each member is asked for its own view. Nothing here needs a
// quorum or a password, and no member can delay the others.
import { type Client, ClientError } from '@understudy/client';
import { ClusterService, LadderMember, LadderService, MemberViewResponse } from '@understudy/protocol';
import { memberEndpoints } from './client-endpoints.js';
import { describeError } from './exit-code.js';
import { clientFor, type GlobalFlags } from './global-flags.js';

export interface SurveyedMember {
  readonly member: LadderMember;
  /** Its own view; undefined if it has not answered. */
  readonly view: MemberViewResponse | undefined;
  /** Why it has not. */
  readonly failure: string;
}

export interface Survey {
  readonly clusterId: number;
  /** As the member knows them that has applied the most. */
  readonly members: readonly SurveyedMember[];
  /** The member that is said to lead; undefined if those that answer have no leader. */
  readonly leader: LadderMember | undefined;
}

/** Undefined if no endpoint answers. */
export async function surveyCluster(flags: GlobalFlags, signal: AbortSignal): Promise<Survey | undefined> {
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
  return { clusterId, members, leader: claimedLeader(members) };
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
  // A member of an earlier release, or one that has a leader and demands a user, still tells its status.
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
