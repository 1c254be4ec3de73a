/**
 * The log is never compacted beyond the state's last synced index, and no flush adds an entry to the state that is not
 * durable in the local log.
 */
import type { SnapshotMeta } from '@understudy/raft-core';
import { Violation } from '../violation.js';
import type { Check } from './check.js';
import type { Ledger } from './ledger.js';
import type { Observed } from './observed.js';

export class LogBehindState implements Check {
  readonly name = 'log-behind-state';

  constructor(private readonly ledger: Ledger) {}

  onCompact({ id }: Observed, index: number): void {
    const { stateIndex } = this.ledger.member(id);
    if (index <= stateIndex) return;
    throw new Violation(this.name, `member ${id} compacts its log to ${index}; its state is durable to ${stateIndex}`);
  }

  onStateDurable({ id, installing }: Observed, { index }: SnapshotMeta): void {
    const { durable, stateIndex } = this.ledger.member(id);
    // A compaction flushes without a new entry, also while the log has yet to follow an installed snapshot.
    if (installing || index === stateIndex || index <= durable.last) return;
    throw new Violation(this.name, `member ${id} has its state durable to ${index}; its log is to ${durable.last}`);
  }
}
