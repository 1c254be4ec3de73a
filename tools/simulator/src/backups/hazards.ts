/** Conditions under which production makes its backups for a while. Most hit the backup writer, or all machines. */
import type { Machine } from '../machines/machine.js';
import { Bucket, wallClockAt } from './bucket.js';
import type { Hazard } from './plan.js';
import type { Site } from './site.js';
import type { LinkFault, StoreLink } from './store-link.js';

type Undo = () => void;
type Effect = (site: Site, machine: Machine) => Undo;

const CLOCK_STEPS_MS = [10_000, 2 * 3_600_000, 40 * 24 * 3_600_000];

const EFFECTS: Readonly<Record<Hazard, Effect>> = {
  'store-outage': linkFault('store-outage'),
  'flaky-store': linkFault('flaky-store'),
  'lost-acknowledgements': linkFault('lost-acknowledgements'),
  'slow-store': linkFault('slow-store'),
  'late-puts': linkFault('late-puts'),
  'clock-ahead': clockStep(1),
  'clock-behind': clockStep(-1),
  'bucket-lock': ({ bucket }) => {
    bucket.isLocked = true;
    return () => {
      bucket.isLocked = false;
    };
  },
  'missing-mount': (site, machine) => {
    const link = linkOf(site, machine);
    link.bucket = new Bucket(site.clock);
    // The URL is the mount point itself, or a directory below it.
    link.bucket.exists = site.random.chance(0.7);
    return () => {
      link.bucket = site.bucket;
    };
  },
  partition: ({ production: { fleet } }, machine) => {
    fleet.cutOff([machine]);
    return () => fleet.net.heal();
  },
  pause: (_, machine) => {
    machine.pause();
    return () => machine.resume();
  },
  'machine-down': ({ production, random }, machine) => {
    machine.kill({ power: random.chance(0.5) });
    return () => production.start();
  },
  idle: ({ production }) => {
    production.isIdle = true;
    return () => {
      production.isIdle = false;
    };
  },
};

/** Returns the function that ends it. */
export function addHazard(site: Site, hazard: Hazard): Undo {
  const machines = victims(site);
  site.injected(hazard, machines.map(({ name }) => name).join(', '));
  const undos = machines.map((machine) => EFFECTS[hazard](site, machine));
  return () => {
    site.tell(`${hazard} ends`);
    for (const undo of undos) undo();
  };
}

export function victims({ production: { fleet, machines, writerId }, random }: Site): readonly Machine[] {
  const any = random.pick(machines);
  const writer = fleet.member(writerId) ?? any;
  return random.pick([[writer], [writer], [any], machines, machines]);
}

function linkFault(fault: LinkFault): Effect {
  return (site, machine) => {
    const { faults } = linkOf(site, machine);
    faults.add(fault);
    return () => faults.delete(fault);
  };
}

function clockStep(sign: number): Effect {
  return (site, machine) => {
    const byMs = sign * site.random.pick(CLOCK_STEPS_MS);
    site.tell(`the clock of ${machine.name} moves by ${byMs} ms`);
    const { history } = site.production;
    const step = (ms: number): void => {
      machine.stepClock(ms);
      history.recordClock(machine.name, machine.epochMs - wallClockAt(0), site.clock.now);
    };
    step(byMs);
    return () => step(-byMs);
  };
}

function linkOf({ production }: Site, machine: Machine): StoreLink {
  return production.links.get(machine) as StoreLink;
}
