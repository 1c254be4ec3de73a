/** Finds the machine that a fault is aimed at. */
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import type { Target } from './fault.js';

export function aimed({ leader, machines }: Fleet, target: Target): Machine | null {
  if (typeof target === 'number') return machines[target] ?? null;
  if (target === 'leader' || leader?.peer == null) return leader;
  const { learners, voters } = leader.peer.state.confState;
  const ids = target === 'learner' ? learners : voters;
  return machines.find((machine) => machine !== leader && ids.includes(machine.memberId)) ?? null;
}
