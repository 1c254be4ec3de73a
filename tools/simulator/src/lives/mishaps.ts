/** Carries out the faults of machines, drives and network, and ends them when their time is over. */
import type { AnyFleet } from '../machines/base-fleet.js';
import type { BaseMachine } from '../machines/base-machine.js';
import type { LineEnd } from '../machines/net/line.js';
import type { AimedFault, Mishap } from './fault.js';
import type { Promises } from './promises.js';

/** How many times slower a slow disk is. */
const SLOWNESS = 40;

export class Mishaps<Fleet extends AnyFleet = AnyFleet> {
  constructor(
    protected readonly fleet: Fleet,
    protected readonly promises: Pick<Promises, 'disturbed'> = { disturbed() {} },
  ) {}

  /** Ends all faults. */
  heal(): void {
    this.promises.disturbed();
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

  hit(machine: BaseMachine, mishap: Extract<Mishap, AimedFault>): void {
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
        fill(machine, clock.now, mishap.freeBytes);
        this.after(mishap.ms, () => makeRoom(machine));
        break;
      case 'write-error':
        drive.failure = mishap;
    }
  }

  protected after(ms: number, end: () => void): void {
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

  silence({ ms, side, ways }: Extract<Mishap, { kind: 'silence' }>): void {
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

function fill({ drive, files }: BaseMachine, nowMs: number, freeBytes = 0): void {
  files.capacityBytes = files.usedBytes + freeBytes;
  drive.wasFull = true;
  drive.fullSinceMs ??= nowMs;
}

function makeRoom({ drive, files }: BaseMachine): void {
  files.capacityBytes = Number.POSITIVE_INFINITY;
  drive.fullSinceMs = null;
}
