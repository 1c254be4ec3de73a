import { expect, it } from 'vitest';
import type { RaftLog } from '../src/contracts/raft-log.js';
import { LogSizes } from '../src/log/log-sizes.js';

it('a lag in bytes tells few large entries from many small ones', () => {
  const sizes = new LogSizes({ firstIndex: () => 1 } as RaftLog, 0);
  sizes.add(10, 999_000);
  sizes.mark(10, sizes.totalBytes);
  sizes.add(100, 0);
  expect([0, 5, 10, 60, 110].map((match) => sizes.bytesAfter(match, 110))).toEqual([
    1_010_000, 510_000, 10_000, 5000, 0,
  ]);
});
