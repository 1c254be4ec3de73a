/** The status warns of a limit before it is reached, and the warning ends with its cause. */
import { randomBytes } from 'node:crypto';
import { KVService, LadderService, StatusCode } from '@understudy/protocol';
import { expect, onTestFinished, test, vi } from 'vitest';
import { CheckedFleet } from '../src/ladder/checked-fleet.js';
import { DirectClient } from '../src/machines/direct-client.js';
import { type Fleet, withFleet } from '../src/machines/fleet.js';
import type { Machine } from '../src/machines/machine.js';
import { allStandBy, begin, follower, MINUTE_MS, UNHURRIED } from './fleets.js';

vi.setConfig({ testTimeout: 600_000 });

/** A new member needs a snapshot. */
const SHORT_LOG = ['--snapshot-count=5', '--snapshot-catchup-entries=1'];
/** A copy of 2 MB takes longer than `learnerStall`. */
const SLOW_COPY = ['--learner-bytes-per-second=65536', '--policy=learnerStall=25s'];

function atLeader(fleet: Fleet) {
  const client = new DirectClient(fleet);
  const leader = () => fleet.leader as Machine;
  const success = Array.from({ length: 50 }, (_, at) => ({
    requestPut: KVService.methods.put.input.create({ key: Uint8Array.of(at + 1) }),
  }));
  return {
    write: () => fleet.done(client.call(leader(), KVService.methods.txn, { success })),
    compact: (revision: number) => fleet.done(client.call(leader(), KVService.methods.compact, { revision })),
    problems: async () =>
      (await fleet.done(client.call(leader(), LadderService.methods.clusterStatus)))?.problems?.items ?? [],
  };
}

test.each([
  ['quota-nearly-full', 100_000, 2 ** 30],
  ['memory-nearly-full', 2 ** 30, 100_000],
])('%s is in the status and the log before a write fails, and its command ends it', (code, quota, memory) =>
  withFleet({ voters: 1, flags: [...UNHURRIED, `--quota-backend-bytes=${quota}`] }, async (fleet) => {
    for (const machine of fleet.add(1)) machine.memoryLimit = { heapBytes: memory, totalBytes: memory };
    await begin(fleet, 1);
    const warn = vi.spyOn(fleet.leading.member.logger, 'warn');
    onTestFinished(() => warn.mockRestore());
    const { write, compact, problems } = atLeader(fleet);
    const warning = async () => (await problems()).find((problem) => problem.code.endsWith('nearly-full'));
    while ((await warning()) === undefined) expect(await write()).not.toBeNull();
    expect(await write()).not.toBeNull();
    await fleet.run(MINUTE_MS);
    expect(warn.mock.calls).toEqual([[{ code }, expect.stringContaining('ctl compact')]]);
    const [verb, revision] = (await warning())?.command?.args ?? [];
    expect([verb, await compact(Number(revision))]).toEqual(['compact', expect.anything()]);
    await fleet.run(MINUTE_MS);
    expect(await warning()).toBeUndefined();
  }),
);

test('a new leader of an old cluster reports that it does not compact yet, and a young cluster does not', () =>
  withFleet({ voters: 1, flags: [...UNHURRIED, '--auto-compaction-retention=3m'] }, async (fleet) => {
    const [first] = fleet.add(1);
    await begin(fleet, 1);
    const { write, problems } = atLeader(fleet);
    const isReportedAfter = async (minutes: number) => {
      await fleet.run(minutes * MINUTE_MS);
      await write();
      return (await problems()).some(({ code }) => code === 'compaction-delayed');
    };
    expect([await isReportedAfter(1), await isReportedAfter(3)]).toEqual([false, false]);
    fleet.add(1)[0]?.start();
    await fleet.run(MINUTE_MS / 2);
    first?.leave();
    expect([await isReportedAfter(1), await isReportedAfter(3)]).toEqual([true, false]);
  }));

test('few descriptors are reported at once, and a full heap only if it stays full', () =>
  withFleet({ voters: 1, flags: UNHURRIED }, async (fleet) => {
    const [machine] = fleet.add(1) as [Machine];
    await begin(fleet, 1);
    const codesAfter = async (minutes: number, share: number) => {
      machine.processUsage = { heap: share, descriptors: share };
      await fleet.run(minutes * MINUTE_MS);
      return (await atLeader(fleet).problems()).map(({ code }) => code);
    };
    expect(await codesAfter(4, 0.9)).toEqual(['few-descriptors']);
    expect(await codesAfter(1, 0.5)).toEqual([]);
    expect(await codesAfter(4, 0.9)).toEqual(['few-descriptors']);
    expect(await codesAfter(2, 0.9)).toEqual(['heap-nearly-full', 'few-descriptors']);
  }));

/** Starts a cluster with 2 MB of values, and a learner. */
async function beginWithLearner(fleet: Fleet): Promise<Machine> {
  const [leader] = fleet.add(1) as [Machine];
  await begin(fleet, 1);
  const client = new DirectClient(fleet);
  for (let key = 1; key <= 20; key++) {
    const put = { key: Uint8Array.of(key), value: randomBytes(100_000) };
    await fleet.done(client.call(leader, KVService.methods.put, put));
  }
  const [learner] = fleet.add(1) as [Machine];
  await new CheckedFleet(fleet).operator.add(learner, { role: 'learner', addedAs: learner.name });
  learner.start();
  await fleet.until('it is a member', MINUTE_MS, () => learner.memberId !== 0);
  return learner;
}

/** The learner's disk has space for half of the values. */
async function beginWithSmallLearner(fleet: Fleet): Promise<Machine> {
  const learner = await beginWithLearner(fleet);
  learner.files.capacityBytes = learner.files.usedBytes + 1_000_000;
  await fleet.run(MINUTE_MS);
  return learner;
}

/** Resolves with the answer or the error. */
function readLocally(fleet: Fleet, machine: Machine): Promise<unknown> {
  const { range } = KVService.methods;
  const request = range.input.create({ key: Uint8Array.of(1), serializable: true });
  const answer = machine.call(({ dispatcher }) => dispatcher.unary(range, request, { raw: null, timeoutMs: 1000 }));
  return fleet.done(answer.catch((error: unknown) => error));
}

test('a copy that keeps failing is reported with its cause, until one succeeds', () =>
  withFleet({ voters: 1, flags: [...UNHURRIED, ...SHORT_LOG] }, async (fleet) => {
    const learner = await beginWithSmallLearner(fleet);
    const { problems } = atLeader(fleet);
    for (let look = 0; look < 10; look++) {
      await fleet.run(17_000);
      const found = await problems();
      expect(found.find(({ code }) => code === 'copy-failing')?.text).toMatch(/^m2 .*ENOSPC/);
    }
    await fleet.run(10 * MINUTE_MS);
    expect(await problems()).toContainEqual(expect.objectContaining({ code: 'stalled', machine: 'm2' }));
    learner.files.capacityBytes = Number.POSITIVE_INFINITY;
    await fleet.run(5 * MINUTE_MS);
    expect(await problems()).toEqual([]);
  }));

test.each([
  { crashes: 1, codes: [] },
  { crashes: 8, codes: ['copy-failing'] },
])(
  'a slow copy that is interrupted $crashes times has the problems $codes, and none when it ends',
  ({ crashes, codes }) =>
    withFleet({ voters: 1, flags: [...UNHURRIED, ...SHORT_LOG, ...SLOW_COPY] }, async (fleet) => {
      const learner = await beginWithLearner(fleet);
      const { problems } = atLeader(fleet);
      await fleet.run(20_000);
      for (let crash = 0; crash < crashes; crash++) {
        learner.kill();
        learner.start();
        await fleet.run(20_000);
      }
      expect((await problems()).map(({ code }) => code).sort()).toEqual(codes);
      await fleet.run(3 * MINUTE_MS);
      expect(await problems()).toEqual([]);
    }),
);

test('a learner without a copy refuses a serializable read, instead of finding no key', () =>
  withFleet({ voters: 1, flags: [...UNHURRIED, ...SHORT_LOG] }, async (fleet) => {
    const learner = await beginWithSmallLearner(fleet);
    expect(await readLocally(fleet, learner)).toMatchObject({ code: StatusCode.UNAVAILABLE, retryable: true });
    learner.files.capacityBytes = Number.POSITIVE_INFINITY;
    await fleet.run(2 * MINUTE_MS);
    expect(await readLocally(fleet, learner)).toMatchObject({ count: 1 });
  }));

test('a learner that is removed before it has a copy keeps no data that the cluster may lack', () =>
  withFleet({ voters: 1, flags: [...UNHURRIED, ...SHORT_LOG] }, async (fleet) => {
    const learner = await beginWithSmallLearner(fleet);
    await new CheckedFleet(fleet).operator.remove(learner.memberId);
    await allStandBy(fleet, 1);
    expect((await atLeader(fleet).problems()).map(({ code }) => code)).toEqual(['standby-drained']);
  }));

test('a voter that has missed its own removal keeps data that the cluster may lack', () =>
  withFleet({ voters: 3, flags: UNHURRIED }, async (fleet) => {
    fleet.add(3);
    await begin(fleet, 3);
    const voter = fleet.machine(follower(fleet));
    const { memberId } = voter;
    voter.kill();
    await new CheckedFleet(fleet).operator.remove(memberId);
    voter.start();
    await allStandBy(fleet, 1);
    expect(await atLeader(fleet).problems()).toContainEqual(
      expect.objectContaining({ code: 'data-set-aside', machine: voter.name }),
    );
  }));
