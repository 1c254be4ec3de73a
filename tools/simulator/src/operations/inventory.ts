/** The machines of the deployment, and the flags that its configuration management gives them. */
import { configAt } from '../machines/first-flags.js';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import type { OperationsSetup } from './plan.js';

export const GIB = 2 ** 30;

const DNS_URL = 'http://store.test:2380';
/** Fewer heartbeats make a run cheaper. */
const TIMING = '--heartbeat-interval=200';

export class Inventory {
  /** The machines that the flags and DNS name. Copies and strangers are not among them. */
  machines: Machine[];
  /** The limits that a machine gets with its flags. */
  settings: readonly string[] = [`--quota-backend-bytes=${8 * GIB}`];
  /** The heap of a new machine. Its memory and disk are in proportion. */
  heapBytes = 2 * GIB;
  private readonly initialNames: readonly string[];
  private addresses = 0;

  constructor(
    private readonly fleet: Fleet,
    private readonly setup: OperationsSetup,
  ) {
    this.machines = Array.from({ length: setup.bootstrap === 'first-alone' ? 1 : setup.voters }, () =>
      this.provision(),
    );
    this.initialNames = this.machines.map(({ name }) => name);
  }

  newAddress(): string {
    return `198.51.100.${++this.addresses}`;
  }

  /** A machine outside the deployment, whose flags name no other machine. It is not started. */
  provision(address = this.newAddress()): Machine {
    const [machine] = this.fleet.add(1) as [Machine];
    this.fleet.move(machine, address);
    machine.config = configAt(machine.name, address, [TIMING]);
    machine.memoryLimit = { heapBytes: this.heapBytes, totalBytes: 2 * this.heapBytes };
    machine.files.capacityBytes = 8 * this.heapBytes;
    machine.resolveName = () => this.machines.map(({ hostName }) => hostName);
    // A refusal is harmless in itself. The invariants decide whether the cluster can do without the machine.
    machine.mayRefuse = true;
    return machine;
  }

  /** Like `provision`, with a snapshot of the source's disk. */
  copyOf(source: Machine): Machine {
    const copy = this.provision();
    copy.files = source.files.clone();
    copy.files.crash();
    return copy;
  }

  /** Adds an empty machine to the deployment, and starts it. */
  add(settings = this.settings): Machine {
    const machine = this.provision();
    this.machines.push(machine);
    this.configure(machine, settings);
    machine.start();
    return machine;
  }

  /** Powers the machine off, and takes it out of the deployment. */
  retire(machine: Machine): void {
    machine.kill({ power: false });
    this.fleet.net.unplug(machine.name);
    this.machines = this.machines.filter((other) => other !== machine);
  }

  /** Updates the flags for the machine's next start. They go stale as the deployment changes. */
  configure(machine: Machine, settings = this.settings): void {
    const { leavesOnStop, standbyMode, voters } = this.setup;
    machine.config = configAt(machine.config.name, machine.hostName, [
      ...this.bootstrapFlags(machine),
      ...settings,
      TIMING,
      `--policy=activeSize=${voters} failoverAfter=4s stabilizationTime=1s`,
      `--standby-mode=${standbyMode}`,
      ...(leavesOnStop ? ['--leave-on-stop'] : []),
    ]);
  }

  private bootstrapFlags(machine: Machine): string[] {
    const { bootstrap, voters } = this.setup;
    if (bootstrap === 'dns') return ['--bootstrap', `--join=${DNS_URL}`];
    const join = `--join=${this.machines.flatMap(({ config }) => config.advertisePeerUrls)}`;
    const initial = this.machines.filter(({ config }) => this.initialNames.includes(config.name));
    // Up-to-date flags name another voter, if there is one.
    const namesOnlyItself = initial.length === 1 && voters > 1 && this.machines.length > 1;
    if (!initial.includes(machine) || namesOnlyItself) return [join];
    if (bootstrap === 'bootstrap-expect') return [`--bootstrap-expect=${voters}`, join];
    if (bootstrap === 'first-alone') return [];
    return [`--initial-cluster=${initial.map(({ config }) => `${config.name}=${config.advertisePeerUrls}`)}`];
  }
}
