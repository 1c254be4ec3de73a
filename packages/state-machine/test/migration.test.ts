import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  MigratedChange,
  MigratedHistory,
  MigrationProof,
  MigrationStepRequest,
  PutRequest,
} from '@understudy/protocol';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type Command, commands, encodeEntry, ReplicatedState, StateDirectory } from '../src/index.js';

let directory: string;
let state: ReplicatedState;
let index: number;

const open = async () => ReplicatedState.open({ directory: await StateDirectory.open(directory), mvccOptions: {} });

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'migration-'));
  [state, index] = [await open(), 0];
});

afterEach(async () => {
  await state.close();
  await rm(directory, { recursive: true });
});

async function restart(): Promise<void> {
  await promisify(state.flush).call(state);
  await state.close();
  state = await open();
}

/** Returns 'ok', or why it is refused. */
function apply<Request extends object>(command: Command<Request>, request: Request): string {
  const data = encodeEntry(command, command.codec.encode(request));
  const result: object = state.apply({ index: ++index, term: 1, data, local: undefined });
  state.appliedTo(index, 1);
  const { why, reason } = result as { why?: string; reason?: string };
  return why ?? reason ?? 'ok';
}

const step = (session: string, fields: Partial<MigrationStepRequest>) =>
  apply(commands.migrate, MigrationStepRequest.create({ session, sequence: index + 1, ...fields }));
const claim = (session: string, intent: string, previousSession = '', sourceClusterId = 'e1') =>
  step(session, { claim: { intent, previousSession, driver: session, sourceClusterId, sourceEndpoints: [] } });
const put = () => apply(commands.put, PutRequest.create({ key: Uint8Array.of(1) }));

function history(positions: [number, number][], wholeRevision: number, compactRevision = 0) {
  const changes = positions.map(([modRevision, sub]) => {
    const key = Buffer.from(`${modRevision}.${sub}`);
    return MigratedChange.create({ key, modRevision, sub, createRevision: modRevision, version: 1 });
  });
  return { history: MigratedHistory.create({ changes, wholeRevision, compactRevision }) };
}

it('a cluster that was written to begins no migration', () => {
  put();
  expect(claim('a', 'follow')).toMatch(/not empty \(revision 2, keys: 1/);
  expect(state.ladder.migration.record).toBeNull();
});

it('a restored state takes no write before its revision is raised, also after a restart, and is raised once', async () => {
  const raise = (revision: number) => apply(commands.setRestoredRevision, { revision });
  state.ladder.setPendingRaise({});
  await restart();
  expect([put(), claim('a', 'follow')]).toEqual(['revision-pending', 'revision-pending']);
  expect([raise(1e13), put(), raise(2e13), put()]).toEqual(['ok', 'ok', 'ok', 'ok']);
  await restart();
  expect(state.ladder.pendingRaise).toBeNull();
  expect(state.mvcc).toMatchObject({ revision: 1e13 + 2, compactedRevision: 1e13 });
});

it('an empty restored state that awaits a migration keeps its revision for it', () => {
  state.ladder.setPendingRaise({});
  apply(commands.awaitMigration, {});
  apply(commands.setRestoredRevision, { revision: 1e13 });
  expect(claim('a', 'follow')).toBe('ok');
});

it('at version 4, an abort before any copy leaves the cluster as new, as that release does', () => {
  expect([claim('a', 'follow'), put(), claim('b', 'abort', 'a'), put()]).toEqual(['ok', 'migrating', 'ok', 'ok']);
});

it('only the last claim takes steps, for the same etcd, and each step once', () => {
  claim('a', 'follow');
  expect(claim('b', 'follow', 'a', 'e2')).toMatch(/data of etcd cluster e1, and the source is cluster e2/);
  expect([claim('b', 'follow', 'a'), claim('c', 'follow', 'a')]).toEqual(['ok', expect.stringMatching(/another ctl/)]);
  expect(step('a', history([[2, 0]], 2))).toMatch(/another ctl/);
  const twice = { sequence: 100, ...history([[2, 0]], 2) };
  expect([step('b', twice), step('b', twice), state.mvcc.stats().records]).toEqual(['ok', 'ok', 1]);
});

it('changes may be missing only up to the compaction of etcd', () => {
  claim('a', 'follow');
  expect(step('a', history([[5, 3]], 0, 9))).toBe('ok');
  expect(step('a', history([[11, 0]], 0, 9))).toMatch(/change 0 of revision 11 does not follow/);
  expect(step('a', history([[10, 0]], 9, 9))).toBe('ok');
  expect(step('a', history([[10, 2]], 10))).toMatch(/change 2 of revision 10 does not follow/);
  expect(step('a', history([[10, 1]], 11))).toMatch(/revision 11 is missing/);
  expect(state.ladder.migration.record).toMatchObject({ revision: 9, nextSub: 2 });
  expect(state.mvcc.compactedRevision).toBe(9);
});

it.each([
  ['admin', 'root'],
  ['root', 'reader'],
])('a proof with authentication is refused if its only user is %s with the role %s', (name, role) => {
  claim('a', 'follow');
  step('a', history([[2, 0]], 2));
  step('a', { phase: 'following' });
  claim('b', 'cutover', 'a');
  step('b', { phase: 'fenced' });
  const users = [{ name: Buffer.from(name), password: Buffer.from('hash'), roles: [role], options: undefined }];
  expect(step('b', { proof: MigrationProof.create({ revision: 2, authEnabled: true, users }) })).toMatch(
    /no user root/,
  );
  expect(step('b', { phase: 'open' })).toMatch(/is fenced/);
});

it('the cluster opens only after a proof of its revision, which outlasts a restart with its users', async () => {
  claim('a', 'follow');
  step('a', history([[2, 0]], 2));
  expect(claim('b', 'cutover', 'a')).toMatch(/is copying/);
  step('a', { phase: 'following' });
  claim('b', 'cutover', 'a');
  step('b', { phase: 'fenced' });
  const users = [{ name: Buffer.from('root'), password: Buffer.from('hash'), roles: ['root'], options: undefined }];
  const proof = (revision: number) => ({ proof: MigrationProof.create({ revision, authEnabled: true, users }) });
  expect(step('b', { phase: 'open' })).toMatch(/is fenced/);
  expect(step('b', proof(3))).toMatch(/proof is of revision 3/);
  expect([step('b', proof(2)), step('b', history([[3, 0]], 3))]).toEqual(['ok', 'the migration is proven']);

  await restart();
  expect([put(), claim('c', 'follow', 'b')]).toEqual(['migrating', 'a cutover has begun']);
  expect([step('b', { phase: 'open' }), put()]).toEqual(['ok', 'user-empty']);
  expect(state.mvcc.auth.user('root')).toMatchObject({ passwordHash: 'hash' });
});

it('an abort before any copy keeps the cluster closed, and another etcd may be migrated then', () => {
  apply(commands.raiseVersion, { version: 5 });
  expect([claim('a', 'follow'), claim('b', 'abort', 'a'), put()]).toEqual(['ok', 'ok', 'migrating']);
  expect(claim('c', 'follow', 'b', 'e2')).toBe('ok');
});

it('a cluster that awaits a migration is closed, also after a restart', async () => {
  apply(commands.awaitMigration, {});
  await restart();
  expect([put(), claim('a', 'follow')]).toEqual(['migrating', 'ok']);
});

it('a cluster with data awaits no migration', () => {
  expect([put(), apply(commands.awaitMigration, {}), put()]).toEqual(['ok', 'ok', 'ok']);
});

it.each([
  [4, undefined],
  [5, 'hash'],
])('pinned users survive a restart and are imported only since version 5 (version %i)', async (version, hash) => {
  apply(commands.raiseVersion, { version });
  claim('a', 'follow');
  step('a', { phase: 'following' });
  claim('b', 'cutover', 'a');
  const users = [{ name: Buffer.from('ann'), password: Buffer.from('hash'), roles: [], options: undefined }];
  step('b', { phase: 'fenced', pinnedUsers: { authEnabled: false, authRevision: 2, users, roles: [] } });
  await restart();
  step('b', { phase: 'fenced' });
  step('b', { proof: MigrationProof.create({ revision: 1, usesPinnedUsers: true }) });
  expect(step('b', { phase: 'open' })).toBe('ok');
  expect([state.mvcc.auth.user('ann')?.passwordHash, state.ladder.migration.pinnedUsers]).toEqual([hash, null]);
});
