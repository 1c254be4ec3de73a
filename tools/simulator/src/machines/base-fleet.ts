/** Machines on one network and on virtual time, whatever they run. It advances the time, and keeps the first failure. */
import { EventEmitter } from 'node:events';
import { Random } from '../random.js';
import type { Violation } from '../violation.js';
import { VirtualClock } from '../virtual-clock.js';
import type { BaseMachine } from './base-machine.js';
import { Net } from './net/net.js';
import { advance, onVirtualTime } from './virtual-globals.js';
import { ofThisProcess } from './virtual-process.js';

/** A condition is checked a thousand times within its time limit, but not more often than this. */
const MIN_LOOK_MS = 20;
const LOOKS = 1_000;

/** A fleet without its events, which depend on what the machines run. */
export type AnyFleet = Omit<BaseFleet, keyof EventEmitter>;

export abstract class BaseFleet<
  Machine extends BaseMachine = BaseMachine,
  Events extends Record<keyof Events, unknown[]> = Record<never, never>,
> extends EventEmitter<Events> {
  readonly random: Random;
  readonly net: Net;
  readonly machines: Machine[] = [];
  protected failure: unknown = null;

  /** Fleets that share a clock have separate networks, with the same addresses. */
  constructor(
    seed: number,
    readonly clock = new VirtualClock(),
  ) {
    super();
    this.random = Random.of(seed, 'fleet');
    this.net = new Net(clock, Random.of(seed, 'net'));
  }

  /** What each machine does now, for the message of a failure. */
  abstract describe(): string;

  /** Runs code with the fleet's clocks and timers, and ends the fleet. Rejects if a machine has failed. */
  simulate(run: () => Promise<void>): Promise<void> {
    return onVirtualTime(this.clock, this.random, async () => {
      try {
        await run();
        this.judge();
      } finally {
        await this.end();
      }
    });
  }

  /** No data passes between `side` and the others of `among`, until the network is healed. */
  cutOff(side: readonly BaseMachine[], among: readonly BaseMachine[] = this.machines): void {
    for (const other of among.filter((machine) => !side.includes(machine))) {
      for (const { name } of side) {
        this.net.silence(name, other.name);
        this.net.silence(other.name, name);
      }
    }
  }

  /** A timer of the calling process. */
  pause(ms: number): Promise<void> {
    return new Promise((resolve) => this.clock.after(ms, ofThisProcess(resolve)));
  }

  /** A machine has failed, which ends the run. */
  failed(machine: BaseMachine, error: unknown): void {
    this.failure ??= new Error(`${machine.name} fails at ${this.clock.now} ms`, { cause: error });
  }

  /** A check in the background has found a violation, which ends the run. */
  violated(violation: Violation): void {
    this.failure ??= violation;
  }

  judge(): void {
    if (this.failure !== null) throw this.failure;
  }

  /** Kills every process, and closes the network. */
  async end(): Promise<void> {
    for (const machine of this.machines) machine.kill();
    await this.net.end();
  }

  async run(ms: number): Promise<void> {
    await advance(this.clock, this.clock.now + ms);
    this.judge();
  }

  /** Runs until the condition is true; throws if that takes longer than `withinMs`. */
  async until(what: string, withinMs: number, holds: () => boolean): Promise<void> {
    const lookMs = lookWithin(withinMs);
    const untilMs = this.clock.now + withinMs;
    while (!holds()) {
      if (this.clock.now >= untilMs) throw new Error(`not so within ${withinMs} ms: ${what}; ${this.describe()}`);
      await this.run(lookMs);
    }
  }

  /** Runs for `ms`; throws as soon as the condition is false. */
  async always(what: string, ms: number, holds: () => boolean): Promise<void> {
    const lookMs = lookWithin(ms);
    const untilMs = this.clock.now + ms;
    while (this.clock.now < untilMs) {
      if (!holds()) throw new Error(`not so at ${this.clock.now} ms: ${what}; ${this.describe()}`);
      await this.run(lookMs);
    }
  }

  /** Advances the time until the work is done. */
  async done<T>(work: Promise<T>, withinMs = 20_000): Promise<T> {
    let over = false;
    const settled = (): void => {
      over = true;
    };
    work.then(settled, settled);
    await this.until('a command is over', withinMs, () => over);
    return work;
  }
}

function lookWithin(ms: number): number {
  return Math.max(MIN_LOOK_MS, ms / LOOKS);
}
