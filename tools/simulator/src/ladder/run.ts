/**
 * A random run for the ladder: machines fail, stop, return, flap, lag, lose their disks and change zones, an operator sends
 * commands, and leaders crash in the middle of changes. Then nothing happens any more, and the open work must finish.
 * A cluster of three or five voters and a few standbys first goes through some procedures of the guide.
 */

import type { Plan } from '@understudy/membership';
import { expectTolerance } from '../guarantees/tolerance.js';
import { Writes } from '../guarantees/writes.js';
import { Injector } from '../lives/injector.js';
import { usableMachines } from '../lives/unrest.js';
import { DirectClient } from '../machines/direct-client.js';
import { type Fleet, withFleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import { Random } from '../random.js';
import { type Broken, Violation, violationOf } from '../violation.js';
import { CheckedFleet } from './checked-fleet.js';
import { Guide } from './guide.js';
import { PROCEDURES, resize } from './procedures.js';
import { expectRemedy } from './remedies.js';
import { Terminal } from './terminal.js';

const STEPS = 16;
const GUIDE_ROUNDS = 4;
const ZONES = ['a', 'b', 'c', 'd', 'e'];
/** The delays are short, so that they end within a run. */
const SHORT_DELAYS = ['removeDelay=40s', 'learnerStall=20s'];
const FLAGS = [
  '--heartbeat-interval=200',
  '--election-timeout=1000',
  `--policy=failoverAfter=5s stabilizationTime=2s removalWindow=20s ${SHORT_DELAYS.join(' ')}`,
];
const SETTINGS = [
  ...[1, 3, 3, 5, 7, 9, 'auto'].map((size) => `activeSize=${size}`),
  ...['paused=true', 'paused=false', 'paused=false', 'maxLearners=2', 'failoverAfter=3s'],
  ...['warmReserve=true', 'warmReserve=false'],
  ...['learnerStall=2m', 'removeDelay=20s', 'maxAutoRemovals=9', 'spreadBy=none'],
  ...['autoPromote=all', 'autoPromote=failover'],
];

interface LadderResult {
  readonly violation: Broken | null;
  /** The kinds of actions that were planned, and `remedy CODE` for each problem whose command was run. */
  readonly actions: readonly string[];
}

export async function runLadder(seed: number): Promise<LadderResult> {
  const random = Random.of(seed, 'ladder');
  const voters = random.pick([3, 5, random.integer(1, 9), random.integer(1, 4)]);
  const actions: string[] = [];
  try {
    await withFleet({ seed, voters, flags: FLAGS, founding: 'initial-cluster' }, async (fleet) => {
      actions.push(...(await new LadderRun(fleet, random).play(voters)));
    });
    return { violation: null, actions };
  } catch (error) {
    return { violation: violationOf(error as Error), actions };
  }
}

class LadderRun {
  private readonly checked: CheckedFleet;
  private readonly injector: Injector;
  private crashesLeaders = false;

  constructor(
    private readonly fleet: Fleet,
    private readonly random: Random,
  ) {
    this.checked = new CheckedFleet(fleet, (planned) => this.onPlan(planned));
    this.injector = new Injector(fleet, { disturbed() {} });
  }

  async play(voters: number): Promise<string[]> {
    const { checked, fleet, random } = this;
    const zones = ZONES.slice(0, random.integer(1, ZONES.length));
    const machines = voters + random.pick([0, 0, 1, 1, 2, 3, 5, 8]);
    while (fleet.machines.length < machines) fleet.add(1, { zone: random.pick(zones) });
    for (const machine of fleet.machines) machine.start();
    await checked.run(5_000);
    const client = new DirectClient(fleet);
    const writes = new Writes(fleet, client);
    const isTypical = (voters === 3 || voters === 5) && machines <= voters + 3;
    const remedied = isTypical ? await this.followGuide(voters, writes) : [];
    this.crashesLeaders = true;
    for (let step = 0; step < STEPS; step++) {
      if (fleet.leader !== null) void writes.put(fleet.leader);
      for (const machine of fleet.machines) void writes.verifyAt(machine);
      for (let events = random.integer(1, 3); events > 0; events--) await this.event();
      await checked.run(random.pick([100, 500, 2_000, 2_000, 8_000, 8_000, 25_000]));
    }
    this.crashesLeaders = false;
    await checked.settle();
    this.injector.heal();
    await checked.settle();
    // Wiped disks may have cost the quorum.
    if (fleet.leader !== null) {
      await checked.operator.setPolicy('paused=false', 'autoPromote=all', 'maxAutoRemovals=default', 'maxLearners=64');
      await checked.settle();
      await checked.finishCommands();
      await writes.expectReadable(fleet.machines);
      await expectTolerance(fleet, client, usableMachines(fleet));
      remedied.push(...(await this.followStatus()));
    }
    return [...checked.checker.actions, ...remedied.map((code) => `remedy ${code}`)];
  }

  /** Returns the codes of the problems whose commands were run. */
  private async followGuide(voters: number, writes: Writes): Promise<string[]> {
    const { checked, fleet, injector, random } = this;
    const site = {
      newMachine: () => this.newMachine(),
      wipe: (machine: Machine) => this.wipe(machine),
      crashLeader: () => this.crashLeader(),
      slowDown: () =>
        injector.inject({ at: 0, kind: 'lag', target: 'leader', ways: 'in', byMs: 80, share: 1, ms: 2_000 }),
    };
    const guide = new Guide(checked, random, site, voters);
    await guide.verify();
    // An operator of the guide is quicker than these delays.
    await checked.operator.setPolicy('removeDelay=default', 'learnerStall=default', 'maxLearners=16');
    // The guide begins with this step, which operators skip.
    if (random.chance(0.4)) await resize(guide);
    for (let round = 0; round < GUIDE_ROUNDS; round++) {
      void writes.put(fleet.leader as Machine);
      await random.pick(PROCEDURES)(guide);
      if (random.chance(0.6)) await guide.followAdvice();
    }
    await checked.operator.setPolicy(...SHORT_DELAYS, 'maxLearners=default');
    return [...guide.remedied];
  }

  /** The same for one problem that the faults and the random commands have left. */
  private async followStatus(): Promise<string[]> {
    const terminal = new Terminal(this.checked);
    const advised = (await terminal.problems()).filter(({ command }) => command !== undefined);
    if (advised.length === 0) return [];
    // Most runs end with drained machines, which would crowd out the other problems.
    const others = advised.filter(({ code }) => code !== 'standby-drained');
    const problem = this.random.pick(others.length > 0 ? others : advised);
    await expectRemedy(terminal, problem, async (args) => {
      await terminal.run(args).catch(({ message }: Error) => {
        throw new Violation('step-accepted', `${args.join(' ')}: ${message}`);
      });
      await this.checked.settle();
    });
    return [problem.code];
  }

  private async event(): Promise<void> {
    const { fleet, injector, random } = this;
    const { machines } = fleet;
    const members = machines.filter(({ memberId }) => memberId !== 0);
    const machine = random.pick(random.chance(0.7) && members.length > 0 ? members : machines);
    const target = machines.indexOf(machine);
    const roll = random.unit();
    if (roll < 0.04) this.shutDown(machine);
    else if (roll < 0.15) machine.kill();
    else if (roll < 0.35) for (const one of machines.filter(() => random.chance(0.5))) one.start();
    else if (roll < 0.39) await this.flap(machine);
    else if (roll < 0.42)
      injector.inject({ at: 0, kind: 'lag', target, ways: 'in', byMs: 1_500, share: 1, ms: 20_000 });
    else if (roll < 0.44) this.wipe(machine);
    else if (roll < 0.46) this.changeZone(machine);
    else if (roll < 0.48)
      for (const one of machines.filter(({ config }) => config.zone === machine.config.zone)) one.kill();
    else if (roll < 0.52) this.newMachine().start();
    else if (roll < 0.56) this.crashLeader();
    else if (fleet.leader !== null) await this.command().catch(rethrowBug);
  }

  private command(): Promise<void> {
    const { random } = this;
    const { operator } = this.checked;
    const { members } = this.fleet.view;
    const { id } = random.pick(members);
    const drained = members.filter(({ draining }) => draining).map((member) => member.id);
    const setPolicy = () => operator.setPolicy(random.pick(SETTINGS));
    return random.pick([
      ...[setPolicy, setPolicy, setPolicy],
      () => operator.remove(id),
      () => operator.drain(id),
      () => operator.cancelDrain(random.pick([...drained, id])),
      () => operator.demote(id),
      () => operator.promote(id),
      () => operator.replaceByStandby(id),
      () => operator.replace(id, this.newcomer()),
      () => operator.add(this.newcomer(), { role: 'join' }),
      () => operator.add(this.newcomer(), { role: random.pick(['voter', 'learner', 'reader']) }),
    ])();
  }

  /** A machine that was dismissed, or a new one that starts soon, late or only with others. */
  private newcomer(): Machine {
    const { checked, fleet, random } = this;
    const returning = [...checked.intent.dismissed.keys()]
      .map((url) => fleet.at(url))
      .find((one) => one?.memberId === 0);
    if (returning !== undefined && random.chance(0.3)) return returning;
    const machine = this.newMachine();
    if (random.chance(0.9)) fleet.clock.after(random.pick([1_000, 8_000, 45_000]), () => machine.start());
    return machine;
  }

  private newMachine(): Machine {
    const machine = this.fleet.add(1, { zone: this.random.pick(ZONES) })[0] as Machine;
    this.configureJoin(machine);
    return machine;
  }

  /** The machine asks all others for the cluster, and never bootstraps a second one. */
  private configureJoin(machine: Machine): void {
    const join = this.fleet.machines.flatMap(({ config }) => config.advertisePeerUrls);
    machine.config = { ...machine.config, initialCluster: [], join };
  }

  /** A member that has no connection to the machine could not tell its shutdown from a crash. */
  private shutDown(machine: Machine): void {
    const others = this.fleet.machines.filter((one) => one !== machine && one.peer !== null);
    if (others.every((one) => one.isConnectedTo(machine.memberId))) machine.stop();
  }

  private wipe(machine: Machine): void {
    machine.wipe();
    machine.mayRefuse = true;
    this.configureJoin(machine);
    machine.start();
  }

  private changeZone(machine: Machine): void {
    machine.kill();
    machine.config = { ...machine.config, zone: this.random.pick(ZONES) };
    machine.start();
  }

  private async flap(machine: Machine): Promise<void> {
    for (let time = 0; time < 4; time++) {
      machine.kill();
      await this.checked.run(2_000);
      machine.start();
      await this.checked.run(2_000);
    }
  }

  /** The crash comes shortly before or after the commit of the plan's first action. */
  private onPlan({ actions }: Plan): void {
    if (!this.crashesLeaders || actions.length === 0 || !this.random.chance(0.1)) return;
    this.fleet.clock.after(this.random.below(15), () => this.crashLeader());
  }

  private crashLeader(): void {
    this.injector.inject({ at: 0, kind: 'kill', target: 'leader', power: true, ms: 500 });
  }
}

/** A random command may be refused, or lose its leader. */
function rethrowBug(error: unknown): void {
  if (error instanceof TypeError || error instanceof RangeError) throw error;
}
