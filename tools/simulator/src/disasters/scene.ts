/** The steps of a disaster, and those of an operator who follows the manual afterwards. Each lets the time pass. */
import { expectTolerance } from '../guarantees/tolerance.js';
import { Writes } from '../guarantees/writes.js';
import { MAX_SKEW_MS } from '../lives/age.js';
import { DirectClient } from '../machines/direct-client.js';
import { initialCluster } from '../machines/first-flags.js';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import type { Random } from '../random.js';
import { Violation } from '../violation.js';
import { type NewCluster, recovered, restored } from './offline.js';
import { type Answer, type Identity, isSame } from './one-store.js';
import type { Probes } from './probes.js';

const LOOK_MS = 250;
/** Longer than any fault that happens beside a disaster. */
const LIVENESS_MS = 120_000;
const CALL = { raw: null, timeoutMs: 5_000 };

export interface Backup {
  readonly file: Uint8Array;
  /** The file has at least these. */
  readonly keys: Answer['keys'];
}

export class Scene {
  /** The machines that founded the first cluster. */
  readonly founders: readonly Machine[];
  readonly spares: readonly Machine[];
  firstClusterId = 0;
  /** When the last fault beside the disaster is over. */
  faultsEndAtMs = 0;
  /** The flags of every restore. */
  private readonly newCluster: NewCluster;

  constructor(
    readonly fleet: Fleet,
    readonly random: Random,
    readonly probes: Probes,
    voters: number,
    private readonly tell: (line: string) => void,
  ) {
    this.founders = fleet.machines.slice(0, voters);
    this.spares = fleet.machines.slice(voters);
    const initialClusterToken = random.pick([undefined, 'restored']);
    this.newCluster = { initialCluster: initialCluster(voters), initialClusterToken };
  }

  /** The founders, in any order, as a bare majority and the rest. */
  split(): [majority: Machine[], rest: Machine[]] {
    const order = this.random.shuffled(this.founders);
    const quorum = Math.floor(order.length / 2) + 1;
    return [order.slice(0, quorum), order.slice(quorum)];
  }

  /** For a random time. */
  async wait(leastMs: number, mostMs: number): Promise<void> {
    await this.fleet.run(this.random.between(leastMs, mostMs));
    if (this.probes.violation !== null) throw this.probes.violation;
  }

  outlastFaults(): Promise<void> {
    const leftMs = Math.max(this.faultsEndAtMs - this.fleet.clock.now, 0);
    return this.wait(leftMs, leftMs + 1_000);
  }

  /** For a random time, none of these machines has a leader in the first cluster. */
  async expectNoRevival(machines: readonly Machine[], leastMs: number, mostMs: number): Promise<void> {
    for (let leftMs = this.random.between(leastMs, mostMs); leftMs > 0; leftMs -= LOOK_MS) {
      await this.wait(LOOK_MS, LOOK_MS);
      const led = machines.filter(({ peer }) => peer?.clusterId === this.firstClusterId && peer.node.leader !== 0);
      if (led.length > 0) throw new Violation('no-revival', `${names(led)} have a leader in the replaced cluster`);
    }
  }

  stop(machines: readonly Machine[]): void {
    this.tell(`${names(machines)} stop`);
    for (const machine of machines) machine.kill();
  }

  wipe(machines: readonly Machine[]): void {
    this.tell(`${names(machines)} are wiped`);
    for (const machine of machines) machine.wipe();
  }

  /** One after the other, in any order. */
  async start(machines: readonly Machine[]): Promise<void> {
    const gapMs = this.random.pick([0, 300, 2_000]);
    for (const machine of this.random.shuffled(machines)) {
      this.tell(`${machine.name} starts`);
      machine.start();
      await this.wait(0, gapMs);
    }
  }

  async backUp(): Promise<Backup> {
    for (;;) {
      const { keys, machine } = await this.read(this.fleet.machines);
      const file = await this.fleet.done(
        this.probes.save(this.fleet.machine(machine)).catch(() => null),
        LIVENESS_MS,
      );
      if (file !== null) return { file, keys };
    }
  }

  /** The machine does not run afterwards. */
  async restore(machine: Machine, { file }: Backup): Promise<void> {
    this.tell(`${machine.name} is restored from a file of ${file.length} bytes`);
    const onCluster = await this.prepareCommand();
    machine.wipe(await restored(machine, file, this.newCluster, onCluster));
  }

  /** As the only member. The machine does not run afterwards. */
  async restoreAlone(machine: Machine, { file }: Backup): Promise<void> {
    this.tell(`${machine.name} is restored as a cluster of one`);
    const cluster = { ...this.newCluster, initialCluster: `${machine.name}=${machine.config.advertisePeerUrls}` };
    const onCluster = await this.prepareCommand();
    machine.wipe(await restored(machine, file, cluster, onCluster));
  }

  /** The machine does not run afterwards. */
  async recover(machine: Machine): Promise<void> {
    this.tell(`${machine.name} is made a cluster of one`);
    machine.kill();
    const onCluster = await this.prepareCommand();
    machine.wipe(await recovered(machine, {}, onCluster));
  }

  /** An operator takes longer from one restore to the next than the clocks of two machines differ. */
  private async prepareCommand(): Promise<(clusterId: string) => void> {
    const onCluster = this.probes.tokens.expectSuccessor();
    await this.wait(2 * MAX_SKEW_MS, 2 * MAX_SKEW_MS);
    return onCluster;
  }

  /** Waits until one of these machines answers a linearizable read. */
  read(machines: readonly Machine[]): Promise<Answer> {
    return this.answer(machines, 'read');
  }

  /** Waits until a founder takes a write. */
  async write(): Promise<void> {
    await this.answer(this.founders, 'put');
  }

  /** These machines serve, and have all of these keys. The operator has given up any other write. */
  async serve(machines: readonly Machine[], keys: Answer['keys']): Promise<Identity> {
    const { identity } = await this.read(machines);
    const kept = new Map([...keys].map(([revision, key]) => [key, revision]));
    await new Writes(this.fleet, new DirectClient(this.fleet), kept).expectReadable(machines);
    return identity;
  }

  /** Every machine that is not part of the cluster of these machines is emptied, removed if it is a member, and started with `--join`. */
  async regroup(machines: readonly Machine[]): Promise<void> {
    const { identity, keys } = await this.read(machines);
    const join = this.membersOf(identity).flatMap(({ config }) => config.advertisePeerUrls);
    const outside = this.outside(identity, this.fleet.machines);
    this.wipe(outside);
    for (const machine of outside) machine.config = { ...machine.config, initialCluster: [], join };
    await this.until('their members are removed', () => this.removeMembers(identity, outside));
    await this.start(outside);
    await this.follow(identity, this.fleet.machines);
    await this.serve(this.fleet.machines, keys);
    await expectTolerance(this.fleet, new DirectClient(this.fleet), this.fleet.machines);
  }

  /** Waits until these machines are members or standbys of that cluster. */
  follow(identity: Identity, machines: readonly Machine[]): Promise<void> {
    return this.until(`${names(machines)} belong to the cluster`, () => this.outside(identity, machines).length === 0);
  }

  /** Asks the leader to remove one of them; true if none is a member. */
  private removeMembers(identity: Identity, machines: readonly Machine[]): boolean {
    const leader = this.leaderOf(identity);
    if (leader?.peer == null) return false;
    const urls = machines.flatMap(({ config }) => config.advertisePeerUrls);
    const member = leader.peer.state.members.list().find(({ peerUrls }) => urls.includes(peerUrls[0] as string));
    // If it fails, the next look asks again.
    if (member !== undefined) leader.call(({ ladder }) => ladder.commands.remove(member.id, CALL)).catch(() => {});
    return member === undefined;
  }

  private leaderOf(identity: Identity): Machine | undefined {
    return this.membersOf(identity).find(({ peer }) => peer?.node.isLeader);
  }

  private outside(identity: Identity, machines: readonly Machine[]): Machine[] {
    const members = this.membersOf(identity);
    const leader = this.leaderOf(identity);
    const { standbys = [] } = leader?.inspect(() => leader.peer?.ladder.executor.view()) ?? {};
    const connected = standbys.filter((standby) => standby.connected).map(({ name }) => name);
    return machines.filter((machine) => !members.includes(machine) && !connected.includes(machine.name));
  }

  private membersOf(identity: Identity): Machine[] {
    return this.fleet.machines.filter(({ peer }) => peer !== null && isSame(identity, this.probes.identityOf(peer)));
  }

  private async answer(machines: readonly Machine[], kind: 'put' | 'read'): Promise<Answer> {
    const found: Answer[] = [];
    await this.until(`one of ${names(machines)} serves`, () => {
      if (found.length > 0) return true;
      void this.probes.ask(this.random.pick(machines), kind).then((answer) => answer && found.push(answer));
      return false;
    });
    return found[0] as Answer;
  }

  private async until(what: string, holds: () => boolean): Promise<void> {
    const untilMs = this.fleet.clock.now + LIVENESS_MS;
    while (!holds()) {
      if (this.fleet.clock.now >= untilMs)
        throw new Violation('liveness', `not so in time: ${what}; ${this.fleet.describe()}`);
      await this.wait(LOOK_MS, LOOK_MS);
    }
  }
}

function names(machines: readonly Machine[]): string {
  return machines.map(({ name }) => name).join(' ');
}
