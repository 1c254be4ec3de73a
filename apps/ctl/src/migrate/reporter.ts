// What a migration tells its operator: news on stdout, and on stderr what it waits for.
import { type Io, lineWriter } from '../io.js';
import { visible } from '../output/visible-text.js';

const REPEAT_MS = 10_000;

export class Reporter {
  readonly #io: Io;
  readonly #saidAtMs = new Map<string, number>();
  readonly #warnings = new Set<string>();

  constructor(io: Io) {
    this.#io = io;
  }

  say(line: string): void {
    lineWriter(this.#io.stdout)(visible(line));
  }

  /** Each warning is given once. */
  warn(text: string): void {
    if (!this.#warnings.has(text)) lineWriter(this.#io.stderr)(visible(`Warning: ${text}`));
    this.#warnings.add(text);
  }

  /** For an obstacle that is met again and again: the same line is repeated only after a while. */
  waiting(line: string): void {
    const nowMs = performance.now();
    for (const [said, atMs] of this.#saidAtMs) if (nowMs - atMs >= REPEAT_MS) this.#saidAtMs.delete(said);
    if (this.#saidAtMs.has(line)) return;
    this.#saidAtMs.set(line, nowMs);
    lineWriter(this.#io.stderr)(visible(line));
  }
}

export function secondsSince(beganMs: number): string {
  return `${((performance.now() - beganMs) / 1000).toFixed(1)} s`;
}
