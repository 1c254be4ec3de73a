/** understudy.v1.Migration: the side of the cluster in a migration from etcd. */
import { createHash } from 'node:crypto';
import {
  type HashKVResponse,
  type MigratedUsers,
  MigrationService,
  type MigrationStatusResponse,
  type MigrationStepRequest,
  RangeRequest,
  type RangeResponse,
  RpcError,
  StatusCode,
} from '@understudy/protocol';
import type { Call, ServiceTableBuilder } from '@understudy/rpc-server';
import { commands } from '@understudy/state-machine';
import { errorForReason } from '../member/errors.js';
import type { Member } from '../member/member.js';
import { isClosed, migrationStatus } from '../member/migration-status.js';

/** A step is applied in one turn. */
const MAX_ITEMS = 5000;
/** The limit for the texts of a session, which every step stores again. */
const MAX_SESSION_CHARACTERS = 8192;
const PAGE_KEYS = 5000;
const PAGE_BYTES = 1024 * 1024;
const ALL_KEYS = Uint8Array.of(0);

export function addMigrationService(table: ServiceTableBuilder, member: Member): void {
  const { methods } = MigrationService;
  table.add(methods.status, async (_request, call) => {
    await member.readBarrier(call);
    return statusOf(member);
  });
  table.add(methods.step, (request, call) => step(member, request, call), checkStep);
  table.add(methods.keys, async ({ from }, call) => {
    await demandMigration(member, call);
    return keysFrom(member, from);
  });
  table.add(methods.hash, async (_request, call) => {
    await demandMigration(member, call);
    return etcdHash(member);
  });
}

function statusOf(member: Member): MigrationStatusResponse {
  const { maxRequestBytes } = member.config;
  return { header: member.header(), status: migrationStatus(member.state), maxRequestBytes, closed: isClosed(member) };
}

function checkStep({ session, claim, history, leases }: MigrationStepRequest): void {
  const invalid = (text: string): RpcError => refusal(StatusCode.INVALID_ARGUMENT, text);
  if (session === '') throw invalid('the step has no session');
  if (session.length + JSON.stringify(claim ?? '').length > MAX_SESSION_CHARACTERS) {
    throw invalid(`the session and the claim have more than ${MAX_SESSION_CHARACTERS} characters`);
  }
  if (claim !== undefined && !/^[0-9a-f]{1,16}$/.test(claim.sourceClusterId)) {
    throw invalid('the id of the source is not hexadecimal');
  }
  const { length } = history?.changes ?? leases?.leases ?? [];
  if (length > MAX_ITEMS) throw invalid(`a step has at most ${MAX_ITEMS} changes or leases, and this has ${length}`);
}

async function step(member: Member, request: MigrationStepRequest, call: Call): Promise<MigrationStatusResponse> {
  const before = member.state.ladder.migration.record?.phase;
  const result = await member.propose(commands.migrate, { ...request, atMs: Date.now() }, call);
  if (!result.ok) {
    throw 'why' in result ? refusal(StatusCode.FAILED_PRECONDITION, result.why) : errorForReason(result.reason);
  }
  const answer = statusOf(member);
  const { phase, revision, sourceClusterId: source } = answer.status ?? {};
  if (phase !== before) member.logger.info({ phase, revision, source }, 'the migration from etcd is in another phase');
  const { pinnedUsers } = member.state.ladder.migration;
  return request.claim && pinnedUsers ? { ...answer, pinnedUsers: withDigests(pinnedUsers) } : answer;
}

/** A digest shows that a password has changed, and lacks the salt that guessing it would need. */
function withDigests(pinned: MigratedUsers): MigratedUsers {
  const users = pinned.users.map((user) => ({
    ...user,
    password: createHash('sha256').update(user.password).digest(),
  }));
  return { ...pinned, users };
}

async function demandMigration(member: Member, call: Call): Promise<void> {
  await member.readBarrier(call);
  if (member.state.ladder.migration.isClosed) return;
  throw refusal(StatusCode.FAILED_PRECONDITION, 'this cluster is not migrating from etcd');
}

function keysFrom(member: Member, from: Uint8Array): RangeResponse {
  const key = from.length === 0 ? ALL_KEYS : from;
  const request = RangeRequest.create({ key, rangeEnd: ALL_KEYS, limit: PAGE_KEYS, keysOnly: true });
  const found = member.state.mvcc.range(request);
  if (!found.ok) throw errorForReason(found.reason);
  let bytes = 0;
  const kvs = found.kvs.filter(({ key }, at) => {
    bytes += key.length;
    return bytes <= PAGE_BYTES || at === 0;
  });
  return { header: member.header(), kvs, more: found.more || kvs.length < found.kvs.length, count: found.count };
}

/** Hashes the records on disk, so that the proof covers what a restart would find. */
async function etcdHash(member: Member): Promise<HashKVResponse> {
  const { state } = member;
  const { mvcc } = state;
  const { revision, compactedRevision } = mvcc;
  const hash = mvcc.copy.openEtcdHash(state.ladder.migration.record?.bumpRevision);
  const exported = await state.openExport();
  try {
    for await (const records of exported.batches()) hash.add(records);
  } finally {
    exported.close();
  }
  if (state.mvcc !== mvcc || mvcc.revision !== revision || mvcc.compactedRevision !== compactedRevision) {
    throw refusal(StatusCode.UNAVAILABLE, 'the keys have changed while they were hashed');
  }
  return { header: member.header(), hash: hash.end(), compactRevision: compactedRevision, hashRevision: revision };
}

function refusal(code: StatusCode, text: string): RpcError {
  const retryable = code === StatusCode.UNAVAILABLE;
  return new RpcError(code, `understudy: ${text}`, { outcome: 'not-applied', retryable });
}
