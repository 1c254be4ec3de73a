/** What a member tells a standby: the cluster as it is now, and when to report next. */
import { type Policy, type StandbyView, standbyCheckIntervalMs } from '@understudy/membership';
import type { LocalMember } from '../member/local-member.js';
import { isLearner } from '../records/member-view.js';
import type { StandbyInstruction } from '../records/standby-messages.js';

/** `standby` is undefined if the machine is not registered. */
export function instructionFor(member: LocalMember, policy: Policy, standby?: StandbyView): StandbyInstruction {
  const { state, node, clusterId } = member;
  return {
    header: member.header(),
    clusterId,
    members: state.members.list().map(({ id, name, peerUrls, clientUrls }) => ({
      ...{ id, name, peerUrls: [...peerUrls], clientUrls: [...clientUrls] },
      isLearner: isLearner(state.confState, id),
    })),
    leader: node.leader,
    policy: {
      activeSize: policy.activeSize === 'auto' ? 0 : policy.activeSize,
      syncIntervalMs: policy.standbySyncIntervalMs,
      removeDelayMs: policy.removeDelayMs,
    },
    nextCheckMs:
      standby === undefined
        ? policy.standbySyncIntervalMs
        : standbyCheckIntervalMs(standby, state.standbys.size, policy),
    reserved: standby !== undefined && standby.reservation !== null,
    configIndex: state.applied.index,
    untrusted: standby?.untrusted,
    activation: undefined,
    removal: undefined,
  };
}
