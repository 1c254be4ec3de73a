/** The machines that belong to the cluster under test, with their hardware, their defects and the images of their disks. */
import type { Config } from '@understudy/server';
import { MemoryFiles } from '@understudy/store/testing';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import { Random } from '../random.js';
import type { ClaimsSetup, Defect } from './plan.js';

/** The least size of the state. A small machine has less than that. */
export const STATE_BYTES = 32 * 1024;

/** Too little for one key. A machine that can hold the present state is fit. */
const SMALL_HEAP_BYTES = 16;
const GIB = 2 ** 30;
const SECRET = Buffer.from('the secret of this fleet');
const OTHER_SECRET = Buffer.from('the secret of another fleet');

export class Inventory {
  machines: Machine[] = [];
  readonly defects = new Map<Machine, Defect>();
  /** Copies of disks of the present cluster, the oldest first. */
  images: { readonly source: Machine; readonly files: MemoryFiles }[] = [];
  private readonly random: Random;

  constructor(
    private readonly fleet: Fleet,
    { seed, standbys, voters, zones }: ClaimsSetup,
  ) {
    this.random = Random.of(seed, 'hardware');
    for (let place = 0; place < voters + standbys; place++) this.add(zones[place % zones.length] as string);
  }

  get running(): Machine[] {
    return this.machines.filter(({ running }) => running);
  }

  /** Those of the listed machines that still exist. */
  named(listed: readonly { readonly name: string }[]): Machine[] {
    return this.machines.filter((machine) => listed.some(({ name }) => name === machine.name));
  }

  /** Adds a machine at a new address. It is not started. */
  add(zone: string): Machine {
    const [machine] = this.fleet.add(1, { zone }) as [Machine];
    this.machines.push(machine);
    this.equip(machine, null);
    return machine;
  }

  /** The machine and its disk are gone for good. */
  retire(machine: Machine): void {
    machine.wipe();
    this.machines = this.machines.filter((other) => other !== machine);
    this.defects.delete(machine);
  }

  /** Starts the machine with all present addresses in `--join`, as a DNS name would provide them. */
  start(machine: Machine): void {
    const join = this.machines.flatMap(({ config }) => config.advertisePeerUrls);
    machine.config = { ...machine.config, join, initialCluster: [], bootstrap: null };
    machine.start();
  }

  /** Starts a new machine at the same address. */
  reinstall(machine: Machine, defect: Defect | null = null, files = new MemoryFiles()): void {
    machine.wipe(files);
    this.equip(machine, defect);
    this.start(machine);
  }

  /** Restarts the machine with its data, and with or without a defect. */
  refit(machine: Machine, defect: Defect | null): void {
    machine.kill();
    this.equip(machine, defect);
    this.start(machine);
  }

  /** Other files take nearly all free space, while the server runs. */
  fillDisk(machine: Machine): void {
    this.defects.set(machine, 'small-disk');
    machine.files.capacityBytes = machine.files.usedBytes + STATE_BYTES / 2;
    machine.drive.wasFull = true;
  }

  takeImage(source: Machine): MemoryFiles {
    const files = source.files.clone();
    files.crash();
    this.images.push({ source, files });
    return files.clone();
  }

  /** Machines without a defect differ too, but each has enough for the quota. */
  private equip(machine: Machine, defect: Defect | null): void {
    const heapBytes = defect === 'small-memory' ? SMALL_HEAP_BYTES : this.random.pick([1, 2, 8]) * GIB;
    const settings: Partial<Config> = {
      clusterSecret: defect === 'other-secret' ? OTHER_SECRET : SECRET,
      quotaBackendBytes: defect === 'small-quota' ? STATE_BYTES / 2 : 2 * GIB,
    };
    machine.config = { ...machine.config, ...settings };
    machine.memoryLimit = { heapBytes, totalBytes: 2 * heapBytes };
    machine.files.capacityBytes = this.random.pick([8 * GIB, 100 * GIB, Number.POSITIVE_INFINITY]);
    if (defect === 'small-disk') this.fillDisk(machine);
    else if (defect === null) this.defects.delete(machine);
    else this.defects.set(machine, defect);
  }
}
