import { randomBytes } from 'node:crypto';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeConfChangeContext, newMemberRecord } from '@understudy/cluster/internal/tables';
import { PutRequest, RangeRequest } from '@understudy/protocol';
import { ConfChangeTransition, ConfChangeType, type ConfState, EMPTY_CONF_STATE } from '@understudy/raft-core';
import type { StateSnapshot } from '@understudy/raft-node';
import { MemoryDisk } from '@understudy/store/testing';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { Command } from '../src/commands/command.js';
import { encodeCommand, encodeEntry } from '../src/commands/entry.js';
import { commands } from '../src/commands/table.js';
import { StateDirectory } from '../src/database/state-directory.js';
import { encodeExpiry } from '../src/records/lease-expiry.js';
import { ReplicatedState } from '../src/replicated-state.js';

const VOTER_1: ConfState = { ...EMPTY_CONF_STATE, voters: [1] };
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'replicated-state-'));
});
afterEach(() => rm(directory, { recursive: true, force: true }));

async function open(name: string): Promise<ReplicatedState> {
  return ReplicatedState.open({ directory: await StateDirectory.open(join(directory, name)), mvccOptions: {} });
}

let index = 0;
function put(state: ReplicatedState, key: string, value: string): void {
  index += 1;
  const request = PutRequest.encode(PutRequest.create({ key: bytes(key), value: bytes(value) }));
  state.apply({ index, term: 3, data: encodeCommand(commands.put.kind, request), local: undefined });
  state.appliedTo(index, 3);
}

function value(state: ReplicatedState, key: string): string | undefined {
  const result = state.mvcc.range(RangeRequest.create({ key: bytes(key) }));
  if (!result.ok || result.kvs[0] === undefined) return undefined;
  return new TextDecoder().decode(result.kvs[0].value);
}

function addFirstMember(state: ReplicatedState): void {
  index += 1;
  const record = newMemberRecord({ id: 1, peerUrls: ['http://a:1'] });
  const change = {
    transition: ConfChangeTransition.Auto,
    changes: [{ type: ConfChangeType.AddNode, nodeId: 1 }],
    context: encodeConfChangeContext({ members: [record] }),
  };
  state.applyConfChange(change, { index, term: 1, confState: VOTER_1 });
  state.appliedTo(index, 1);
}

const flushed = (state: ReplicatedState): Promise<void> =>
  new Promise((resolve, reject) => state.flush((error) => (error === null ? resolve() : reject(error))));

const snapshotOf = (state: ReplicatedState): Promise<StateSnapshot> =>
  new Promise((resolve, reject) =>
    state.openSnapshot((error, snapshot) => (snapshot === null ? reject(error) : resolve(snapshot))),
  );

const installed = (state: ReplicatedState): Promise<void> =>
  new Promise((resolve, reject) => {
    const staged = state.stagedSnapshot();
    if (staged === null) reject(new Error('nothing is staged'));
    else state.installSnapshot(staged, (error) => (error === null ? resolve() : reject(error)));
  });

describe('replicated state', () => {
  it('is opened as of its last flush, with members and configuration', async () => {
    const state = await open('a');
    addFirstMember(state);
    put(state, 'kept', '1');
    await flushed(state);
    const { durable } = state;
    put(state, 'not flushed', '2');
    await state.close();
    const again = await open('a');
    expect(again.durable).toEqual(durable);
    expect(again.confState).toEqual(VOTER_1);
    expect(again.members.get(1)?.peerUrls).toEqual(['http://a:1']);
    expect([value(again, 'kept'), value(again, 'not flushed')]).toEqual(['1', undefined]);
    await again.close();
  });

  it('reports the duration of each flush, and emits changes only after the turn that applied them', async () => {
    const flushes: number[] = [];
    const at = await StateDirectory.open(join(directory, 'a'));
    const state = await ReplicatedState.open({ directory: at, mvccOptions: {}, onFlush: (ms) => flushes.push(ms) });
    let announced = 0;
    state.on('members', () => {
      announced += 1;
    });
    addFirstMember(state);
    expect(announced).toBe(0);
    await flushed(state);
    expect(announced).toBe(1);
    expect(flushes).toEqual([expect.any(Number)]);
    await state.close();
  });

  it('finishes a compaction on disk even if no entry is applied after it', async () => {
    const at = await StateDirectory.open(join(directory, 'a'));
    let afterFlush = (): void => undefined;
    const mvccOptions = { compactionStepKeys: 10, maxPendingDeletes: 30 };
    const state = await ReplicatedState.open({ directory: at, mvccOptions, onFlush: () => afterFlush() });
    for (const round of ['1', '2']) for (let i = 0; i < 100; i++) put(state, `key ${i}`, round);
    await flushed(state);
    const done = new Promise<void>((resolve) => {
      afterFlush = () => {
        const { compacting, pendingDeletes } = state.mvcc.stats();
        if (!compacting && pendingDeletes === 0) resolve();
      };
    });
    state.mvcc.compact(state.mvcc.revision);
    await done;
    await state.close();
    const again = await open('a');
    expect(again.mvcc.stats()).toMatchObject({ records: 100, compacting: false });
    await again.close();
  });

  it('frees the disk space of a compaction that has just begun', async () => {
    const state = await open('a');
    for (const round of [1, 2])
      for (let i = 0; i < 500; i++) put(state, `key ${i}`, randomBytes(2000 / round).toString('hex'));
    await flushed(state);
    const before = await state.diskUsage.look();
    state.mvcc.compact(state.mvcc.revision);
    await state.defragment();
    expect(state.mvcc.stats()).toMatchObject({ records: 500, compacting: false, pendingDeletes: 0 });
    expect(await state.diskUsage.look()).toBeLessThan(before / 2);
    await state.close();
  });

  it('is replaced by a snapshot from another member, as of the index of that snapshot', async () => {
    const [source, target] = [await open('source'), await open('target')];
    addFirstMember(source);
    put(source, 'a', '1');
    const snapshot = await snapshotOf(source);
    put(source, 'a', 'later');
    await target.stageSnapshot(snapshot.meta, snapshot.chunks(new AbortController().signal));
    snapshot.close();
    expect(value(target, 'a')).toBeUndefined();
    await installed(target);
    expect(value(target, 'a')).toBe('1');
    expect(target.durable).toEqual(snapshot.meta);
    const databases = async (): Promise<string[]> =>
      (await readdir(join(directory, 'target'))).filter((name) => name.startsWith('state-'));
    expect(await databases()).toHaveLength(1);
    expect(target.stagedSnapshot()).toBeNull();
    await Promise.all([source.close(), target.close()]);
    const again = await open('target');
    expect(value(again, 'a')).toBe('1');
    await again.close();
    expect(await databases()).toHaveLength(1);
  });

  it('is still the old one after a crash before an install, which can be repeated', async () => {
    const [source, target] = [await open('source'), await open('target')];
    addFirstMember(source);
    put(source, 'a', '1');
    const snapshot = await snapshotOf(source);
    await target.stageSnapshot(snapshot.meta, snapshot.chunks(new AbortController().signal));
    snapshot.close();
    await Promise.all([source.close(), target.close()]);
    const again = await open('target');
    expect(value(again, 'a')).toBeUndefined();
    expect(again.stagedSnapshot()?.meta).toEqual(snapshot.meta);
    await installed(again);
    expect(value(again, 'a')).toBe('1');
    await again.close();
  });

  it.each(['damaged', 'gone'])(
    'a staged snapshot that is %s at the start is forgotten, and the old state serves',
    async (fault) => {
      const [source, target] = [await open('source'), await open('target')];
      addFirstMember(source);
      put(source, 'a', '1');
      put(target, 'a', 'old');
      await flushed(target);
      const snapshot = await snapshotOf(source);
      await target.stageSnapshot(snapshot.meta, snapshot.chunks(new AbortController().signal));
      snapshot.close();
      await Promise.all([source.close(), target.close()]);
      const root = join(directory, 'target');
      const current = (await readFile(join(root, 'CURRENT'), 'utf8')).trim();
      const staged = (await readdir(root)).find((name) => name.startsWith('state-') && name !== current) as string;
      const data = (await readdir(join(root, staged))).filter((name) => /\.(ldb|log)$/.test(name));
      if (fault === 'gone') await rm(join(root, staged), { recursive: true });
      else for (const name of data) await writeFile(join(root, staged, name), Buffer.alloc(4096, 1));
      const again = await open('target');
      expect(again.stagedSnapshot()).toBeNull();
      expect(value(again, 'a')).toBe('old');
      await again.close();
    },
  );

  it('installs the later of two received snapshots, and deletes a discarded one', async () => {
    const [source, target] = [await open('source'), await open('target')];
    const databases = async (): Promise<number> =>
      (await readdir(join(directory, 'target'))).filter((name) => name.startsWith('state-')).length;
    const receive = async (text: string): Promise<void> => {
      put(source, 'a', text);
      const snapshot = await snapshotOf(source);
      await target.stageSnapshot(snapshot.meta, snapshot.chunks(new AbortController().signal));
      snapshot.close();
    };
    await receive('1');
    await receive('2');
    expect(await databases()).toBe(2);
    await installed(target);
    expect([value(target, 'a'), await databases()]).toEqual(['2', 1]);
    await receive('3');
    target.discardStaged();
    await flushed(target);
    expect([value(target, 'a'), target.stagedSnapshot(), await databases()]).toEqual(['2', null, 1]);
    await receive('4');
    await installed(target);
    expect([value(target, 'a'), await databases()]).toEqual(['4', 1]);
    await Promise.all([source.close(), target.close()]);
    const again = await open('target');
    expect(value(again, 'a')).toBe('4');
    await again.close();
  });

  it('refuses and deletes a snapshot that is incomplete or has another index than announced', async () => {
    const [source, target] = [await open('source'), await open('target')];
    put(source, 'a', '1');
    const snapshot = await snapshotOf(source);
    const { meta } = snapshot;
    const parts: Uint8Array[] = [];
    for await (const chunk of snapshot.chunks(new AbortController().signal)) parts.push(chunk);
    snapshot.close();
    const whole = Buffer.concat(parts);
    async function* once(part: Uint8Array): AsyncGenerator<Uint8Array> {
      yield part;
    }
    await expect(target.stageSnapshot(meta, once(whole.subarray(0, -1)))).rejects.toThrow(/ends within a record/);
    await expect(target.stageSnapshot({ ...meta, index: meta.index + 1 }, once(whole))).rejects.toThrow(
      /snapshot has index/,
    );
    expect(target.stagedSnapshot()).toBeNull();
    expect((await readdir(join(directory, 'target'))).filter((name) => name.startsWith('state-'))).toHaveLength(1);
    await Promise.all([source.close(), target.close()]);
  });

  it('refuses a member that publishes itself from another data directory', async () => {
    const state = await open('a');
    addFirstMember(state);
    const publish = (id: number, directoryId: string): unknown => {
      const record = newMemberRecord({ id, name: 'n1', peerUrls: [], clientUrls: ['http://c:1'], directoryId });
      const data = encodeCommand(commands.publishMember.kind, commands.publishMember.codec.encode(record));
      return state.apply({ index: 9, term: 1, data, local: undefined });
    };
    expect(publish(1, 'first')).toEqual({ ok: true });
    expect(publish(1, 'second')).toEqual({ ok: false, reason: 'other-directory' });
    expect(publish(2, 'any')).toEqual({ ok: false, reason: 'unknown-member' });
    expect(state.members.get(1)).toMatchObject({ name: 'n1', directoryId: 'first', peerUrls: ['http://a:1'] });
    await state.close();
  });

  it('stores policy, drains and silences on disk, the latter two until the member is removed', async () => {
    const state = await open('a');
    addFirstMember(state);
    const change = <Request extends object>(command: Command<Request, object>, request: Request, term = 3): unknown =>
      state.apply({ index: 9, term, data: encodeEntry(command, command.codec.encode(request)), local: undefined });
    const set = { version: null, set: { maxLearners: 2, paused: true }, reset: [] };
    expect(change(commands.setPolicy, set)).toEqual({ ok: true });
    expect(change(commands.setPolicy, { version: 1, set: {}, reset: ['paused'] })).toEqual({ ok: true });
    expect(change(commands.setPolicy, { ...set, version: 1 })).toEqual({ ok: false, reason: 'other-version' });
    expect(change(commands.setDrain, { id: 1, draining: true })).toEqual({ ok: true });
    expect(change(commands.setDrain, { id: 2, draining: true })).toEqual({ ok: false, reason: 'unknown-member' });
    const silences = [1, 2].map((id) => ({ id, quietForMs: 70, silentForMs: 700, fallsAgoMs: [] }));
    expect(change(commands.setSilences, { term: 3, silences })).toEqual({ ok: true });
    expect(change(commands.setSilences, { term: 3, silences: [] }, 4)).toEqual({
      ok: false,
      reason: 'stale-term',
    });
    await flushed(state);
    await state.close();

    const again = await open('a');
    const { ladder } = again;
    expect(ladder.policyVersion).toBe(2);
    expect(ladder.policyFields).toEqual({ maxLearners: 2 });
    expect(ladder.isDraining(1)).toBe(true);
    expect(ladder.silences).toEqual([silences[0]]);
    const changes = [{ type: ConfChangeType.RemoveNode, nodeId: 1 }];
    const removal = {
      transition: ConfChangeTransition.Auto,
      changes,
      context: encodeConfChangeContext({ members: [], automaticAtMs: 5 }),
    };
    again.applyConfChange(removal, { index: 11, term: 3, confState: EMPTY_CONF_STATE });
    expect(ladder.isDraining(1)).toBe(false);
    expect(ladder.silences).toEqual([]);
    await flushed(again);
    await again.close();
    const third = await open('a');
    expect(third.ladder.isDraining(1)).toBe(false);
    expect(third.ladder.removals).toEqual([{ atMs: 5, memberIds: [1] }]);
    await third.close();
  });

  it('lets no leader of another term end a lease', async () => {
    const state = await open('a');
    state.mvcc.leaseGrant(7n, 60);
    const expire = (term: number): unknown => {
      const data = encodeCommand(commands.expireLease.kind, encodeExpiry({ lease: 7n, term: 3 }));
      return state.apply({ index: 9, term, data, local: undefined });
    };
    expect(expire(4)).toEqual({ ok: false, reason: 'stale-term' });
    expect(state.mvcc.leaseIds()).toEqual([7n]);
    expect(expire(3)).toMatchObject({ ok: true });
    expect(state.mvcc.leaseIds()).toEqual([]);
    await state.close();
  });

  it('throws at a command of an unknown kind or version', async () => {
    const state = await open('a');
    const apply = (data: Uint8Array): unknown => state.apply({ index: 1, term: 1, data, local: undefined });
    expect(() => apply(new Uint8Array([1, 99]))).toThrow(/kind 99/);
    expect(() => apply(new Uint8Array([2, 1]))).toThrow(/version 2/);
    await state.close();
  });
});

it('flushes that follow a failed one fail with its cause', async () => {
  const disk = new MemoryDisk();
  const state = await ReplicatedState.open({ directory: await StateDirectory.open('/state', disk), mvccOptions: {} });
  put(state, 'key', 'value');
  disk.files.capacityBytes = 0;
  const flush = () => new Promise((resolve) => state.flush(resolve));
  expect(await Promise.all([flush(), flush()])).toMatchObject([{ code: 'full' }, { code: 'full' }]);
  await state.close();
});
