/** The invariants on how a cluster reacts to a slowdown: who leads, and who stays a member. */
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import { Violation } from '../violation.js';
import type { Slowdown } from './slowdowns.js';

const HANDOVER_WITHIN_MS = 30_000;

/** Checks from now on, until the returned function is called. There must be a leader. */
export function checkReactions(fleet: Fleet, slowdown: Slowdown): () => void {
  const first = fleet.leader as Machine;
  const leaders = [first];
  const kept = fleet.leading.state.confState.voters.filter((id) => !slowdown.disablesLeader || id !== first.memberId);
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
  fleet.on('leader', onLeader).on('configuration', onConfiguration);
  return () => void fleet.off('leader', onLeader).off('configuration', onConfiguration);
}
