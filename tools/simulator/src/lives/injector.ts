/** Carries out the faults of machines, drives and network, and ends them when their time is over. */
import type { ConfState } from '@understudy/raft-core';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import type { LineEnd } from '../machines/net/line.js';
import type { AimedFault, Mishap } from './fault.js';
import type { Promises } from './promises.js';
import { aimed } from './target.js';

/** How many times slower a slow disk is. */
const SLOWNESS = 40;

export class Injector {
  /** Ambushes that had their moment. */
  ambushed = 0;
  private readonly ambushes: ((machine: Machine, confState: ConfState) => void)[] = [];

  constructor(
    private readonly fleet: Fleet,
    private readonly promises: Pick<Promises, 'disturbed'>,
  ) {}

  inject(mishap: Mishap): void {
    this.promises.disturbed();
    if (mishap.kind === 'silence') this.silence(mishap);
    else if (mishap.kind === 'ambush') this.ambush(mishap);
    else {
      const machine = aimed(this.fleet, mishap.target);
      if (machine !== null) this.hit(machine, mishap);
    }
  }

  /** Ends all faults. */
  heal(): void {
    this.promises.disturbed();
    for (const look of this.ambushes) this.fleet.off('configuration', look);
    this.fleet.net.heal();
    this.fleet.net.lags.clear();
    for (const machine of this.fleet.machines) {
      this.fleet.net.relieve(machine.name);
      machine.drive.heal();
      makeRoom(machine);
      machine.resume();
      machine.start();
    }
  }

  private hit(machine: Machine, mishap: Extract<Mishap, AimedFault>): void {
    const { clock, machines, net } = this.fleet;
    const { drive, name } = machine;
    switch (mishap.kind) {
      case 'stop':
        machine.stop();
        this.after(mishap.ms, () => machine.start());
        break;
      case 'kill':
        machine.kill({ power: mishap.power });
        this.after(mishap.ms, () => machine.start());
        break;
      case 'pause':
        machine.pause();
        this.after(mishap.ms, () => machine.resume());
        break;
      case 'exhaust':
        net.exhaust(name);
        this.after(mishap.ms, () => net.relieve(name));
        break;
      case 'isolate':
        this.silence({ ...mishap, kind: 'silence', side: [machines.indexOf(machine)] });
        break;
      case 'lag':
        this.lag(name, mishap);
        break;
      case 'reset':
        net.reset(name);
        break;
      case 'stall':
        this.promises.disturbed(mishap.ms);
        drive.stalledUntilMs = Math.max(drive.stalledUntilMs, clock.now + mishap.ms);
        break;
      case 'slow-disk':
        this.promises.disturbed(mishap.ms);
        drive.slowness = SLOWNESS;
        this.after(mishap.ms, () => {
          drive.slowness = 1;
        });
        break;
      case 'full-disk':
        this.promises.disturbed(mishap.ms);
        fill(machine, clock.now);
        this.after(mishap.ms, () => makeRoom(machine));
        break;
      case 'write-error':
        drive.failure = mishap;
    }
  }

  private after(ms: number, end: () => void): void {
    this.fleet.clock.after(ms, () => {
      this.promises.disturbed();
      end();
    });
  }

  private lag(host: string, { byMs, ms, share, ways }: Extract<Mishap, { kind: 'lag' }>): void {
    const { net, random } = this.fleet;
    const drawn = new Map<LineEnd, number>();
    const lag = (sender: LineEnd): number => {
      const isHit =
        (ways !== 'in' && sender.process.host === host) || (ways !== 'out' && sender.other.process.host === host);
      if (isHit && !drawn.has(sender)) drawn.set(sender, random.chance(share) ? byMs : 0);
      return drawn.get(sender) ?? 0;
    };
    this.promises.disturbed(ms + byMs);
    net.lags.add(lag);
    this.after(ms, () => net.lags.delete(lag));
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

  private silence({ ms, side, ways }: Extract<Mishap, { kind: 'silence' }>): void {
    const { machines, net } = this.fleet;
    this.after(ms, () => net.heal());
    for (const [slot, one] of machines.entries()) {
      if (!side.includes(slot)) continue;
      for (const [other, another] of machines.entries()) {
        if (side.includes(other)) continue;
        if (ways !== 'in') net.silence(one.name, another.name);
        if (ways !== 'out') net.silence(another.name, one.name);
      }
    }
  }
}

function fill({ drive, files }: Machine, nowMs: number): void {
  files.capacityBytes = files.usedBytes;
  drive.wasFull = true;
  drive.fullSinceMs ??= nowMs;
}

function makeRoom({ drive, files }: Machine): void {
  files.capacityBytes = Number.POSITIVE_INFINITY;
  drive.fullSinceMs = null;
}
