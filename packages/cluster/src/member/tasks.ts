/** The background tasks of a member. They stop together, before its node does. */
import { repeat, type TickSource } from '../runtime/repeat.js';

interface Task {
  stop(): void;
}

export class Tasks implements Task {
  readonly #ticks: TickSource;
  readonly #running: Task[] = [];
  readonly #startupChecks: (() => Promise<void>)[] = [];
  readonly #lastSteps: (() => Promise<void>)[] = [];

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

  /** `step` runs at a clean shutdown, while the node still does. It limits its own time, and never rejects. */
  beforeShutdown(step: () => Promise<void>): void {
    this.#lastSteps.push(step);
  }

  /** Call it just before `stop`. Null if there is nothing to wait for. */
  finish(): Promise<unknown> | null {
    return this.#lastSteps.length === 0 ? null : Promise.all(this.#lastSteps.map((step) => step()));
  }

  stop(): void {
    for (const task of this.#running.splice(0)) task.stop();
  }
}
