/** The election that follows the failure of a leader: who can hold it, who may win, and how long it takes. Pure. */
import { connectedGroup, pickTransferTarget, quorumSize } from '@understudy/membership';
import { labelOf, some } from './machines.js';
import { advanced, type Model, type ModelMember, withLeader } from './model.js';
import type { SlowDisks } from './slow-disks.js';

/** A follower stands for election after one to two election timeouts. */
const ELECTION_TIMEOUTS = 1.5;
/** A vote takes two syncs, and the new leader's first entry takes one. */
const ELECTION_SYNCS = 3;

/** The voters that can hold an election together. */
export function electors(members: readonly ModelMember[]): ModelMember[] {
  const group = connectedGroup(
    members.filter(
      ({ role, answers, recovering, fault }) => role === 'voter' && answers && !recovering && fault == null,
    ),
  );
  return members.filter((member) => group.includes(member));
}

/** Undefined if no voter could win. */
export function elect(model: Model, disks: SlowDisks): { readonly text: string; readonly model: Model } | undefined {
  const delayMs = ({ id, slowByMs = 0 }: ModelMember): number => disks.get(id) ?? slowByMs;
  const campaigning = advanced(model, model.nowMs + ELECTION_TIMEOUTS * model.electionTimeoutMs);
  const group = electors(campaigning.members).sort((a, b) => delayMs(a) - delayMs(b));
  const slow = group.filter((voter) => delayMs(voter) > 0);
  const target = pickTransferTarget(
    { ...campaigning, members: group },
    slow.map(({ id }) => id),
  );
  const leader = group.find(({ id }) => target.ok && id === target.id) ?? group[0];
  if (leader === undefined) return undefined;
  const quorum = group.slice(0, quorumSize(model.members.filter(({ role }) => role === 'voter').length));
  const awaited = quorum.filter((voter) => slow.includes(voter));
  const waitMs = ELECTION_SYNCS * Math.max(0, ...awaited.map(delayMs));
  const why = `; that waits for ${some(awaited.map(labelOf))}, which ${awaited.length === 1 ? 'is' : 'are'} slow`;
  return {
    text: `the others elect a leader, such as ${labelOf(leader)}${waitMs > 0 ? why : ''}`,
    model: withLeader(advanced(campaigning, campaigning.nowMs + waitMs), leader.id),
  };
}
