/** The status warns of a limit before it is reached, and the warning ends with its cause. */
import { KVService, LadderService } from '@understudy/protocol';
import { expect, onTestFinished, test, vi } from 'vitest';
import { DirectClient } from '../src/machines/direct-client.js';
import { type Fleet, withFleet } from '../src/machines/fleet.js';
import type { Machine } from '../src/machines/machine.js';
import { begin, MINUTE_MS, UNHURRIED } from './fleets.js';

vi.setConfig({ testTimeout: 600_000 });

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
