// Checks whether machines may stop now. Every other voter must be in sync, and they must be a quorum. The leader's view
// may be an election timeout old, so each of them also has to serve a linearizable read.
import { ClientError } from '@understudy/client';
import { quorumSize } from '@understudy/membership';
import type { ClusterStatusResponse, LadderMember } from '@understudy/protocol';
import { parseHexId } from '@understudy/protocol/internal';
import { memberEndpoints } from './client-endpoints.js';
import { badArgs, describeError } from './exit-code.js';
import { hexId } from './output/byte-text.js';
import { outOfSync } from './output/status/member-condition.js';
import { nameOf } from './output/status/screen.js';
import type { CommandScope } from './run-context.js';

const REGISTER_MS = 30_000;

export type StopVerdict =
  | { readonly ok: true; readonly reason: string; readonly status: ClusterStatusResponse }
  | { readonly ok: false; readonly reason: string; readonly mayChange: boolean };

/** `words` are names or ids. @throws CtlError if several members have one of them, and ClientError if the user is refused */
export function checkStop(scope: CommandScope, words: readonly string[]): Promise<StopVerdict> {
  return check(scope, words).catch((error: unknown) => {
    const isAbsent = error instanceof ClientError && ['UNAVAILABLE', 'DEADLINE_EXCEEDED'].includes(error.code);
    if (!isAbsent) throw error;
    return notYet(`no leader answers: ${describeError(error)}`);
  });
}

async function check(scope: CommandScope, words: readonly string[]): Promise<StopVerdict> {
  const { ladder } = scope.client;
  const [status, { standbys }] = await Promise.all([ladder.status(), ladder.standbyList()]);
  const isStandby = (word: string) => standbys.some(({ name, registration }) => name === word || registration === word);
  const unknown = words.find((word) => membersNamed(word, status.members).length === 0 && !isStandby(word));
  if (unknown !== undefined) {
    const reason = `no machine has the name or id ${JSON.stringify(unknown)}; "ctl status" lists them`;
    return { ok: false, reason, mayChange: hasJustRemoved(status) };
  }
  // No quorum needs a standby.
  const stopping = words.flatMap((word) => membersNamed(word, status.members));
  const keys = stopping.map(({ id }) => hexId(id));
  const others = status.members.filter((member) => member.role === 'voter' && !stopping.includes(member));
  if (others.length < status.quorum) {
    const reason = `${others.length} of ${status.voters} voters would be left, and a write needs ${status.quorum}`;
    return { ok: false, reason, mayChange: await willHaveQuorumWithout(scope, keys) };
  }
  if (status.configInFlight) return notYet('the members are being changed');
  const behind = others.flatMap((voter) => {
    const condition = outOfSync(voter);
    return condition === null ? [] : `${nameOf(voter)} is not in sync (${condition})`;
  });
  if (behind.length > 0) return notYet(behind.join('; '));
  const silent = (await Promise.all(others.map((voter) => whyNoRead(scope, voter)))).filter((why) => why !== null);
  if (silent.length > 0) return notYet(silent.join('; '));
  // The planner also knows the connections between the voters.
  const { losesQuorum, summary } = await ladder.whatIf({ fail: keys });
  if (losesQuorum) return notYet(`the other voters could not go on: ${summary}`);
  const names = others.map(nameOf).sort().join(', ');
  return { ok: true, reason: `the voters ${names} are in sync, and a write needs ${status.quorum}`, status };
}

function notYet(reason: string): StopVerdict {
  return { ok: false, reason, mayChange: true };
}

/** An id counts before a name. */
function membersNamed(word: string, members: readonly LadderMember[]): LadderMember[] {
  const byId = members.filter(({ id }) => id === parseHexId(word));
  const named = byId.length > 0 ? byId : members.filter(({ name }) => name === word);
  if (named.length <= 1) return named;
  const ids = named.map(({ id }) => hexId(id)).join(', ');
  throw badArgs(`${named.length} members are named ${JSON.stringify(word)}; give the id: ${ids}`);
}

/** A removed member is in no list until it has registered as a standby. */
function hasJustRemoved({ decisions }: ClusterStatusResponse): boolean {
  return decisions.some(({ type, timeMs }) => type === 'remove' && Math.abs(Date.now() - timeMs) < REGISTER_MS);
}

/** Whether the voters that the leader plans for have a quorum without the members of these keys. */
async function willHaveQuorumWithout({ client }: CommandScope, keys: readonly string[]): Promise<boolean> {
  const { steps } = await client.ladder.whatIf({});
  const voters = (steps.at(-1)?.machines ?? []).filter(({ role }) => role === 'voter' || role === 'leader');
  return voters.filter(({ key }) => !keys.includes(key)).length >= quorumSize(voters.length);
}

/** Null if the voter itself serves a linearizable read at one of its client URLs. */
async function whyNoRead({ client, flags }: CommandScope, voter: LadderMember): Promise<string | null> {
  const timeoutMs = Math.min(flags.dialTimeoutMs, flags.commandTimeoutMs);
  let why = 'it has no client URL that this command can use';
  for (const endpoint of memberEndpoints([voter], flags.endpoints)) {
    try {
      const { header } = await client.cluster.memberList({ endpoint, timeoutMs, retry: 'never' });
      if (header?.memberId === voter.id) return null;
      why = `another machine answers at ${endpoint}`;
    } catch (error) {
      why = describeError(error);
    }
  }
  return `${nameOf(voter)} does not serve a read (${why})`;
}
