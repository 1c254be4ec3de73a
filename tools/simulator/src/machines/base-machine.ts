/** A machine with its disk and at most one process, whatever program that runs: a server, or a replica of the library. */
import { MemoryFile, MemoryFiles } from '@understudy/store/testing';
import type { AnyFleet } from './base-fleet.js';
import { Drive } from './drive.js';
import { COMMON_CLOCKS, VirtualProcess } from './virtual-process.js';

const LATENCY_MS = 1;
/** The share of calls to a paused process that it reads before the messages of its peers. */
const OVERTAKES = 0.5;
const BOOT_ID = '/proc/sys/kernel/random/boot_id';
/** After a process has ended because of its drive. */
export const RESTART_MS = 500;

/** The connection ended without an answer. */
export class HungUp extends Error {
  override readonly name = 'HungUp';

  constructor(machine: string) {
    super(`${machine} hung up`);
  }
}

interface Stoppable {
  stop(): Promise<void>;
}

export abstract class BaseMachine<Program extends Stoppable = Stoppable> {
  files = new MemoryFiles();
  readonly drive = new Drive();
  /** What `performance.now()` shows when its process starts; null for the clock that all share. */
  uptimeMs: number | null = null;
  /** What `Date.now()` shows at the beginning of the run. */
  epochMs = COMMON_CLOCKS.epochMs;
  private boots = 0;
  /** A kill also ends the attempts of the service manager to start the server again. */
  private kills = 0;
  protected process: VirtualProcess | null = null;
  /** Null until it has started. */
  protected program: Program | null = null;
  protected stopping = false;
  /** To be started as soon as it has stopped. */
  protected startsAgain = false;
  /** Waiting external calls, as functions that end them without an answer. */
  private readonly calls = new Set<() => void>();

  constructor(
    protected readonly fleet: AnyFleet,
    /** Unique in the fleet. A machine that takes over a member's disk may run with that member's `--name`. */
    readonly name: string,
  ) {}

  /** The host name of its address. */
  abstract get hostName(): string;

  get running(): boolean {
    return this.process !== null;
  }

  /** The code that runs now is that of its process. */
  get isCurrent(): boolean {
    return this.process !== null && this.process === VirtualProcess.current;
  }

  start(): void {
    if (this.process !== null) {
      this.startsAgain = this.stopping;
      return;
    }
    const { now } = this.fleet.clock;
    const monotonicMs = this.uptimeMs === null ? 0 : this.uptimeMs - now;
    const process = new VirtualProcess(this.name, { monotonicMs, epochMs: this.epochMs });
    this.process = process;
    this.fleet.net.place(this.name, this.hostName);
    const { drive, files } = this;
    drive.failedWrite = false;
    drive.logWaitsSinceMs = null;
    // The file is never synced, so a power cut takes it.
    if (files.get(BOOT_ID) === undefined)
      files.set(BOOT_ID, new MemoryFile(Buffer.from(`${++this.boots}`.padStart(32, '0'))));
    this.launch(process);
  }

  /** Stops the program, as a signal does. One that is still starting is killed. */
  stop(): void {
    const { program } = this;
    this.stopping = program !== null;
    if (program === null) this.kill();
    else this.happens(() => void program.stop());
  }

  /** Ends the process at once. Without power, unsynced data is lost, and no connection is closed. */
  kill({ power = true } = {}): void {
    const { process } = this;
    this.kills++;
    if (process === null) return;
    process.end();
    if (power) {
      this.files.closeAll();
      this.fleet.net.closeAll(process);
      for (const hungUp of this.calls) hungUp();
    } else {
      this.files.crash((unsynced) => this.fleet.random.integer(0, unsynced));
      this.fleet.net.unplug(this.name);
    }
    this.calls.clear();
    this.process = null;
    this.program = null;
    this.stopping = false;
    this.startsAgain = false;
  }

  /** Kills the process. Its service manager restarts it after `downMs`, unless it is stopped or killed meanwhile. */
  crash(downMs: number, { power = true } = {}): void {
    this.kill({ power });
    const { kills } = this;
    this.fleet.clock.after(downMs, () => kills === this.kills && this.start());
  }

  /** Ends the process; everything on the disk is lost, or replaced by these files. */
  wipe(files = new MemoryFiles()): void {
    this.kill();
    this.files = files;
    this.drive.fullSinceMs = null;
  }

  /** Pauses the process: after `resume`, it first handles everything that arrived meanwhile. */
  pause(): void {
    this.process?.pause();
  }

  resume(): void {
    this.process?.resume((work) => this.fleet.clock.after(0, work));
  }

  /** Moves the wall clock, also for a running process. The monotonic clock is not affected. */
  stepClock(byMs: number): void {
    this.epochMs += byMs;
    if (this.process !== null) this.process.clocks = { ...this.process.clocks, epochMs: this.epochMs };
  }

  /** Reads something of the program that depends on its clocks. */
  inspect<T>(read: () => T): T {
    return this.process === null ? read() : this.process.inspect(read);
  }

  /** Starts the program in a new process. */
  protected abstract launch(process: VirtualProcess): void;

  /** An external call. Rejects with HungUp if `work` returns null, or the process ends first. */
  protected request<T>(work: () => Promise<T> | null): Promise<T> {
    const { clock } = this.fleet;
    return new Promise<T>((resolve, reject) => {
      const hungUp = (): void => clock.after(LATENCY_MS, () => reject(new HungUp(this.name)));
      if (this.process === null) return hungUp();
      this.calls.add(hungUp);
      const first = this.process.standsStill && this.fleet.random.chance(OVERTAKES);
      const answer = (settle: () => void): void => {
        this.calls.delete(hungUp);
        // This is no longer an event of the machine.
        clock.after(LATENCY_MS, settle);
      };
      this.happens(() => {
        const working = work();
        if (working === null) return answer(() => reject(new HungUp(this.name)));
        working.then(
          (result) => answer(() => resolve(result)),
          (error: unknown) => answer(() => reject(error)),
        );
      }, first);
    });
  }

  /** Runs external events as events of the machine's process. */
  protected happens(work: () => void, first = false): void {
    const { process } = this;
    if (process !== null) this.fleet.clock.after(0, () => process.run(work, first));
  }

  protected stopped(): void {
    const { startsAgain } = this;
    this.kill();
    if (startsAgain) this.start();
  }
}
