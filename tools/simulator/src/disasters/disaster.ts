/**
 * A life in which the cluster is lost, or a second one is made. The invariants of Raft are about one cluster, so such a
 * life is judged from outside: by what clients are told, and by whether the manual's steps bring the data back.
 */
import type { Mishap } from '../lives/fault.js';
import { Injector } from '../lives/injector.js';
import type { LifePlan } from '../lives/life.js';
import type { Fleet } from '../machines/fleet.js';
import { Random } from '../random.js';
import type { RunResult } from '../run.js';
import { violationOf } from '../violation.js';
import { DISASTERS, type DisasterName } from './disasters.js';
import { Probes } from './probes.js';
import { Scene } from './scene.js';

export class Disaster {
  private readonly probes: Probes;

  constructor(
    private readonly fleet: Fleet,
    private readonly plan: LifePlan,
    private readonly trace: ((line: string) => void) | null,
    private readonly name: DisasterName,
  ) {
    this.probes = new Probes(fleet, Random.of(plan.setup.seed, 'probes'));
  }

  async go(): Promise<RunResult> {
    const { clock } = this.fleet;
    const failure = await this.play().then(() => null, violationOf);
    const violation = this.probes.violation ?? failure;
    const { answered, oneStore } = this.probes;
    return {
      seed: this.plan.setup.seed,
      violation: violation && { invariant: violation.invariant, message: `${this.name}: ${violation.message}` },
      hash: (clock.events * 31 + answered) >>> 0,
      simulatedMs: clock.now,
      events: clock.events,
      operations: answered,
      asked: answered,
      faults: new Map([[`disaster: ${this.name}`, 1]]),
      counted: new Map([['stores that served in disasters', oneStore.count]]),
    };
  }

  private async play(): Promise<void> {
    const { fleet, probes } = this;
    const { faults, setup } = this.plan;
    const tell = (line: string): void => this.trace?.(`${Math.round(fleet.clock.now)} ${line}`);
    const scene = new Scene(fleet, Random.of(setup.seed, 'disaster'), probes, setup.voters, tell);
    probes.idsMayRepeat = setup.founding === 'initial-cluster';
    for (const machine of fleet.machines) {
      // Also one with all its data: the others that its flags name may be another cluster by now.
      machine.mayRefuse = true;
      machine.start();
    }
    probes.start();
    const { identity } = await scene.read(scene.founders);
    scene.firstClusterId = identity.clusterId;
    await scene.follow(identity, fleet.machines);
    await scene.write();
    await scene.wait(500, 2_000);
    const injector = new Injector(fleet, { disturbed: () => {} });
    for (const fault of faults) {
      const endMs = fleet.clock.now + fault.at + ('ms' in fault ? fault.ms : 0);
      scene.faultsEndAtMs = Math.max(scene.faultsEndAtMs, endMs);
      fleet.clock.after(fault.at, () => {
        tell(JSON.stringify(fault));
        injector.inject(fault as Mishap);
      });
    }
    await DISASTERS[this.name](scene);
  }
}
