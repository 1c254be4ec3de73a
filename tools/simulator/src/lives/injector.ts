/** Aims the faults of a schedule at servers, by their roles at that moment. */
import type { ConfState } from '@understudy/raft-core';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import type { Mishap } from './fault.js';
import { Mishaps } from './mishaps.js';
import { aimed } from './target.js';

export class Injector extends Mishaps<Fleet> {
  /** Ambushes that had their moment. */
  ambushed = 0;
  private readonly ambushes: ((machine: Machine, confState: ConfState) => void)[] = [];

  inject(mishap: Mishap): void {
    this.promises.disturbed();
    if (mishap.kind === 'silence') this.silence(mishap);
    else if (mishap.kind === 'ambush') this.ambush(mishap);
    else {
      const machine = aimed(this.fleet, mishap.target);
      if (machine !== null) this.hit(machine, mishap);
    }
  }

  override heal(): void {
    for (const look of this.ambushes) this.fleet.off('configuration', look);
    super.heal();
  }

  private ambush({ ms, power }: Extract<Mishap, { kind: 'ambush' }>): void {
    const { fleet } = this;
    const look = ({ memberId }: Machine, { voters, votersOutgoing }: ConfState): void => {
      const { leader } = fleet;
      if (leader === null || voters.includes(memberId) || !votersOutgoing.includes(memberId)) return;
      fleet.off('configuration', look);
      this.ambushed++;
      this.promises.disturbed();
      leader.kill({ power });
      this.after(ms, () => leader.start());
    };
    this.ambushes.push(look);
    fleet.on('configuration', look);
  }
}
