/** The invariants on how a cluster reacts to a slowdown: who leads, and who stays a member. */
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import { Violation } from '../violation.js';
import { machinesIn, SLOWDOWN_MS, type Slowdown, slowestSyncMs, type Targets } from './slowdowns.js';

const HANDOVER_WITHIN_MS = 30_000;
/** The time to notice the loss of a leader and to hold two elections, if syncs take no time. */
const LEADER_WITHIN_MS = 6_000;
/** One write that is under way, and two syncs for each of two votes. */
const LEADER_WITHIN_SYNCS = 5;
const LOOK_MS = 100;

/** Checks `has-leader` until the run ends. In these runs, a quorum is always connected and can sync. */
export function checkHasLeader(fleet: Fleet): void {
  let ledAtMs = fleet.clock.now;
  let syncMs = 0;
  const look = (): void => {
    const { clock, leader } = fleet;
    if (leader !== null) ledAtMs = clock.now;
    // A sync that has begun stays slow when its disk recovers.
    syncMs = Math.max(slowestSyncMs(fleet), leader === null ? syncMs : 0);
    const limitMs = LEADER_WITHIN_MS + LEADER_WITHIN_SYNCS * syncMs;
    if (clock.now - ledAtMs > limitMs) fleet.violated(new Violation('has-leader', `nobody has led for ${limitMs} ms`));
    else clock.after(LOOK_MS, look);
  };
  look();
}

/** Checks from now on, until the returned function is called. */
export function checkReactions(targets: Targets, slowdown: Slowdown): () => void {
  const { fleet, follower, leader: first } = targets;
  const leaders = [first];
  const replaceable = machinesIn(slowdown.replaces, targets).map(({ memberId }) => memberId);
  const kept = fleet.leading.state.confState.voters.filter((id) => !replaceable.includes(id));
  const fail = (invariant: string, text: string): void => fleet.violated(new Violation(invariant, text));

  const onLeader = (): void => {
    const { leader } = fleet;
    if (slowdown.leader === 'stays' && leader !== first) fail('leader-stays', `${first.name} no longer leads`);
    if (leader === null || leader === leaders.at(-1)) return;
    const hasLed = leaders.includes(leader);
    leaders.push(leader);
    if (hasLed) fail('no-flapping', `the leaders were ${leaders.map(({ name }) => name)}`);
  };
  const onConfiguration = (machine: Machine, { voters }: { readonly voters: readonly number[] }): void => {
    // A new member also applies the configurations of the past.
    if (machine !== fleet.leader) return;
    const lost = kept.find((id) => !voters.includes(id));
    if (lost !== undefined) fail('voters-stay', `${fleet.member(lost)?.name} no longer votes`);
  };

  fleet.clock.after(HANDOVER_WITHIN_MS, () => {
    if (slowdown.leader === 'hands-over' && leaders.length === 1)
      fail('slow-leader-hands-over', `${first.name} has no successor after ${HANDOVER_WITHIN_MS} ms`);
  });
  fleet.clock.after(SLOWDOWN_MS, () => {
    if (slowdown.replaces === 'follower' && fleet.leader !== null && fleet.voters.includes(follower.name))
      fail('slow-voter-replaced', `${follower.name} still votes after ${SLOWDOWN_MS} ms`);
  });
  fleet.on('leader', onLeader).on('configuration', onConfiguration);
  return () => void fleet.off('leader', onLeader).off('configuration', onConfiguration);
}
