/** Tells if a fleet has come to rest after its faults. */
import { NEWEST_CLUSTER_VERSION } from '@understudy/cluster/internal/tables';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import type { Losses } from './losses.js';

/**
 * Null if every member follows, all other machines are registered, the version is the newest, and the leader plans
 * nothing more; otherwise, a text about what is missing.
 */
export function unrestOf(fleet: Fleet, losses: Losses): string | null {
  const { leader, machines } = fleet;
  if (leader?.peer == null) return 'nobody leads';
  const { node, state } = leader.peer;
  const { members, standbys } = fleet.view;
  const { actions, explain } = fleet.plan;
  if (actions.length > 0) return `the leader still plans: ${explain}`;
  if (state.confState.votersOutgoing.length > 0) return 'the configuration is joint';
  if (losses.absent.size > 0) return 'a wiped member is not removed';
  let isAnybodyLost = false;
  for (const machine of machines) {
    const { memberId, name, peer, refusal } = machine;
    const standby = standbys.find((candidate) => candidate.name === name);
    const member = members.find(({ id }) => id === memberId);
    // All members that it knew have moved while it was down: an operator has to give it an address.
    if (member === undefined && !findsAnybody(fleet, machine)) {
      isAnybodyLost = true;
      continue;
    }
    if (refusal !== null) return `${name} refuses to run: ${refusal}`;
    if (machine.isEnding) return `${name} has not ended yet`;
    if (peer?.member.diskFull()) return `${name} still takes its disk for full`;
    if (losses.has(memberId)) return `${name} is not repaired`;
    if (peer === null && standby?.connected !== true) return `${name} is neither a member nor a standby`;
    if (peer !== null && member?.answers !== true) return `${name} is a peer, and does not answer the leader`;
    if (peer !== null && peer.node.leader !== node.id) return `${name} does not follow`;
    // A dial whose packets were lost ends only at its deadline, and writes are refused meanwhile.
    if (peer !== null && machine !== leader && !machine.isConnectedTo(node.id))
      return `${name} lacks a stream to the leader`;
    // It may catch up by a snapshot, which leaves the outcome of its writes unknown.
    if (peer !== null && peer.node.appliedIndex < node.appliedIndex) return `${name} is behind`;
  }
  // The version waits for every member, also for one that was added on a machine that cannot find the cluster.
  if (isAnybodyLost && members.some(({ answers }) => !answers)) return null;
  return state.version === NEWEST_CLUSTER_VERSION ? null : `the cluster is still at version ${state.version}`;
}

/** All machines but those that know no member's address, and so need an operator. */
export function usableMachines(fleet: Fleet): Machine[] {
  return fleet.machines.filter((machine) => machine === fleet.leader || findsAnybody(fleet, machine));
}

/** There is a member at an address that it knows. One that was removed while it was away does not count. */
function findsAnybody(fleet: Fleet, machine: Machine): boolean {
  const { members } = fleet.leading.state;
  return machine.knownUrls.some((url) => {
    const found = fleet.at(url);
    if (found === undefined || found === machine || found.peer === null) return false;
    return members.get(found.memberId) !== undefined && found.config.advertisePeerUrls.includes(url);
  });
}
