/** Delays the shutdown of a pod for as long as `decideStop` says, and `--leave-timeout` allows. It serves meanwhile. */

import { setTimeout } from 'node:timers/promises';
import { ownFault, unconnectedVoters } from '@understudy/cluster/internal/machine';
import { hasLeft } from '@understudy/cluster/internal/tables';
import { formatDuration } from '@understudy/membership';
import { withTimeout } from '@understudy/waiting';
import type { Config } from '../config/config.js';
import { peerTimeoutMs } from '../config/peer-timeout.js';
import type { StatefulSet } from '../kubernetes/stateful-set.js';
import { decideStop, type StopSituation } from '../kubernetes/stop-decision.js';
import type { AttachmentHost } from '../modes/attachment.js';
import type { PeerMode } from '../modes/peer-mode.js';

const POLL_MS = 200;
const ANSWER_TIMEOUT_MS = 2000;
/** Voters stop this far apart, the highest ordinal first, so that each sees whether the one before it is gone. */
const TURN_MS = 750;
/** In election timeouts: how long an election may take, and how long a connection may be down before the vote moves. */
const PATIENCE = 5;

export interface QuorumHoldDeps extends Pick<AttachmentHost, 'logger' | 'mode'> {
  readonly set: StatefulSet;
  /** Asks the leader. Never rejects. */
  readonly whyNoVoterMayStop: () => Promise<string | null>;
}

/** Resolves when the pod is to stop. Never rejects. */
export async function holdForQuorum(deps: QuorumHoldDeps, config: Config): Promise<void> {
  const { logger, set } = deps;
  const patienceMs = PATIENCE * config.electionTimeoutMs;
  const startMs = performance.now();
  const untilMs = startMs + config.leaveTimeoutMs;
  const limit = formatDuration(config.leaveTimeoutMs);
  let [ledAtMs, neededAtMs, logged] = [startMs, startMs, ''];
  for (; performance.now() < untilMs; await setTimeout(POLL_MS)) {
    const objection = await withTimeout(deps.whyNoVoterMayStop(), peerTimeoutMs(config, ANSWER_TIMEOUT_MS));
    const mode = deps.mode();
    const nowMs = performance.now();
    if (mode?.kind !== 'peer') return;
    if (hasLeft(mode.memberId, mode.member.state)) {
      // Its vote has moved. The mode ends when another member confirms that.
      await withTimeout(mode.ended, Math.min(patienceMs, untilMs - nowMs));
      return;
    }
    if (!isWorkingVoter(mode)) return;
    if (mode.member.node.leader !== 0) ledAtMs = nowMs;
    const decision = decideStop({
      ...situationOf(mode, set),
      isLeaderless: nowMs - ledAtMs > patienceMs,
      objection: objection === undefined ? 'the leader does not answer' : objection,
    });
    if (decision.kind === 'stop') return;
    if (decision.kind === 'stop-in-turn') {
      const ahead = votingOrdinals(mode, set).filter((ordinal) => ordinal > set.pod.ordinal);
      if (nowMs - neededAtMs >= ahead.length * TURN_MS) return;
      continue;
    }
    neededAtMs = nowMs;
    if (decision.reason !== logged) logger.info(`this pod keeps voting for up to ${limit}: ${decision.reason}`);
    logged = decision.reason;
    if (decision.kind === 'hand-over' && nowMs - startMs >= patienceMs) await askToLeave(mode, untilMs - nowMs);
  }
  if (logged !== '') logger.warn({ code: 'quorum-needs-voter' }, `this pod stops after ${limit}, although ${logged}`);
}

function isWorkingVoter({ member: { id, state, node } }: PeerMode): boolean {
  const { voters, votersOutgoing } = state.confState;
  return [...voters, ...votersOutgoing].includes(id) && ownFault(node) === null;
}

function situationOf(mode: PeerMode, set: StatefulSet): Omit<StopSituation, 'isLeaderless' | 'objection'> {
  const voters = mode.member.state.confState.voters.length;
  const connected = voters - unconnectedVoters(mode.member).length;
  return { isSetStopping: set.isStopping, voters, connected, hasSuccessor: hasSuccessor(mode, set) };
}

function hasSuccessor(mode: PeerMode, set: StatefulSet): boolean {
  const { paused, autoPromote } = mode.services.ladder.policy.policy;
  if (paused || !autoPromote.size) return false;
  const { members, standbys } = mode.member.state;
  const voting = votingOrdinals(mode, set);
  return [
    ...members.list().filter(({ promotion, reader }) => promotion === 'auto' && !reader),
    ...standbys.list().filter(({ drained, untrusted }) => !drained && !untrusted),
  ]
    .flatMap((machine) => set.ordinalOf(machine) ?? [])
    .some((ordinal) => !voting.includes(ordinal) && ordinal < (set.wanted() ?? Number.POSITIVE_INFINITY));
}

function votingOrdinals({ member: { state } }: PeerMode, set: StatefulSet): number[] {
  const voters = state.members.list().filter(({ id }) => state.confState.voters.includes(id));
  return voters.flatMap((voter) => set.ordinalOf(voter) ?? []);
}

/** Without `stops`, the leader never removes the voters that are down to let this one go: they have data, and may return. */
async function askToLeave({ services, memberId }: PeerMode, leftMs: number): Promise<void> {
  const request = { id: memberId, timeoutMs: Math.max(1, Math.ceil(leftMs)), stops: false };
  const asked = services.leave(request, { raw: null, timeoutMs: ANSWER_TIMEOUT_MS });
  // It is asked again at the next poll.
  await withTimeout(asked, ANSWER_TIMEOUT_MS).catch(() => undefined);
}
