// What the state machine does for an app: its saves, its version, and a state that is outvoted.
import { promisify } from 'node:util';
import { EMPTY_CONF_STATE } from '@understudy/raft-core';
import { MemoryDisk } from '@understudy/store/testing';
import { expect, it, onTestFinished, vi } from 'vitest';
import { newMemberRecord } from '../src/records/member-record.js';
import { Versions } from '../src/replica/versions.js';
import { ClusterStateMachine } from '../src/state/cluster-state-machine.js';
import { encodeComparison, encodeEntry, RAISE_VERSION, USER_COMMAND } from '../src/state/entries.js';
import { Words } from './machines.js';

/** Member 1, with code of version 2. The three voters have published these versions. */
async function open(published = [2, 2, 2]) {
  const state = await ClusterStateMachine.open(() => new Words(), '/state', new MemoryDisk(), {
    memberId: 1,
    version: 2,
  });
  for (const [at, version] of published.entries())
    state.members.put(newMemberRecord({ id: at + 1, peerUrls: [], protocol: { min: 1, max: 6, app: { version } } }));
  state.applyConfChange(null, { index: 1, term: 1, confState: { ...EMPTY_CONF_STATE, voters: [1, 2, 3] } });
  const apply = (data: Uint8Array) => state.apply({ index: 2, term: 1, data, local: true });
  return { state, apply, add: (word: string) => apply(encodeEntry(USER_COMMAND, Buffer.from(word))) };
}

const raise = (version: number) => encodeEntry(RAISE_VERSION, Buffer.from(String(version)));

function fakeClock(): void {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
}

function slowDownSaves({ readable }: ClusterStateMachine<Words>): void {
  vi.spyOn(readable as Words, 'serialize').mockImplementation(() => {
    vi.advanceTimersByTime(100);
    return Words.prototype.serialize.call(readable);
  });
}

it('a small change is saved once the last save was a small share of the time', async () => {
  fakeClock();
  const { state, add } = await open();
  slowDownSaves(state);
  await promisify(state.flush).call(state);
  add('x');
  expect([4000, 1000].map((ms) => vi.advanceTimersByTime(ms) && state.isFlushDue())).toEqual([false, true]);
});

it('saves are a second apart for each 20 kB', async () => {
  fakeClock();
  const { state, add } = await open();
  add('x'.repeat(1_000_000));
  await promisify(state.flush).call(state);
  add('x');
  expect([49_000, 2000].map((ms) => vi.advanceTimersByTime(ms) && state.isFlushDue())).toEqual([false, true]);
});

it('a state in memory is saved when the log has grown by its size', async () => {
  fakeClock();
  const { state, add } = await open();
  slowDownSaves(state);
  add('x'.repeat(100_000));
  await promisify(state.flush).call(state);
  add('x'.repeat(90_000));
  expect(state.isFlushDue()).toBe(false);
  add('x'.repeat(20_000));
  expect(state.isFlushDue()).toBe(true);
});

it('the version rises no higher than every member has published, and never falls', async () => {
  const { state, apply } = await open([2, 1, 2]);
  expect([2, 1, 0].map((version) => apply(raise(version)) ?? state.appVersion)).toEqual([0, 1, 1]);
});

it("a standby is outdated below the version in force, whatever the leader's own is", async () => {
  const { state, apply } = await open([2, 1, 2]);
  const versions = new Versions({ state } as never, { version: 2 } as never);
  const outdated = () => [undefined, 0, 1, 2].filter((appVersion) => versions.isOutdated({ appVersion }));
  expect(outdated()).toEqual([]);
  apply(raise(1));
  expect(outdated()).toEqual([undefined, 0]);
});

it('a member that was downgraded while the version rose applies nothing more', async () => {
  const { state, apply } = await open([3, 3, 3]);
  expect(() => apply(raise(3))).toThrow('this code has 2, but the cluster has risen to 3');
  expect(state.readable).toBeNull();
});

it('an outvoted member applies commands, but returns no result and sends no snapshot', async () => {
  const { state, apply, add } = await open();
  apply(encodeComparison({ kind: 'begin' }));
  for (const [at, hash] of [...'abb'].entries())
    apply(encodeComparison({ kind: 'report', index: 2, memberId: at + 1, hash, isExact: true, basis: '' }));
  await expect(Promise.resolve(add('late'))).rejects.toMatchObject({ outcome: 'unknown' });
  await expect(promisify(state.openSnapshot).call(state)).rejects.toThrow('differs');
  expect(state.readable?.list).toEqual(['late']);
});
