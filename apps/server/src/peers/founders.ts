/**
 * Tells two foundings of a cluster apart. Ids that follow from flags are the same if machines that lost their disks
 * found the cluster again, but their data directories are new. Within one founding, a member has one directory for
 * ever, and two majorities of the first members have a machine in common. So two foundings always disagree about the
 * directory of a founder. Pure.
 */
import { type ClusterReport, formatId, type MemberRecord } from '@understudy/state-machine';

/** The directory ids of first members, by member id. Only those whose publication is committed. */
export type Founders = NonNullable<ClusterReport['founders']>;

/** They have to fit into a handshake. */
const MAX_FOUNDERS = 32;

export function foundersAmong(members: readonly MemberRecord[]): Founders {
  const founders = members.filter(({ addedAtMs, directoryId }) => addedAtMs === 0 && directoryId !== '');
  return Object.fromEntries(founders.map(({ id, directoryId }) => [formatId(id), directoryId]));
}

/** Earlier releases do not report their founders; the directories of their present members serve as well. */
export function foundersIn({ founders, members }: ClusterReport): Founders {
  return founders ?? asFounders(Object.fromEntries(members.map(({ id, directoryId }) => [id, directoryId])));
}

/** The valid entries of a value that comes from another machine. */
export function asFounders(value: unknown): Founders {
  if (typeof value !== 'object' || value === null) return {};
  const isValid = ([id, directoryId]: [string, unknown]): boolean =>
    /^[0-9a-f]{16}$/.test(id) && typeof directoryId === 'string' && /^[0-9a-f]{32}$/.test(directoryId);
  return mergeFounders(Object.fromEntries(Object.entries(value).filter(isValid)), {});
}

/** For two views of the same founding. */
export function mergeFounders(known: Founders, learned: Founders): Founders {
  const entries = Object.entries({ ...learned, ...known }).sort(([one], [other]) => (one < other ? -1 : 1));
  return Object.fromEntries(entries.slice(0, MAX_FOUNDERS));
}

export function hasOtherDirectory(founders: Founders, memberId: string, directoryId: string): boolean {
  return (founders[memberId] ?? directoryId) !== directoryId;
}

export function areDifferentFoundings(one: Founders, other: Founders): boolean {
  return Object.entries(one).some(([id, directoryId]) => hasOtherDirectory(other, id, directoryId));
}
