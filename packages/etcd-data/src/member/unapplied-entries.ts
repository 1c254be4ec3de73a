/**
 * Counts the entries of the WAL whose effect the database may lack. Comparing indexes is not enough: etcd 3.4 stores its
 * index only with changes of keys and users, so even after a clean stop other entries follow it. Those are accepted if
 * they change nothing that is read here, if the database shows their effect, or if the alarm CORRUPT made etcd refuse
 * them, as during a cutover. In doubt, an entry counts.
 */
import { AlarmAction, AlarmType } from '@understudy/protocol';
import type { EtcdState } from '../etcd-state.js';
import type { Database } from '../schema/database.js';
import { Fields } from '../schema/protobuf-fields.js';
import type { WalEntry } from './wal-entries.js';

/** The fields of etcd's `InternalRaftRequest`. A request of the v2 API has its method in field 2. */
const Request = {
  v2: 2,
  deleteRange: 5,
  compaction: 7,
  leaseGrant: 8,
  leaseRevoke: 9,
  alarm: 10,
  authEnable: 1000,
  authDisable: 1011,
} as const;
const WITHOUT_EFFECT: ReadonlySet<number> = new Set([
  ...[1, 100], // id and header
  ...[3, 10, 11], // range, alarm, checkpoint of leases
  ...[1012, 1013, 1102, 1106, 1107, 1202], // logins, and reads of users and roles
  ...[1300, 1301, 1302], // versions and attributes of members
]);
/** Put, delete, transaction, compaction, and the grant and revocation of leases. */
const REFUSED_IF_CORRUPT: ReadonlySet<number> = new Set([4, 5, 6, 7, 8, 9]);

/** What an entry sets, and whether the database has it so. Of the entries with one subject, the last counts. */
interface Effect {
  readonly subject: string;
  readonly isStored: boolean;
  /** The entry deletes only this key, so `isStored` holds only if the database lacks it. */
  readonly deletedKey?: string;
}

const NO_EFFECT: Effect = { subject: 'nothing', isStored: true };

export async function countUnapplied(entries: AsyncIterable<WalEntry>, database: Database): Promise<number> {
  const { consistentIndex, state } = database;
  const leases = new Set(state.leases.map(({ id }) => id));
  /** Of the entries after `consistentIndex`, by position. */
  const effects: Effect[] = [];
  /** Those before `consistentIndex` count too, since a fenced etcd may still store its index. */
  const alarmChanges: { readonly index: number; readonly isFenced: boolean }[] = [];
  for await (const { index, request: bytes } of entries) {
    const position = index - consistentIndex - 1;
    // The WAL no longer has the entries in between.
    if (position > effects.length) return position + 1;
    effects.length = Math.max(0, position);
    alarmChanges.length = alarmChanges.findLastIndex((change) => change.index < index) + 1;
    const name = `entry ${index} of the WAL`;
    const request = new Fields(bytes, name);
    const isFenced = isFencedAfter(request, name);
    if (isFenced !== null) alarmChanges.push({ index, isFenced });
    if (position < 0) continue;
    const isRefused = alarmChanges.at(-1)?.isFenced && request.numbers().some((kind) => REFUSED_IF_CORRUPT.has(kind));
    effects.push(isRefused ? NO_EFFECT : effectOf(request, name, state, leases));
  }
  const last = new Map(effects.map(({ subject, isStored }) => [subject, isStored]));
  const deletedKeys = new Set(effects.flatMap(({ deletedKey }) => deletedKey ?? []));
  return [...last.values()].filter((isStored) => !isStored).length + (await countExisting(deletedKeys, database));
}

/** Null if the request changes no alarm. Any other change may end the refusals, even if CORRUPT stays raised. */
function isFencedAfter(request: Fields, name: string): boolean | null {
  const alarm = new Fields(request.bytes(Request.alarm), name);
  const [action, type] = [Number(alarm.integer(1)), Number(alarm.integer(3))];
  return action === AlarmAction.GET ? null : action === AlarmAction.ACTIVATE && type === AlarmType.CORRUPT;
}

async function countExisting(keys: ReadonlySet<string>, database: Database): Promise<number> {
  if (keys.size === 0) return 0;
  const existing = new Set<string>();
  for await (const changes of database.history()) {
    for (const change of changes) {
      const key = keyText(change.key);
      if (change.deleted) existing.delete(key);
      else if (keys.has(key)) existing.add(key);
    }
  }
  return existing.size;
}

function keyText(key: Uint8Array): string {
  return Buffer.from(key).toString('latin1');
}

function effectOf(request: Fields, name: string, state: EtcdState, leases: ReadonlySet<bigint>): Effect {
  const kind = request.numbers().find((number) => !WITHOUT_EFFECT.has(number));
  if (kind === undefined || kind === Request.v2) return NO_EFFECT;
  const argument = (number: number): bigint => new Fields(request.bytes(kind), name).integer(number);
  switch (kind) {
    case Request.deleteRange: {
      const range = new Fields(request.bytes(kind), name);
      if (range.bytes(2).length > 0) return { subject: name, isStored: false };
      return { subject: name, isStored: true, deletedKey: keyText(range.bytes(1)) };
    }
    case Request.compaction:
      return { subject: name, isStored: argument(1) <= state.compactRevision };
    case Request.leaseGrant:
      return { subject: `lease ${argument(2)}`, isStored: leases.has(argument(2)) };
    case Request.leaseRevoke:
      return { subject: `lease ${argument(1)}`, isStored: !leases.has(argument(1)) };
    case Request.authEnable:
    case Request.authDisable:
      return { subject: 'authentication', isStored: state.authEnabled === (kind === Request.authEnable) };
    default:
      return { subject: name, isStored: false };
  }
}
