/** The copies of an app behind one name, and the invariants that are checked while time passes. */

import type { MemoryFiles } from '@understudy/store/testing';
import { recoverInPlace } from '../disasters/offline.js';
import { Writes } from '../guarantees/writes.js';
import { Fleet } from '../machines/fleet.js';
import { HttpClient } from '../machines/http-client.js';
import type { Machine } from '../machines/machine.js';
import { ofThisProcess } from '../machines/virtual-process.js';
import { Random } from '../random.js';
import { FleetSite, type Totals } from '../runs/site.js';
import { Violation } from '../violation.js';
import { App } from './app.js';
import type { GenerationsPlan } from './plan.js';

const FLAGS = [
  '--policy=activeSize=3 stabilizationTime=500ms standbySyncInterval=1s failoverAfter=5s removeDelay=60s learnerStall=60s maxAutoRemovals=9 removalWindow=60s',
  '--standby-mode=forward',
  '--heartbeat-interval=200',
];
const NAME_URL = 'http://app.test:2380';
const STEP_MS = 100;
const LOOK_MS = 500;
/** The chance of a power cut just before, and again just after, a survivor's data is recovered. */
const CRASH = 0.2;

export class Deployment extends FleetSite<GenerationsPlan> {
  readonly writes: Writes;
  apps: App[] = [];
  /** Running machines that the name does not list. */
  readonly unlisted = new Set<Machine>();
  /** Replaces the answer of the name servers, for the machine that asks. */
  answer: ((asker: Machine) => string[]) | null = null;
  /** The name has hidden running machines for too long, so two clusters may serve until they meet. */
  maySplit = false;
  readonly client: HttpClient;
  /** They use the system's disk, so virtual time stands still for them. */
  private readonly recoveries: { readonly machine: Machine; readonly done: () => void }[] = [];

  constructor(plan: GenerationsPlan) {
    const { seed } = plan.setup;
    super(plan, new Fleet({ seed, voters: 1, flags: FLAGS }));
    this.random = Random.of(seed, 'deployment');
    this.client = new HttpClient(this.fleet);
    this.writes = new Writes(this.fleet, this.client);
  }

  get totals(): Totals {
    return { operations: this.writes.acknowledged.size, asked: this.writes.acknowledged.size };
  }

  get machines(): Machine[] {
    return this.apps.map(({ machine }) => machine);
  }

  /** In random order. */
  get voters(): Machine[] {
    return this.random.shuffled(this.machines.filter(({ peer }) => peer?.member.isLearner === false));
  }

  /** Starts a copy at a new address. */
  add(files?: MemoryFiles): Machine {
    const { fleet, setup } = this;
    const [machine] = fleet.add(1) as [Machine];
    const app = new App(fleet, this.client, machine, setup.ttlSeconds);
    fleet.move(machine, `198.51.100.${fleet.machines.length}`);
    machine.files = files ?? machine.files;
    machine.config = { ...machine.config, initialCluster: [], join: [NAME_URL], bootstrap: { expect: undefined } };
    machine.resolveName = () =>
      this.answer?.(machine) ?? this.machines.filter((one) => !this.unlisted.has(one)).map(({ hostName }) => hostName);
    machine.generations = {
      isAutomatic: setup.isAutomatic,
      goneAfterMs: setup.goneAfterMs,
      isRequested: () => app.request !== null,
      mayYield: () => app.request === 'yield',
      leases: () => app.leases,
      onChange: ({ cause, lost }) => {
        app.losses.push(lost);
        this.note(`event: ${cause}, ${lost}`);
      },
      recover: () => new Promise<void>((resolve) => this.recoveries.push({ machine, done: ofThisProcess(resolve) })),
    };
    this.apps.push(app);
    machine.start();
    app.run();
    return machine;
  }

  remove(machine: Machine): void {
    machine.kill({ power: this.random.chance(0.5) });
    this.apps = this.apps.filter((app) => app.machine !== machine);
  }

  /** The copy loses its data, and returns at its address or at a new one. */
  replace(machine: Machine): void {
    this.tell(`${machine.name} is lost`);
    if (this.random.chance(0.5)) {
      this.remove(machine);
      this.add();
    } else this.restartEmpty(machine);
  }

  restartEmpty(machine: Machine): void {
    const { config } = machine;
    machine.wipe();
    machine.config = config;
    machine.start();
  }

  /** The name servers list only running machines, as Docker's do. */
  listRunning(): void {
    this.answer = () => this.machines.filter(({ running }) => running).map(({ hostName }) => hostName);
  }

  /** Cuts these machines off, with name servers that list only what the asking machine can reach. Returns the others. */
  hide(side: readonly Machine[]): Machine[] {
    const rest = this.machines.filter((machine) => !side.includes(machine));
    this.separate(side, rest);
    return rest;
  }

  /** Cuts two groups off from each other, and hides each from the other's name servers. A machine in neither sees all. */
  separate(side: readonly Machine[], rest: readonly Machine[]): void {
    this.cutOff(side, rest);
    this.answer = (asker) => {
      const hidden = [...(side.includes(asker) ? rest : []), ...(rest.includes(asker) ? side : [])];
      return this.machines.filter((machine) => !hidden.includes(machine)).map(({ hostName }) => hostName);
    };
  }

  heal(): void {
    this.fleet.net.heal();
    this.unlisted.clear();
    this.answer = null;
  }

  /** Those of the machines that acknowledge a write, which may be lost later. */
  async writable(machines: readonly Machine[]): Promise<Machine[]> {
    const writes = new Writes(this.fleet, this.client, new Map(), 'trial');
    const accepted = await this.fleet.done(Promise.all(machines.map((machine) => writes.put(machine))));
    return machines.filter((_, at) => accepted[at]);
  }

  cutOff(side: readonly Machine[], rest: readonly Machine[] = this.machines): void {
    this.tell(`${side.map(({ name }) => name)} are cut off`);
    this.fleet.cutOff(side, rest);
  }

  async run(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += STEP_MS) {
      await this.fleet.run(STEP_MS);
      for (const { machine, done } of this.recoveries.splice(0)) await this.recover(machine, done);
      if (!this.maySplit) this.checkUnity();
    }
  }

  /** Runs until all of these copies are ready in one cluster, with as many voters as there can be. */
  async expectReady(machines = this.machines): Promise<void> {
    const { fleet, setup } = this;
    const untilMs = fleet.clock.now + 2 * (setup.goneAfterMs + setup.ttlSeconds * 1000) + 60_000;
    const reasons = new Map<Machine, string | null>();
    for (;;) {
      reasons.clear();
      // A machine may be ready in a second cluster when it is asked, and yield during the look.
      const hadOneLeader = leadersAmong(machines).length === 1;
      for (const machine of machines) void machine.whyNotReady().then((why) => reasons.set(machine, why));
      await this.run(LOOK_MS);
      const voters = machines.filter(({ peer }) => peer?.member.isLearner === false);
      const isWhole = voters.length >= (machines.length < 3 ? 1 : 3) && leadersAmong(machines).length === 1;
      if (hadOneLeader && isWhole && machines.every((machine) => reasons.get(machine) === null)) return;
      if (fleet.clock.now < untilMs) continue;
      const states = machines.map((machine) => `${machine.name}: ${reasons.get(machine)}`);
      throw new Violation('comes-back', `${states.join('; ')}; ${fleet.describe()}`);
    }
  }

  private checkUnity(): void {
    const holders = this.apps.filter(({ holdsLock }) => holdsLock).map(({ machine }) => machine.name);
    if (holders.length > 1) throw new Violation('one-holder', `${holders} hold the lock`);
    const serving = leadersAmong(this.machines).filter(({ peer }) => !peer?.member.findings.isWithheld());
    if (new Set(serving.map(({ peer }) => peer?.clusterId)).size > 1) {
      throw new Violation('one-generation', `${serving.map(({ name }) => name)} lead different clusters`);
    }
  }

  private async recover(machine: Machine, done: () => void): Promise<void> {
    const crashesBefore = this.random.chance(CRASH);
    if (!crashesBefore) await recoverInPlace(machine);
    if (!crashesBefore && !this.random.chance(CRASH)) return this.fleet.clock.after(0, done);
    this.note('crash at the start of a generation');
    machine.kill({ power: false });
    machine.start();
  }
}

export function leadersAmong(machines: readonly Machine[]): Machine[] {
  return machines.filter(({ peer }) => peer?.node.isLeader);
}
