/** The budget of one call, whose free memory a test sets. */
import type { CallMemory } from '@understudy/rpc-server';

export class TestMemory implements CallMemory {
  heldBytes = 0;
  keptBytes = 0;
  queuedBytes = 0;
  maxKeptBytes = Number.POSITIVE_INFINITY;
  /** What `wait` was called with, and has not resolved for. */
  readonly waiting = new Map<() => void, number>();

  constructor(
    readonly maxBytes: number,
    /** What others leave for this call. */
    private freeBytes = maxBytes,
  ) {}

  setFree(bytes: number): void {
    this.freeBytes = bytes;
    for (const [resolve, wanted] of this.waiting) if (this.take(wanted) && this.waiting.delete(resolve)) resolve();
  }

  take(bytes: number): boolean {
    if (this.heldBytes + bytes > this.freeBytes) return false;
    this.heldBytes += bytes;
    return true;
  }

  async wait(bytes: number): Promise<void> {
    if (!this.take(bytes)) await new Promise<void>((resolve) => this.waiting.set(resolve, bytes));
  }

  give(bytes: number): void {
    this.heldBytes -= bytes;
  }

  keep(bytes: number): boolean {
    if (bytes > 0 && this.keptBytes + bytes > this.maxKeptBytes) return false;
    this.keptBytes += bytes;
    return true;
  }

  queue(bytes: number): void {
    this.queuedBytes += bytes;
  }
}

/** For a read that is not about memory. */
export const UNLIMITED = { demand: (): void => undefined };
