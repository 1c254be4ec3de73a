/** The background tasks of a member. They stop together, before its node does. */
import { repeat, type TickSource } from '../repeat.js';

export interface Task {
  stop(): void;
}

export class Tasks implements Task {
  readonly #ticks: TickSource;
  readonly #running: Task[] = [];
  readonly #startupChecks: (() => Promise<void>)[] = [];

  constructor(ticks: TickSource) {
    this.#ticks = ticks;
  }

  /** Takes over a task that has started, and returns it. */
  add<T extends Task>(task: T): T {
    this.#running.push(task);
    return task;
  }

  every(intervalMs: number, work: () => void): void {
    this.add({ stop: repeat(this.#ticks, intervalMs, work) });
  }

  /** `check` rejects if the member must not serve clients. */
  beforeServing(check: () => Promise<void>): void {
    this.#startupChecks.push(check);
  }

  async runStartupChecks(): Promise<void> {
    for (const check of this.#startupChecks) await check();
  }

  stop(): void {
    for (const task of this.#running.splice(0)) task.stop();
  }
}
