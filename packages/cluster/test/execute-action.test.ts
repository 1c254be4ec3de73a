import type { Action, CheckResult } from '@understudy/membership';
import { type ConfChange, ConfChangeType } from '@understudy/raft-core';
import { describe, expect, it } from 'vitest';
import { Alarms, type ExecuteActionDeps, executeAction } from '../src/ladder/execute-action.js';
import { decodeConfChangeContext } from '../src/records/conf-change-context.js';
import { type MemberRecord, newMemberRecord } from '../src/records/member-record.js';
import type { StandbyReportRecord } from '../src/records/standby-record.js';
import { AutomationTable } from '../src/tables/automation-table.js';
import { MemberTable } from '../src/tables/member-table.js';
import { StandbyTable } from '../src/tables/standby-table.js';

const AT = { term: 3, configIndex: 9, text: 'a text' };
const STANDBY: StandbyReportRecord = {
  ...{ registration: '0000000000000007', name: 's', peerUrls: ['http://s:1'], clientUrls: [], zone: 'west' },
  ...{ standbyOnly: false, protocol: { min: 1, max: 1 } },
};
const PROMOTE: Action = { type: 'promote', memberIds: [2], ...AT };

interface Cluster {
  readonly term?: number;
  readonly confIndex?: number;
  readonly isLeader?: boolean;
  readonly barrier?: () => Promise<void>;
  readonly answer?: () => Promise<void>;
  readonly peers?: () => readonly object[];
  readonly untrusted?: string;
}

/** A fake node: the test sets its answers, and it records the requested changes. */
function begin(cluster: Cluster = {}): { deps: ExecuteActionDeps; changes: ConfChange[] } {
  const { term = 3, confIndex = 9, isLeader = true } = cluster;
  const changes: ConfChange[] = [];
  const confState = { voters: [1, 3, 5], learners: [2, 4, 99] };
  const node = {
    isLeader,
    term,
    rollCall: () => 1,
    readBarrier: cluster.barrier ?? (async () => {}),
    status: () => ({
      term,
      confState,
      confIndex: confIndex + changes.length,
      lastIndex: 40,
      peers: cluster.peers?.() ?? [1, 2, 3, 4, 99].map((id) => ({ id, answeredMs: null, answeredRound: 1 })),
    }),
    changeMembership: async (change: ConfChange) => {
      await cluster.answer?.();
      changes.push(change);
    },
  };
  const members = new MemberTable();
  for (const id of [1, 2, 3]) members.put(newMemberRecord({ id, peerUrls: [`http://m${id}:1`], promotion: 'join' }));
  const standbys = new StandbyTable();
  standbys.register({ standbys: [STANDBY] }, members);
  const state = { members, standbys, ladder: new AutomationTable() };
  const member = { id: 5, node, config: { electionTimeoutMs: 1000, heartbeatIntervalMs: 1 }, state };
  const registry = { views: () => [{ registrationId: 7, untrusted: cluster.untrusted }] };
  return {
    deps: {
      member,
      standbys: registry,
      alarms: new Alarms(),
      commands: 0,
      answering: new Set(),
    } as unknown as ExecuteActionDeps,
    changes,
  };
}

const failing = (code: string, outcome: string) => async (): Promise<void> => {
  throw Object.assign(new Error('no'), { code, outcome });
};

describe('carrying out an action', () => {
  it('proposes it, and returns the resulting configuration', async () => {
    const { deps, changes } = begin();
    expect(await executeAction(deps, PROMOTE)).toMatchObject({ outcome: 'done', detail: '', configIndex: 10 });
    expect(changes[0]?.changes).toEqual([{ type: ConfChangeType.AddNode, nodeId: 2 }]);
  });

  it.each<Action>([PROMOTE, { type: 'swap', promoteId: 2, demoteId: 3, ...AT }])(
    'drops a $type if the learner fell behind while the quorum was asked',
    async (action) => {
      let isBehind = false;
      const { deps, changes } = begin({
        barrier: async () => {
          isBehind = true;
        },
      });
      const checkPromote = (id: number): CheckResult =>
        isBehind && id === 2 ? { ok: false, reason: 'lagging', text: '20 entries behind' } : { ok: true };
      const result = await executeAction({ ...deps, checkPromote }, action);
      expect(result).toMatchObject({ outcome: 'dropped', moved: true, detail: '20 entries behind' });
      expect(changes).toEqual([]);
    },
  );

  it.each([
    ['no quorum answers', { barrier: failing('timeout', 'not-applied') }, /no quorum answers/],
    ['the leader is another', { isLeader: false }, /no longer the leader/],
    ['the term has moved', { term: 4 }, /planned in term 3, and it is term 4/],
    ['the configuration has moved', { confIndex: 11 }, /configuration of index 9, and it is that of 11/],
    ['an operator was faster', { answer: failing('conf-change-pending', 'not-applied') }, /no/],
  ])('drops it where %s, and changes nothing', async (_, cluster, detail) => {
    const { deps, changes } = begin(cluster);
    expect(await executeAction(deps, PROMOTE)).toMatchObject({
      outcome: 'dropped',
      detail: expect.stringMatching(detail),
      configIndex: 0,
    });
    expect(changes).toEqual([]);
  });

  it('removes a member that answers once it follows the log, and waits for no other', async () => {
    const remove: Action = { type: 'remove', memberIds: [2], cause: 'drained', automatic: false, ...AT };
    const follows = { id: 2, answeredMs: 10, state: 'replicate', match: 40 };
    const looks = [{ ...follows, state: 'probe' }, { ...follows, match: 39 }, follows];
    let seen = 0;
    const { deps } = begin({ peers: () => [looks[Math.min(seen++, 2)] as object, { ...follows, id: 3, match: 1 }] });
    expect(await executeAction(deps, remove)).toMatchObject({ outcome: 'done' });
    // The first read finds the end of the log.
    expect(seen).toBeGreaterThanOrEqual(3);
    let silentLooks = 0;
    const silent = begin({ peers: () => [{ ...follows, state: 'probe', answeredMs: 2000 + silentLooks++ }] });
    expect(await executeAction(silent.deps, remove)).toMatchObject({ outcome: 'done' });
    expect(silentLooks).toBeLessThan(6);
  });

  it.each<[string, Action, RegExp]>([
    ['promotes a voter', { ...PROMOTE, memberIds: [2, 3] }, /0+3 is not among the learners/],
    ['demotes a learner', { type: 'swap', promoteId: 2, demoteId: 4, ...AT }, /0+4 is not among the voters/],
    ['demotes the leader', { type: 'swap', promoteId: 2, demoteId: 5, ...AT }, /leader 0+5 must hand over/],
    ['removes the leader', { type: 'remove', memberIds: [5], cause: 'lost', automatic: true, ...AT }, /hand over/],
  ])('proposes nothing for a plan that %s', async (_, action, text) => {
    const { deps, changes } = begin();
    await expect(executeAction(deps, action)).rejects.toThrow(text);
    expect(changes).toEqual([]);
  });

  it('distinguishes a refusal from an unknown outcome', async () => {
    const refused = begin({ answer: failing('change-refused', 'not-applied') });
    expect(await executeAction(refused.deps, PROMOTE)).toMatchObject({ outcome: 'refused', detail: 'no' });
    const lost = begin({ answer: failing('timeout', 'unknown') });
    expect(await executeAction(lost.deps, PROMOTE)).toMatchObject({ outcome: 'failed' });
    expect(await executeAction(begin().deps, { ...PROMOTE, memberIds: [99] })).toMatchObject({ outcome: 'refused' });
  });

  it('swaps in one change, and the one that goes waits for need, not for being in sync', async () => {
    const { deps, changes } = begin();
    await executeAction(deps, { type: 'swap', promoteId: 2, demoteId: 3, ...AT });
    expect(changes[0]?.changes).toEqual([
      { type: ConfChangeType.AddNode, nodeId: 2 },
      { type: ConfChangeType.AddLearnerNode, nodeId: 3 },
    ]);
    const { members } = decodeConfChangeContext((changes[0] as ConfChange).context);
    expect(members.find(({ id }) => id === 3)).toMatchObject({ promotion: 'auto', triggers: { join: false } });
  });

  it('marks removals that count, and machines that an operator wants out, whatever they are removed for', async () => {
    const { deps, changes } = begin();
    const { ladder, members } = deps.member.state;
    const remove = (memberId: number): Action => {
      const configIndex = 9 + changes.length;
      return { type: 'remove', memberIds: [memberId], cause: 'lost', automatic: true, ...AT, configIndex };
    };
    await executeAction(deps, remove(1));
    members.put(newMemberRecord({ id: 4, peerUrls: ['http://m4:1'], replaces: 2 }));
    await executeAction(deps, remove(2));
    ladder.setDrain({ id: 3, draining: true }, members);
    await executeAction({ ...deps, commands: 1 }, remove(3));
    const [lost, replaced, drained] = changes.map(({ context }) => decodeConfChangeContext(context));
    expect(lost).toEqual({ members: [], automaticAtMs: expect.any(Number) });
    expect(replaced).toMatchObject({ withdrawn: true });
    expect(drained).toMatchObject({ withdrawn: true });
  });

  it('removes two of whom one is drained in one step, and marks neither: the drained one is a learner first', async () => {
    const { deps, changes } = begin();
    const { ladder, members } = deps.member.state;
    ladder.setDrain({ id: 3, draining: true }, members);
    const remove: Action = { type: 'remove', memberIds: [2, 3], cause: 'drained', automatic: false, ...AT };
    await executeAction({ ...deps, commands: 1 }, remove);
    expect(changes[0]?.changes).toEqual([
      { type: ConfChangeType.RemoveNode, nodeId: 2 },
      { type: ConfChangeType.AddLearnerNode, nodeId: 3 },
    ]);
    expect(decodeConfChangeContext((changes[0] as ConfChange).context)).toEqual({ members: [expect.anything()] });
  });

  it('drops it if an operator has changed the policy or a drain since it was planned', async () => {
    const { deps, changes } = begin();
    const { ladder, members } = deps.member.state;
    const remove: Action = { type: 'remove', memberIds: [3], cause: 'drained', automatic: false, ...AT };
    ladder.setDrain({ id: 3, draining: false }, members);
    expect(await executeAction(deps, remove)).toMatchObject({ outcome: 'dropped', moved: true });
    ladder.setPolicy({ version: null, set: { paused: true }, reset: [] });
    expect(await executeAction({ ...deps, commands: 1 }, remove)).toMatchObject({ outcome: 'dropped', moved: true });
    expect(changes).toEqual([]);
  });

  it('passes the pin of a voter on to its replacement', async () => {
    const { deps, changes } = begin();
    const { members } = deps.member.state;
    members.put({ ...(members.get(3) as MemberRecord), pinnedAtVersion: 4 });
    members.put(newMemberRecord({ id: 4, peerUrls: ['http://m4:1'], replaces: 3 }));
    await executeAction(deps, { type: 'swap', promoteId: 2, demoteId: 3, ...AT });
    await executeAction(deps, { type: 'promote', memberIds: [4], ...AT, configIndex: 10 });
    const told = changes.flatMap(({ context }) => decodeConfChangeContext(context).members);
    expect(told.map(({ id, pinnedAtVersion }) => [id, pinnedAtVersion])).toEqual([
      [2, 4],
      [3, null],
      [4, 4],
    ]);
  });

  it('activates only a trusted standby, under a fresh id, with the token that must still hold', async () => {
    const { deps, changes } = begin();
    const activate: Action = {
      ...{ type: 'activate', registrationId: 7, token: 5, purpose: 'failover', forMemberId: 3, ...AT },
      ...{ promotion: 'failover', triggers: {} },
    };
    expect(await executeAction(begin({ untrusted: 'no secret' }).deps, activate)).toMatchObject({ outcome: 'dropped' });
    await executeAction(deps, activate);
    const { members, activation } = decodeConfChangeContext((changes[0] as ConfChange).context);
    expect(activation).toEqual({ registration: '0000000000000007', token: 5 });
    expect(members).toMatchObject([{ origin: 'automation', zone: 'west', peerUrls: ['http://s:1'] }]);
    expect(changes[0]?.changes).toEqual([{ type: ConfChangeType.AddLearnerNode, nodeId: members[0]?.id }]);
    expect([1, 2, 3]).not.toContain(members[0]?.id);
    expect(await executeAction(deps, { ...activate, registrationId: 8, configIndex: 10 })).toMatchObject({
      outcome: 'refused',
      detail: expect.stringContaining('not registered'),
    });
  });

  it('keeps the alarms that stand', async () => {
    const { deps } = begin();
    const alarm = { type: 'alarm', alarm: 'stalled', memberId: 2, ...AT } as const;
    await executeAction(deps, { ...alarm, raised: true });
    expect(deps.alarms.list).toEqual([{ alarm: 'stalled', memberId: 2 }]);
    await executeAction(deps, { ...alarm, raised: false });
    expect(deps.alarms.list).toEqual([]);
  });
});
