import { cp, rm } from 'node:fs/promises';
import { promisify } from 'node:util';
import {
  ConfChangeType,
  type ConfState,
  decodeConfChange,
  EMPTY_CONF_STATE,
  type Entry,
  EntryType,
  encodeConfChange,
  nextConfState,
} from '@understudy/raft-core';
import { systemDisk } from '@understudy/store';
import { MemoryDisk } from '@understudy/store/testing';
import { WalError, WalLevel, type WalLevelOptions } from '@understudy/wal-level';
import { assert, describe, expect, it, onTestFinished, vi } from 'vitest';
import { openOrRepairLog, reconcileLog } from '../src/directory/damage.js';
import { dataDirectoryOf, setMemberAside } from '../src/directory/data-directory.js';
import { type ForcedCluster, forceNewCluster } from '../src/directory/force-new-cluster.js';
import { readKnownMembers } from '../src/directory/known-members.js';
import { batchesAfter } from '../src/directory/log-batches.js';
import { recoverMember, rehearseRecovery } from '../src/directory/recover-member.js';
import { recoverReplica } from '../src/index.js';
import { changeOf } from '../src/ladder/planned-change.js';
import { closeLog } from '../src/member/member-log.js';
import { memberReport } from '../src/member/start-member.js';
import { markVoteLost, newIncarnation } from '../src/peers/incarnation.js';
import { acknowledgedTo } from '../src/peers/incarnation-history.js';
import { formatId } from '../src/records/member-id.js';
import { MemberTable } from '../src/tables/member-table.js';
import { directoryWith, filesIn } from './files.js';
import { spyLogger } from './fixtures.js';
import { startAll } from './machines.js';
import { onlyVoter, startAsMember, voterAndLearner } from './running-member.js';

const ADD_NINE = encodeConfChange(
  changeOf([{ type: ConfChangeType.AddLearnerNode, nodeId: 9 }], { members: [] }),
  'v1',
);
const ENTRIES: Entry[] = [
  { term: 2, index: 1, type: EntryType.Normal, data: new Uint8Array(0) },
  { term: 2, index: 2, type: EntryType.ConfChange, data: ADD_NINE },
];
const REPAIR = { logger: spyLogger(), refuse: () => new Error('refused') };

const stateAt = (index: number, roles: Partial<ConfState> = {}) => ({
  index,
  term: 2,
  confState: { ...EMPTY_CONF_STATE, ...roles },
});
const known = (...ids: number[]) => ({ self: 1, members: ids.map((id) => ({ id, peerUrls: [], voter: true })) });

/** The log of member 1. Its second entry is not committed. */
async function openLog(directory = '/wal', disk: typeof systemDisk = new MemoryDisk()): Promise<WalLevel> {
  const log = await WalLevel.open({ directory, disk }, { identity: { clusterId: 12, memberId: 1 } });
  onTestFinished(() => closeLog(log));
  await promisify(log.append).call(log, {
    hardState: { term: 2, vote: 2, commit: 1 },
    entries: ENTRIES,
    snapshot: null,
    mustSync: true,
  });
  return log;
}

it.each([
  ['a voter', stateAt(1, { voters: [1, 2, 3] }), 2],
  ['a learner', stateAt(1, { voters: [2], learners: [1] }), 2],
  ['a voter in a joint configuration', stateAt(2, { voters: [2], votersOutgoing: [1, 2], learnersNext: [1] }), 2],
  ['a member whose log ends before its state', stateAt(5, { voters: [1, 2] }), 5],
])('%s is forced to be the only member, in a new term, with its whole log committed', async (_, durable, lastIndex) => {
  const wal = { directory: '/wal', disk: new MemoryDisk() };
  await closeLog(await openLog(wal.directory, wal.disk));
  const log = await WalLevel.open(wal, { newClusterId: 13 });
  onTestFinished(() => closeLog(log));
  expect(await forceNewCluster(log, durable)).toMatchObject({ lastIndex, knownCommitted: durable.index });
  expect(log.hardState).toEqual({ term: 3, vote: 1, commit: log.lastIndex() });
  let { confState } = durable;
  for await (const entries of batchesAfter(log, durable.index)) {
    for (const entry of entries) {
      const next = nextConfState(confState, decodeConfChange(entry));
      assert(next.ok);
      confState = next.confState;
    }
  }
  expect(confState).toMatchObject({ voters: [1], learners: [], votersOutgoing: [] });
});

it('a removed member is recovered from its archive under a new id, but never over a later member', async () => {
  const path = await directoryWith({});
  const { wal, member } = dataDirectoryOf(path);
  await closeLog(await openLog(wal, systemDisk));
  const archive = await setMemberAside(path, 1);
  const state = { durable: stateAt(1, { voters: [2] }), members: new MemberTable(), close: async () => undefined };
  const host = {
    readApplied: async () => state.durable,
    openState: async () => ({ state }),
    finish: async (forced: ForcedCluster) => forced,
    refuse: (message: string) => new Error(message),
  };
  const before = await filesIn(archive);
  await rehearseRecovery(archive, host);
  const forced = await recoverMember(archive, host);
  expect(forced).toMatchObject({ formerClusterId: 12, lastIndex: 2, knownCommitted: 1, removed: [2, 9] });
  expect(forced.memberId).not.toBe(1);
  expect((await readKnownMembers(member))?.members).toMatchObject([{ id: forced.memberId }]);
  await expect(recoverMember(archive, host)).rejects.toThrow('a later member');
  expect(await filesIn(archive)).toEqual(before);
});

it('a recovered learner serves the data as a new cluster, which names all its former ids', async () => {
  const { voter, learner, mode } = await voterAndLearner();
  await learner.add('one');
  await Promise.all([voter.replica.stop(), learner.replica.stop()]);
  const installing = vi.spyOn(WalLevel.prototype, 'pendingInstall', 'get').mockReturnValue({} as never);
  await expect(recoverReplica(learner.options)).rejects.toThrow('was installing a snapshot');
  installing.mockRestore();
  for (let round = 0; round < 2; round++) await recoverReplica(learner.options);
  const { member } = await startAsMember(learner);
  expect(await learner.words()).toEqual(['one']);
  expect(memberReport(member)).toMatchObject({
    members: { length: 1 },
    formerClusterId: formatId(mode.member.clusterId),
    recoveredClusterIds: [expect.any(String), formatId(member.clusterId)],
  });
});

describe('a damaged log', () => {
  const applied = stateAt(1);
  const DAMAGED = new WalError('damaged', 'a bad checksum');

  it.each([
    ['is compacted if the state has the entries', [DAMAGED], known(1), { applied }],
    ['is refetched from a quorum of other voters', [DAMAGED, DAMAGED], known(1, 2, 3), { applied, recover: true }],
    ['is refused without such a quorum', [DAMAGED, DAMAGED], known(1, 2), 'refused'],
    ['is not assumed after another error', [new WalError('io', 'EIO')], known(1, 2, 3), 'EIO'],
  ])('%s', async (_, errors, members, expected) => {
    const open = vi.fn((_options: WalLevelOptions) => openLog());
    for (const error of errors) open.mockRejectedValueOnce(error);
    const opened = openOrRepairLog({
      ...REPAIR,
      open,
      readApplied: async () => applied,
      findKnown: async () => members,
    });
    expect(
      await opened.then(
        () => open.mock.lastCall?.[0],
        ({ message }) => message,
      ),
    ).toEqual(expected);
  });
});

describe('an older copy of a log', () => {
  it.each<[string, (log: WalLevel) => Promise<unknown>, number]>([
    ['its state', (log) => reconcileLog(REPAIR, { log, known: known(1, 2, 3) }, stateAt(5)), 5],
    ['a peer', (log) => markVoteLost(log, REPAIR.logger, 'behind'), 2],
  ])('that %s reveals loses its vote, and its handshakes say so', async (_, reveal, highWaterIndex) => {
    const log = await openLog();
    expect(newIncarnation(log)).toMatchObject({ openedTerm: 2, openedIndex: 2, recovering: false, voteLost: false });
    await reveal(log);
    expect([log.recovering, newIncarnation(log)]).toMatchObject([
      { highWaterIndex },
      { recovering: true, voteLost: true },
    ]);
  });

  it('is refused on the only voter', async () => {
    const { voter } = await onlyVoter();
    const { wal } = dataDirectoryOf(voter.directory);
    const copy = await directoryWith({});
    await voter.replica.stop();
    await cp(wal, copy, { recursive: true });
    await startAll([voter]);
    await voter.replica.stop();
    await rm(wal, { recursive: true });
    await cp(copy, wal, { recursive: true });
    await expect(voter.start()).rejects.toThrow('no quorum of other voters');
  });

  it('is compared with acknowledgements only by the leader', () => {
    const status = () => ({ term: 3, commit: 5, peers: [{ id: 2, match: 7 }] }) as never;
    expect([true, false].map((isLeader) => acknowledgedTo({ isLeader, status }, 2))).toEqual([
      { term: 3, match: 7, commit: 5 },
      null,
    ]);
  });
});
