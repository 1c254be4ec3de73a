/**
 * Counts the entries of the WAL whose effect the database may lack. Comparing indexes is not enough: etcd 3.4 stores its
 * index only with changes of keys and users, so even after a clean stop other entries follow it. Those are accepted if
 * they change nothing that is read here, or if the database shows their effect. In doubt, an entry counts.
 */
import type { EtcdState } from '../etcd-state.js';
import { Fields } from '../schema/protobuf-fields.js';
import type { WalEntry } from './wal-entries.js';

/** The fields of etcd's `InternalRaftRequest`. A request of the v2 API has its method in field 2. */
const Request = { v2: 2, compaction: 7, leaseGrant: 8, leaseRevoke: 9, authEnable: 1000, authDisable: 1011 } as const;
const WITHOUT_EFFECT: ReadonlySet<number> = new Set([
  ...[1, 100], // id and header
  ...[3, 10, 11], // range, alarm, checkpoint of leases
  ...[1012, 1013, 1102, 1106, 1107, 1202], // logins, and reads of users and roles
  ...[1300, 1301, 1302], // versions and attributes of members
]);

/** What an entry sets, and whether the database has it so. Of the entries with one subject, the last counts. */
interface Effect {
  readonly subject: string;
  readonly isStored: boolean;
}

const NO_EFFECT: Effect = { subject: 'nothing', isStored: true };

export async function countUnapplied(
  entries: AsyncIterable<WalEntry>,
  consistentIndex: number,
  state: EtcdState,
): Promise<number> {
  const leases = new Set(state.leases.map(({ id }) => id));
  /** Of the entries after `consistentIndex`, by position. */
  const effects: Effect[] = [];
  for await (const entry of entries) {
    const position = entry.index - consistentIndex - 1;
    // The WAL no longer has the entries in between.
    if (position > effects.length) return position + 1;
    effects.length = Math.max(0, position);
    if (position >= 0) effects.push(effectOf(entry, state, leases));
  }
  const last = new Map(effects.map(({ subject, isStored }) => [subject, isStored]));
  return [...last.values()].filter((isStored) => !isStored).length;
}

function effectOf({ index, request: bytes }: WalEntry, state: EtcdState, leases: ReadonlySet<bigint>): Effect {
  const name = `entry ${index} of the WAL`;
  const request = new Fields(bytes, name);
  const kind = request.numbers().find((number) => !WITHOUT_EFFECT.has(number));
  if (kind === undefined || kind === Request.v2) return NO_EFFECT;
  const argument = (number: number): bigint => new Fields(request.bytes(kind), name).integer(number);
  switch (kind) {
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
