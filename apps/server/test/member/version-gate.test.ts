// The version that a cluster has before it stores one, and the commands that the version lets through.
import { EventEmitter } from 'node:events';
import { type MemberRecord, MemberTable, newMemberRecord } from '@understudy/cluster/internal/tables';
import { type Command, commands, LadderTable, ReplicatedState } from '@understudy/state-machine';
import { expect, it, vi } from 'vitest';
import { DEFAULTS } from '../../src/config/defaults.js';
import { Member, type MemberDeps } from '../../src/member/member.js';

const FIRST_RELEASE = { min: 1, max: 1 };
const SECOND_RELEASE = { min: 1, max: 3 };
type Protocol = MemberRecord['protocol'];

/** A member that begins to run this release now. */
function upgraded(versions: { min?: number } = {}): Protocol {
  return { min: 1, max: 7, versions: { min: 2, max: 6, sinceMs: Date.now(), ...versions } };
}

/** Member 1; its proposals are recorded. */
function memberOf(...protocols: Protocol[]) {
  const [members, ladder] = [new MemberTable(), new LadderTable()];
  for (const [at, protocol] of protocols.entries())
    members.put(newMemberRecord({ id: at + 1, peerUrls: [], protocol }));
  const state = {
    ...{ members, ladder, mvcc: { lessor: { hadCheckpoint: false } } },
    get version(): number {
      return Reflect.get(ReplicatedState.prototype, 'version', this);
    },
  };
  const propose = vi.fn();
  const node = Object.assign(new EventEmitter(), { propose, status: () => ({}) });
  const member = new Member({ id: 1, node, state, config: DEFAULTS } as unknown as MemberDeps);
  return { member, state, propose };
}

it('a cluster has the version of the oldest release that a member runs or may go back to', () => {
  const versionOf = (...protocols: Protocol[]): number => memberOf(...protocols).state.version;
  expect(versionOf(upgraded(), FIRST_RELEASE)).toBe(1);
  expect(versionOf(upgraded(), upgraded({ min: 1 }))).toBe(1);
  expect(versionOf(upgraded(), null)).toBe(2);
  expect(versionOf(upgraded(), SECOND_RELEASE)).toBe(2);
  expect(versionOf(upgraded({ min: 3 }))).toBe(2);
});

it('a state with a checkpoint of a lease has version 2, so that a renewal clears it', () => {
  const { state, member } = memberOf(upgraded(), upgraded({ min: 1 }));
  state.mvcc.lessor.hadCheckpoint = true;
  expect(member.supports(commands.checkpointLeases)).toBe(true);
});

it('no command that is newer than the cluster reaches the log', async () => {
  const { member, propose } = memberOf(upgraded(), FIRST_RELEASE);
  const rows = Object.values(commands) as unknown as Command[];
  expect(rows.filter(({ since }) => since === undefined)).toEqual([]);
  const newer = rows.filter(({ since = 1 }) => since > 1);
  expect(newer).toEqual(expect.arrayContaining([commands.checkpointLeases, commands.raiseVersion]));
  for (const command of newer) await expect(member.propose(command, {})).rejects.toThrow('needs cluster version');
  expect(propose).not.toHaveBeenCalled();
});
