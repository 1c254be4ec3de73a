/** Changes the release of machines. A machine goes back only while another member still keeps the way back open. */
import { NEWEST_CLUSTER_VERSION } from '@understudy/cluster/internal/tables';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import type { Release } from './fault.js';
import type { Promises } from './promises.js';
import type { Referee } from './referee.js';
import { aimed } from './target.js';
import { isOld } from './version-gate.js';

export class Upgrader {
  constructor(
    private readonly fleet: Fleet,
    private readonly referee: Referee,
    private readonly promises: Promises,
    private readonly formerVersion: number,
  ) {}

  inject({ kind, ms, target }: Release): void {
    const machine = aimed(this.fleet, target);
    if (machine === null || isOld(machine) !== (kind === 'upgrade')) return;
    if (kind === 'upgrade') this.upgrade(machine, ms);
    else if (this.mayGoBack) {
      this.referee.count('machines rolled back');
      this.restart(machine, this.formerVersion, ms);
    }
  }

  upgradeAll(): void {
    for (const machine of this.fleet.machines.filter(isOld)) this.upgrade(machine, 0);
  }

  private get mayGoBack(): boolean {
    const state = this.fleet.leader?.peer?.state;
    return state?.version === this.formerVersion && this.referee.versionGate.oldMembers(state).length > 0;
  }

  private upgrade(machine: Machine, downMs: number): void {
    this.referee.count('machines upgraded');
    this.referee.versionGate.upgraded.add(machine);
    this.restart(machine, NEWEST_CLUSTER_VERSION, downMs);
  }

  private restart(machine: Machine, maxClusterVersion: number, downMs: number): void {
    machine.config = { ...machine.config, maxClusterVersion };
    this.promises.disturbed(downMs);
    machine.stop();
    this.fleet.clock.after(downMs, () => machine.start());
  }
}
