/**
 * One of many processes on the same virtual clock, with its timers, disk operations and received messages. After a
 * kill, none of these happen; during a pause, they wait. Everything that passes from one process to another is a
 * separate event.
 */

/** What the two clocks of a process show, beyond the virtual time. */
export interface ProcessClocks {
  /** `performance.now()` */
  readonly monotonicMs: number;
  /** `Date.now()` */
  readonly epochMs: number;
}

/** Of the driver of the simulation, and of processes that have none of their own. */
export const COMMON_CLOCKS: ProcessClocks = { monotonicMs: 0, epochMs: 1_800_000_000_000 };

export class VirtualProcess {
  /** The process whose code runs now; null for the driver of the simulation. */
  static current: VirtualProcess | null = null;
  /** Work that waits for the end of a pause; null if the process is not paused. */
  private held: (() => void)[] | null = null;
  private over = false;
  private readonly resources: (() => void)[] = [];

  constructor(
    readonly host: string,
    public clocks = COMMON_CLOCKS,
  ) {}

  get alive(): boolean {
    return !this.over;
  }

  get standsStill(): boolean {
    return this.held !== null;
  }

  /** After a pause, a process reads its sockets in any order: `first` is done before what arrived earlier. */
  run(work: () => void, first = false): void {
    if (this.over) return;
    if (this.held !== null) {
      if (first) this.held.unshift(work);
      else this.held.push(work);
      return;
    }
    VirtualProcess.current = this;
    work();
  }

  /** For the driver: reads something of the process with the clocks of that process, also during a pause. */
  inspect<T>(read: () => T): T {
    const { current } = VirtualProcess;
    VirtualProcess.current = this;
    try {
      return read();
    } finally {
      VirtualProcess.current = current;
    }
  }

  /** Registers a resource that the system frees with the process. */
  owns(free: () => void): void {
    this.resources.push(free);
  }

  end(): void {
    this.over = true;
    this.held = null;
    for (const free of this.resources) free();
    this.resources.length = 0;
  }

  pause(): void {
    this.held ??= [];
  }

  /** `soon` runs each piece of work in an event of its own. */
  resume(soon: (work: () => void) => void): void {
    const held = this.held ?? [];
    this.held = null;
    for (const work of held) soon(() => this.run(work));
  }
}

/** The same work, bound to the present process. */
export function ofThisProcess(work: () => void): () => void {
  const { current } = VirtualProcess;
  return current === null ? work : () => current.run(work);
}
