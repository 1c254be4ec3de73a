import type { CompactionRequest } from '@understudy/protocol';
import { MemoryDisk } from '@understudy/store/testing';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { AutoCompaction } from '../../src/maintenance/auto-compaction.js';
import type { Member } from '../../src/member/member.js';
import { createLogger } from '../../src/telemetry/logger.js';

const MINUTE_MS = 60_000;

/** The parts of a member that it uses; a compaction is applied at once. */
const mvcc = { revision: 1, compactedRevision: 0 };
const node = { isLeader: true };
const propose = async (_command: unknown, { revision }: CompactionRequest): Promise<object> => {
  mvcc.compactedRevision = revision;
  return { ok: true };
};
const migration = { isClosed: false };
const member = { state: { mvcc, ladder: { migration } }, node, propose } as unknown as Member;
const logger = createLogger('n', 'silent', 'json');
let disk = new MemoryDisk();

const HOURLY = { mode: 'periodic', retentionMs: 60 * MINUTE_MS } as const;

type Policy = ConstructorParameters<typeof AutoCompaction>[1];

const start = (policy: Policy, clusterId = 1): AutoCompaction =>
  new AutoCompaction(member, policy, logger, { disk, folder: '/member', clusterId });

/** One process, during which there is a new revision each second. */
async function run(seconds: number, policy: Policy = HOURLY, clusterId = 1): Promise<void> {
  const compaction = start(policy, clusterId);
  for (let second = 0; second < seconds; second++) {
    await vi.advanceTimersByTimeAsync(1000);
    mvcc.revision += 1;
  }
  compaction.stop();
}

beforeEach(() => {
  disk = new MemoryDisk();
  vi.useFakeTimers();
  Object.assign(mvcc, { revision: 1, compactedRevision: 0 });
  node.isLeader = true;
});
afterEach(() => vi.useRealTimers());

it('by revisions keeps the configured number of them, and checks every five minutes', async () => {
  const compaction = start({ mode: 'revision', retentionRevisions: 100 });
  mvcc.revision = 100;
  await vi.advanceTimersByTimeAsync(5 * MINUTE_MS);
  expect(mvcc.compactedRevision).toBe(0);
  mvcc.revision = 1000;
  await vi.advanceTimersByTimeAsync(4 * MINUTE_MS);
  expect(mvcc.compactedRevision).toBe(0);
  await vi.advanceTimersByTimeAsync(MINUTE_MS);
  expect(mvcc.compactedRevision).toBe(900);
  compaction.stop();
  mvcc.revision = 2000;
  await vi.advanceTimersByTimeAsync(5 * MINUTE_MS);
  expect(mvcc.compactedRevision).toBe(900);
});

it('by time compacts to the last revision of a check that is older than the retention', async () => {
  const compaction = start({ mode: 'periodic', retentionMs: 60 * MINUTE_MS });
  for (let check = 1; check <= 10; check += 1) {
    mvcc.revision = 10 * check;
    await vi.advanceTimersByTimeAsync(6 * MINUTE_MS);
  }
  expect(mvcc.compactedRevision).toBe(0);
  // The first check is an hour old.
  await vi.advanceTimersByTimeAsync(6 * MINUTE_MS);
  expect(mvcc.compactedRevision).toBe(10);
  await vi.advanceTimersByTimeAsync(12 * MINUTE_MS);
  expect(mvcc.compactedRevision).toBe(30);
  compaction.stop();
});

it('is done only by the leader', async () => {
  const compaction = start({ mode: 'revision', retentionRevisions: 1 });
  node.isLeader = false;
  mvcc.revision = 1000;
  await vi.advanceTimersByTimeAsync(10 * MINUTE_MS);
  expect(mvcc.compactedRevision).toBe(0);
  compaction.stop();
});

it.for([20, 290, 2000])(
  'by time works if the member restarts every %i seconds, and is never early',
  async (seconds) => {
    while (mvcc.revision < 7200) {
      await run(seconds);
      expect(mvcc.compactedRevision).toBeLessThanOrEqual(Math.max(0, mvcc.revision - 3600));
    }
    expect(mvcc.compactedRevision).toBeGreaterThan(mvcc.revision - 1.4 * 3600);
  },
);

it('by revisions works if the member restarts every minute', async () => {
  for (let minute = 0; minute < 8; minute++) await run(60, { mode: 'revision', retentionRevisions: 100 });
  expect(mvcc.compactedRevision).toBeGreaterThan(100);
});

it('by time is done at once by a follower that restarts and leads', async () => {
  node.isLeader = false;
  await run(5000);
  node.isLeader = true;
  await run(1);
  expect(mvcc.compactedRevision).toBeGreaterThan(1000);
});

it('does not believe the clock of the system', async () => {
  await run(1000);
  vi.setSystemTime(Date.now() + 365 * 24 * 60 * MINUTE_MS);
  await run(1000);
  expect(mvcc.compactedRevision).toBe(0);
});

it.for(['damaged', 'of another cluster'])('begins anew if its timeline is %s', async (fault) => {
  await run(3500);
  const saved = Buffer.from((await disk.read('/member/revision-timeline')) ?? []).toString();
  const changed = saved.replace('"nowMs":3', '"nowMs":7');
  if (fault === 'damaged') await disk.write('/member/revision-timeline', changed, { sync: true });
  const clusterId = fault === 'damaged' ? 1 : 2;
  await run(3500, HOURLY, clusterId);
  expect(mvcc.compactedRevision).toBe(0);
  await run(1000, HOURLY, clusterId);
  expect(mvcc.compactedRevision).toBeGreaterThan(3500);
});

it('writes nothing while there is nothing to wait for', async () => {
  const compaction = start(HOURLY);
  await vi.advanceTimersByTimeAsync(70 * MINUTE_MS);
  const write = vi.spyOn(disk, 'write');
  await vi.advanceTimersByTimeAsync(70 * MINUTE_MS);
  expect(write).not.toHaveBeenCalled();
  compaction.stop();
});
