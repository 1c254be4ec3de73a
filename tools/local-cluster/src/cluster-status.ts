// Asks a running cluster through its JSON gateway for its members, their roles, and the standbys. Every request has a
// deadline; a member that does not answer is shown as such.
import type { MemberPlan } from './cluster-options.js';

const ANSWER_DEADLINE_MS = 800;

export type MemberRole = 'leader' | 'voter' | 'learner' | 'standby' | 'no leader' | 'no answer' | 'not started';

export interface MemberStatus {
  readonly name: string;
  /** 16 hex digits; for a standby, its registration. */
  readonly id: string;
  readonly role: MemberRole;
  readonly clientUrl: string;
}

interface MemberListAnswer {
  readonly members?: readonly {
    readonly ID?: string;
    readonly name?: string;
    readonly peerURLs?: readonly string[];
    readonly clientURLs?: readonly string[];
    readonly isLearner?: boolean;
  }[];
}

interface StandbyListAnswer {
  readonly standbys?: readonly {
    readonly registration?: string;
    readonly name?: string;
    readonly clientURLs?: readonly string[];
    readonly connected?: boolean;
  }[];
}

interface StatusAnswer {
  readonly header?: { readonly member_id?: string };
  readonly leader?: string;
  readonly isLearner?: boolean;
}

/**
 * The member list of the first endpoint that answers, with the role that each member reports, and the standbys after
 * it; both sorted by name.
 */
export async function readClusterStatus(plans: readonly MemberPlan[]): Promise<MemberStatus[] | undefined> {
  const clientUrls = plans.map(({ clientUrl }) => clientUrl);
  const members = await readMembers(clientUrls);
  if (members === undefined) return undefined;
  const statuses = await Promise.all(
    members.map(async (member): Promise<MemberStatus> => {
      const clientUrl = member.clientURLs?.[0];
      const status =
        clientUrl === undefined ? undefined : await post<StatusAnswer>(clientUrl, '/v3/maintenance/status');
      return {
        // A member publishes its name at its first start.
        name: member.name ?? plans.find(({ peerUrl }) => member.peerURLs?.includes(peerUrl))?.name ?? '',
        id: formatId(member.ID),
        role: clientUrl === undefined ? 'not started' : roleOf(member.isLearner === true, status),
        clientUrl: clientUrl ?? '',
      };
    }),
  );
  const standbys = (await readStandbys(clientUrls)).filter(({ name }) => statuses.every((each) => each.name !== name));
  return [...statuses.sort(byName), ...standbys.sort(byName)];
}

/** Asks one endpoint at a time: a learner that is catching up would answer late, and warn of a slow call. */
async function readMembers(clientUrls: readonly string[]): Promise<MemberListAnswer['members']> {
  for (const url of clientUrls) {
    const list = await post<MemberListAnswer>(url, '/v3/cluster/member/list');
    if (list?.members !== undefined) return list.members;
  }
  return undefined;
}

async function readStandbys(clientUrls: readonly string[]): Promise<MemberStatus[]> {
  const lists = await Promise.all(clientUrls.map((url) => post<StandbyListAnswer>(url, '/understudy/v1/standby/list')));
  const standbys = lists.find((list) => list !== undefined)?.standbys ?? [];
  return standbys
    .filter(({ connected }) => connected === true)
    .map(({ name = '', registration = '', clientURLs = [] }) => ({
      name,
      id: registration,
      role: 'standby',
      clientUrl: clientURLs[0] ?? '',
    }));
}

/** Makes the machine with these peer URLs a learner that only replaces a lost voter. */
export async function addFailoverLearner(clientUrl: string, peerUrl: string): Promise<boolean> {
  const request = { peerURLs: [peerUrl], role: 'LEARNER', promote: 'failover' };
  return (await post(clientUrl, '/understudy/v1/member/add', request)) !== undefined;
}

function byName(a: MemberStatus, b: MemberStatus): number {
  return a.name === b.name ? (a.id < b.id ? -1 : 1) : a.name < b.name ? -1 : 1;
}

function roleOf(isLearner: boolean, status: StatusAnswer | undefined): MemberRole {
  if (status === undefined) return 'no answer';
  if (isLearner) return 'learner';
  const leader = status.leader ?? '0';
  if (leader === '0') return 'no leader';
  return leader === status.header?.member_id ? 'leader' : 'voter';
}

function formatId(decimal: string | undefined): string {
  return decimal === undefined ? '' : BigInt(decimal).toString(16).padStart(16, '0');
}

async function post<T>(clientUrl: string, path: string, request: object = {}): Promise<T | undefined> {
  try {
    const response = await fetch(`${clientUrl}${path}`, {
      method: 'POST',
      body: JSON.stringify(request),
      headers: { 'content-type': 'application/json' },
      signal: AbortSignal.timeout(ANSWER_DEADLINE_MS),
    });
    return response.ok ? ((await response.json()) as T) : undefined;
  } catch {
    return undefined;
  }
}
