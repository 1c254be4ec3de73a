/**
 * Tells two bootstraps of a cluster apart. Ids that follow from the configuration are the same if machines that lost
 * their disks bootstrap the cluster again, but their data directories are new. Within one bootstrap, a member has one
 * directory for ever, and two majorities of the initial members have a machine in common. So two bootstraps always
 * disagree about the directory of an initial member. Pure.
 */

import { formatId } from '../records/member-id.js';
import type { MemberRecord } from '../records/member-record.js';
import type { ClusterReport } from '../records/member-view.js';

/** The directory ids of initial members, by member id. Only those whose publication is committed. */
export type InitialDirectories = NonNullable<ClusterReport['founders']>;

/** The directories have to fit into a handshake. */
const MAX_INITIAL_MEMBERS = 32;

export function initialDirectoriesAmong(members: readonly MemberRecord[]): InitialDirectories {
  const published = members.filter(({ addedAtMs, directoryId }) => addedAtMs === 0 && directoryId !== '');
  return Object.fromEntries(published.map(({ id, directoryId }) => [formatId(id), directoryId]));
}

/** A stored report may lack the initial members; the directories of its present members serve as well. */
export function initialDirectoriesIn({ founders, members }: ClusterReport): InitialDirectories {
  return founders ?? asInitialDirectories(Object.fromEntries(members.map(({ id, directoryId }) => [id, directoryId])));
}

/** The valid entries of a value that comes from another machine. */
export function asInitialDirectories(value: unknown): InitialDirectories {
  if (typeof value !== 'object' || value === null) return {};
  const isValid = ([id, directoryId]: [string, unknown]): boolean =>
    /^[0-9a-f]{16}$/.test(id) && typeof directoryId === 'string' && /^[0-9a-f]{32}$/.test(directoryId);
  return mergeInitialDirectories(Object.fromEntries(Object.entries(value).filter(isValid)), {});
}

/** Merges two views of the same bootstrap. */
export function mergeInitialDirectories(known: InitialDirectories, learned: InitialDirectories): InitialDirectories {
  const entries = Object.entries({ ...learned, ...known }).sort(([one], [other]) => (one < other ? -1 : 1));
  return Object.fromEntries(entries.slice(0, MAX_INITIAL_MEMBERS));
}

export function hasOtherDirectory(known: InitialDirectories, memberId: string, directoryId: string): boolean {
  return (known[memberId] ?? directoryId) !== directoryId;
}

export function areDifferentBootstraps(one: InitialDirectories, other: InitialDirectories): boolean {
  return Object.entries(one).some(([id, directoryId]) => hasOtherDirectory(other, id, directoryId));
}
