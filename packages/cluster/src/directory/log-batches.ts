/** Reads a log that no node is running on. */
import { promisify } from 'node:util';
import type { Entry } from '@understudy/raft-core';
import type { WalLevel } from '@understudy/wal-level';

const READ_BYTES = 4 * 1024 * 1024;

/** Reads the entries after `index`, a few megabytes at a time. */
export async function* batchesAfter(log: WalLevel, index: number): AsyncGenerator<readonly Entry[]> {
  for (let next = index + 1; next <= log.lastIndex();) {
    const entries = log.entries(next, log.lastIndex() + 1, READ_BYTES);
    if (entries === 'pending') {
      await promisify(log.fetch).call(log, next, log.lastIndex() + 1, READ_BYTES);
      continue;
    }
    if (typeof entries === 'string') throw new Error(`entry ${next} is ${entries}`);
    yield entries;
    next += entries.length;
  }
}
