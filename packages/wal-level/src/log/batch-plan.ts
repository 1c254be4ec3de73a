/**
 * Group commit: combines many queued writes into one with the same result. If entries overlap, the later write wins,
 * and the replaced entries are never written. Pure.
 */
import assert from 'node:assert/strict';
import type { Entry, HardState, SnapshotMeta } from '@understudy/raft-core';
import type { InstallIntent, LogWrite } from '@understudy/raft-node';
import type { StoredRecovery } from '../records/log-state.js';

export type InstallChange =
  { readonly kind: 'none' } | { readonly kind: 'begin'; readonly intent: InstallIntent } | { readonly kind: 'end' };

const NO_CHANGE: InstallChange = Object.freeze({ kind: 'none' });

export class BatchPlan {
  /** Contiguous; each is the last one written at its index. */
  readonly entries: Entry[] = [];
  hardState: HardState | null = null;
  snapshot: SnapshotMeta | null = null;
  install: InstallChange = NO_CHANGE;
  /** Undefined if it does not change. */
  recovery: StoredRecovery | null | undefined = undefined;
  /** Entries up to here are to be deleted; 0 for none. */
  compactThrough = 0;
  // The last index of the log without `entries`.
  #baseIndex: number;
  // Nothing at or below it is replaced.
  #floorIndex: number;

  /** `anchorIndex` and `lastIndex` are those of the log that the plan is applied to. */
  constructor(anchorIndex: number, lastIndex: number) {
    this.#floorIndex = anchorIndex;
    this.#baseIndex = lastIndex;
  }

  get lastIndex(): number {
    return this.entries.at(-1)?.index ?? this.#baseIndex;
  }

  write(write: LogWrite): void {
    if (write.hardState !== null) this.hardState = write.hardState;
    if (write.snapshot !== null) this.#restart(write.snapshot);
    const first = write.entries[0];
    if (first === undefined) return;
    this.#cutAt(first.index);
    for (const entry of write.entries) this.entries.push(entry);
  }

  beginInstall(intent: InstallIntent): void {
    this.install = { kind: 'begin', intent };
  }

  abandonInstall(): void {
    this.install = { kind: 'end' };
  }

  compact(index: number): void {
    if (index <= this.#floorIndex) return;
    const firstNew = this.entries[0]?.index ?? this.#baseIndex + 1;
    assert(index < firstNew, `compaction at ${index}, but entries from ${firstNew} on are not durable yet`);
    this.compactThrough = index;
    this.#floorIndex = index;
  }

  #restart(snapshot: SnapshotMeta): void {
    assert(
      snapshot.index >= this.#floorIndex,
      `snapshot at ${snapshot.index}, but the log begins after ${this.#floorIndex}`,
    );
    this.entries.length = 0;
    this.snapshot = snapshot;
    this.install = { kind: 'end' };
    this.compactThrough = 0;
    this.#baseIndex = snapshot.index;
    this.#floorIndex = snapshot.index;
  }

  /** Makes `index` the next one to be appended. */
  #cutAt(index: number): void {
    if (index <= this.#floorIndex)
      assert.fail(`entry ${index} to append, but the log begins after ${this.#floorIndex}`);
    if (index > this.lastIndex + 1) assert.fail(`entry ${index} to append, but the log ends at ${this.lastIndex}`);
    const planned = this.entries[0]?.index;
    if (planned !== undefined) this.entries.length = Math.max(0, index - planned);
  }
}
