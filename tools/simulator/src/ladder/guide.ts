/**
 * An operator who follows the guide on a settled cluster, and reads what the commands and the status print. It keeps its own
 * list of machines. The invariants are `step-accepted`, `voters-as-documented`, `forecast-true` and `remedy-works`.
 */
import type { ClusterProblem, WhatIfOutcome } from '@understudy/protocol';
import type { Machine } from '../machines/machine.js';
import type { Random } from '../random.js';
import { Violation } from '../violation.js';
import type { CheckedFleet } from './checked-fleet.js';
import { ExpectedVoters } from './expected-voters.js';
import { expectRemedy } from './remedies.js';
import { Terminal } from './terminal.js';

/** Longer than a failover takes to begin. */
const QUIET_MS = 8_000;
const SETTLE_MS = 300_000;

interface Site {
  newMachine(): Machine;
  wipe(machine: Machine): void;
  crashLeader(): void;
  /** Makes commits slow for a few seconds, so that commands overlap with the leader's own work. */
  slowDown(): void;
}

export class Guide {
  readonly expected: ExpectedVoters;
  /** The machines that run, and that vote or may get a vote without a command. */
  readonly inService: Set<Machine>;
  /** The codes of the problems whose commands were run. */
  readonly remedied = new Set<string>();
  private readonly terminal: Terminal;
  /** What the last command has printed; undefined if the machines have changed since. */
  private outcome: WhatIfOutcome | undefined;
  private isRace = false;
  private forecastBy: Machine | null = null;

  /** All machines run, and the first `voters` have bootstrapped the cluster. */
  constructor(
    readonly checked: CheckedFleet,
    readonly random: Random,
    readonly site: Site,
    voters: number,
  ) {
    this.terminal = new Terminal(checked);
    this.inService = new Set(checked.fleet.machines);
    this.expected = new ExpectedVoters(voters);
    if (this.inService.size > voters) this.expected.standbyRegisters();
    this.terminal.history.push(`(${voters} voters of ${this.inService.size} machines)`);
  }

  get voters(): Machine[] {
    const { fleet } = this.checked;
    return fleet.voters.map((name) => fleet.machine(name));
  }

  get spares(): Machine[] {
    return [...this.inService].filter((machine) => !this.voters.includes(machine));
  }

  async ctl(...args: string[]): Promise<void> {
    this.isRace = false;
    this.forecastBy = this.checked.fleet.leader;
    const outcome = await this.terminal.forecast(args);
    await this.script(...args);
    this.outcome = outcome;
  }

  /** A command without a forecast, as from `etcdctl`. */
  async script(...args: string[]): Promise<void> {
    this.outcome = undefined;
    await this.terminal.run(args).catch((error: Error) => this.fail('step-accepted', error.message));
  }

  /** The leader crashes during the command, which may or may not take effect. */
  async interrupted(...args: string[]): Promise<void> {
    this.note('the leader crashes');
    this.site.slowDown();
    this.checked.fleet.clock.after(this.random.below(400), () => this.site.crashLeader());
    await this.terminal.run(args).catch(() => undefined);
    await this.wait();
  }

  /** Records something that no forecast could know. */
  note(event: string): void {
    this.terminal.history.push(`(${event})`);
    this.outcome = undefined;
  }

  /** Machines that start together compete for the votes, so a forecast can only know their number. */
  start(machines: readonly Machine[]): void {
    for (const machine of machines) machine.start();
    this.isRace = machines.length > 1;
  }

  stop(machine: Machine): void {
    this.note(`${machine.name} stops`);
    machine.kill();
    this.inService.delete(machine);
  }

  async wait(): Promise<void> {
    const { fleet, checker } = this.checked;
    const untilMs = fleet.clock.now + SETTLE_MS;
    await this.checked.run(QUIET_MS);
    while (fleet.leader === null || fleet.clock.now - checker.activeAtMs < QUIET_MS) {
      if (fleet.clock.now > untilMs) this.fail('becomes-idle', 'the leader keeps acting');
      await this.checked.run(1_000);
    }
  }

  /** Waits for the leader, and compares the voters with the manual and with the last forecast. */
  async verify(): Promise<void> {
    await this.wait();
    for (let waits = 0; waits < 12 && this.mismatch() !== undefined; waits++) await this.wait();
    const mismatch = this.mismatch();
    if (mismatch !== undefined) this.fail(...mismatch);
  }

  /** Runs the command of one problem of the status, or of one warning of the last command. */
  async followAdvice(): Promise<void> {
    const advised = [...(await this.terminal.problems()), ...(this.outcome?.warnings ?? [])].filter(this.isAdvice);
    if (advised.length === 0) return;
    const problem = this.random.pick(advised);
    this.remedied.add(problem.code);
    await expectRemedy(this.terminal, problem, async (args) => {
      const [, verb, word = ''] = args;
      await this.ctl(...args);
      if (word.startsWith('activeSize=')) this.expected.set(Number(word.split('=')[1]));
      if (verb === 'add') this.inService.add(this.checked.fleet.machine(word));
      await this.verify();
    });
  }

  /** The remedy for a lower tolerance asks for enough spares. With three zones, each may have only a minority. */
  private readonly isAdvice = ({ code, command }: ClusterProblem): boolean => {
    if (command === undefined || code !== 'less-tolerance') return command !== undefined;
    const size = Number(command.args[2]?.split('=')[1]);
    const zones = [...this.inService].map(({ config }) => config.zone);
    const hasThreeZones = new Set(this.checked.fleet.machines.map(({ config }) => config.zone)).size >= 3;
    const fitting = zones.filter((zone, at) => 2 * zones.slice(0, at + 1).filter((one) => one === zone).length < size);
    return (hasThreeZones ? fitting : zones).length >= size;
  };

  private mismatch(): [invariant: string, text: string] | undefined {
    const names = this.checked.fleet.voters.toSorted();
    const count = this.expected.among(this.inService.size);
    if (names.length !== count) return ['voters-as-documented', `${names} vote, and the manual says ${count}`];
    if (this.outcome === undefined || `${this.outcome.voters}` === `${names}`) return undefined;
    if (this.isRace && this.outcome.voters.length === count) return undefined;
    // A forecast cannot know the next leader, which keeps its vote if another voter of its zone can give one up.
    const { fleet } = this.checked;
    const zonesOf = (all: readonly string[]): string => `${all.map((name) => fleet.machine(name).config.zone).sort()}`;
    if (fleet.leader !== this.forecastBy && zonesOf(names) === zonesOf(this.outcome.voters)) return undefined;
    return ['forecast-true', `${names} vote, and the forecast was "${this.outcome.text}"`];
  }

  private fail(invariant: string, text: string): never {
    const { fleet } = this.checked;
    throw new Violation(invariant, `${text}, after: ${this.terminal.history.join('; ')}. Now: ${fleet.describe()}`);
  }
}
