/** Every number of every request at negative, zero and largest values, before and after the first compaction. */
import { base64, call, type Json, type Operation } from './operations.js';

/** Of 64 bits, on both sides of what 31, 32 and 53 bits hold. 2^32 + 3 is an existing revision if it is cut. */
const NUMBERS = [-(2n ** 63n), -(2n ** 53n) - 1n, -(2n ** 32n), -2n, -1n, 0n, 1n, 2n ** 31n, 2n ** 32n + 3n]
  .concat(2n ** 53n - 1n, 2n ** 53n + 1n, 2n ** 63n - 1n)
  .map(String);
/** Of enumerations, of 32 bits. */
const UNKNOWN = [-(2 ** 31), -1, 9, 2 ** 31 - 1];
/** Around the longest time to live. */
const TTLS = ['9000000000', '9000000001'];
/** More than the first answer of a streamed range has. */
const KEYS = 35;
const BOUNDS = ['min_mod_revision', 'max_mod_revision', 'min_create_revision', 'max_create_revision'];
const COMPARED = { version: 'VERSION', create_revision: 'CREATE', mod_revision: 'MOD', lease: 'LEASE' };

const key = base64('k1');
const keys = { key: base64('k'), range_end: base64('l') };
const kv = (method: string, request: Json): Operation => call(`/etcdserverpb.KV/${method}`, request);
const lease = (method: string, request: Json): Operation => call(`/etcdserverpb.Lease/Lease${method}`, request);
const maintain = (method: string, request: Json): Operation => call(`/etcdserverpb.Maintenance/${method}`, request);

export function extremes(): Operation[] {
  const puts = Array.from({ length: KEYS }, (_, i) => kv('Put', { key: base64(`k${i % 30}`), value: base64(`${i}`) }));
  const reads = [...NUMBERS.flatMap(readsWith), ...UNKNOWN.flatMap(withUnknown)];
  return [
    ...puts,
    ...reads,
    ...NUMBERS.map((revision) => kv('Compact', { revision })),
    kv('Compact', { revision: '5', physical: true }),
    ...reads,
    ...[...NUMBERS, ...TTLS].flatMap((TTL) => [lease('Grant', { ID: '7', TTL }), lease('Revoke', { ID: '7' })]),
    ...NUMBERS.flatMap(withLease),
    ...NUMBERS.flatMap(withMember),
    ...NUMBERS.flatMap((start_revision, at) => watch({ start_revision, watch_id: String(100 + at) })),
    // 0 lets the server choose.
    ...NUMBERS.filter((id) => id !== '0').flatMap((watch_id) => watch({ watch_id })),
    ...watch({ watch_id: '200', filters: UNKNOWN }),
  ];
}

function readsWith(number: string): Operation[] {
  const orders: Json[] = [{}, { sort_order: 'DESCEND' }, { sort_target: 'MOD' }, { count_only: true }];
  const ranges = [
    ...orders.map((order) => ({ ...keys, ...order, limit: number })),
    ...[keys, { key }].flatMap((range) => ['revision', ...BOUNDS].map((field) => ({ ...range, [field]: number }))),
  ];
  const compares = Object.entries(COMPARED).flatMap(([field, target]) =>
    ['EQUAL', 'GREATER', 'LESS'].map((result) => ({ key, target, result, [field]: number })),
  );
  return [
    ...ranges.flatMap(everyRead),
    kv('Txn', { success: compares.map((compare) => ({ request_txn: { compare: [compare] } })) }),
    maintain('HashKV', { revision: number }),
  ];
}

/** A range takes another path alone, in a stream, in a transaction that reads, and in one that writes. */
function everyRead(request_range: Json): Operation[] {
  return [
    kv('Range', request_range),
    kv('RangeStream', request_range),
    kv('Txn', { success: [{ request_range }] }),
    kv('Txn', { success: [{ request_delete_range: { key: base64('none') } }, { request_range }] }),
  ];
}

function withUnknown(number: number): Operation[] {
  const role = { name: `role ${number}` };
  return [
    ...everyRead({ ...keys, sort_order: number }),
    ...everyRead({ ...keys, sort_target: number }),
    kv('Txn', { compare: [{ key, result: number }] }),
    kv('Txn', { compare: [{ key, target: number }] }),
    // Not an unknown action of an alarm, which ends etcd's process.
    maintain('Alarm', { action: 'GET', alarm: number }),
    maintain('Alarm', { action: 'DEACTIVATE', alarm: number }),
    maintain('Downgrade', { action: number }),
    call('/etcdserverpb.Auth/RoleAdd', role),
    call('/etcdserverpb.Auth/RoleGrantPermission', { ...role, perm: { key, permType: number } }),
    call('/etcdserverpb.Auth/RoleGet', { role: role.name }),
  ];
}

/** Each request is made while the lease exists, and after it. With 0, etcd would grant a lease with an id by chance. */
function withLease(ID: string): Operation[] {
  const leader = { name: key, key, rev: ID, lease: ID };
  const uses = [
    kv('Put', { key, lease: ID }),
    kv('Txn', { compare: [{ key, target: 'LEASE', lease: ID }], success: [{ request_range: { key } }] }),
    lease('TimeToLive', { ID, keys: true }),
    lease('KeepAlive', { ID }),
    lease('Leases', {}),
  ];
  if (ID === '0') return [...uses, lease('Revoke', { ID })];
  const locks = [
    call('/v3lockpb.Lock/Lock', { name: base64('lock'), lease: ID }),
    call('/v3electionpb.Election/Campaign', { name: base64('election'), lease: ID }),
    call('/v3electionpb.Election/Proclaim', { leader }),
    call('/v3electionpb.Election/Resign', { leader }),
  ];
  const all = [...uses, ...locks, lease('Revoke', { ID })];
  return [lease('Grant', { ID, TTL: '600' }), ...all, ...all];
}

/** Ids of members have no sign: the negative numbers are the largest. */
function withMember(ID: string): Operation[] {
  const alarm = { memberID: ID, alarm: 'NOSPACE' };
  return [
    call('/etcdserverpb.Cluster/MemberRemove', { ID }),
    call('/etcdserverpb.Cluster/MemberPromote', { ID }),
    call('/etcdserverpb.Cluster/MemberUpdate', { ID, peerURLs: ['http://127.0.0.1:1'] }),
    maintain('MoveLeader', { targetID: ID }),
    ...['ACTIVATE', 'GET', 'DEACTIVATE'].map((action) => maintain('Alarm', { ...alarm, action })),
  ];
}

function watch(fields: Json & { readonly watch_id: string }): Operation[] {
  return [
    { kind: 'watch', request: { create_request: { ...keys, ...fields } } },
    kv('Put', { key }),
    { kind: 'watch', request: { cancel_request: { watch_id: fields.watch_id } } },
  ];
}
