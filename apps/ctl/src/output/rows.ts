// Members and endpoints as rows: the columns that the simple format and the tables share.
import type { Member, StatusResponse } from '@understudy/protocol';
import { formatDuration } from '../go-duration.js';
import { hexId } from './byte-text.js';
import { humanBytes } from './human-bytes.js';
import type { EndpointHealth, EndpointStatus, SnapshotSummary } from './printer.js';

export const MEMBER_TITLES = ['ID', 'STATUS', 'NAME', 'PEER ADDRS', 'CLIENT ADDRS', 'IS LEARNER'] as const;

export function memberRow(member: Member): string[] {
  // A member has no name until it has started once.
  const status = member.name === '' ? 'unstarted' : 'started';
  const { id, name, peerUrls, clientUrls, isLearner } = member;
  return [hexId(id), status, name, peerUrls.join(','), clientUrls.join(','), String(isLearner)];
}

export const STATUS_TITLES = [
  'ENDPOINT',
  'ID',
  'VERSION',
  'DB SIZE',
  'IS LEADER',
  'IS LEARNER',
  'RAFT TERM',
  'RAFT INDEX',
  'RAFT APPLIED INDEX',
  'ERRORS',
] as const;

export function statusRow({ endpoint, status }: EndpointStatus): string[] {
  const id = status.header?.memberId ?? 0;
  return [
    endpoint,
    hexId(id),
    status.version,
    humanBytes(status.dbSize),
    String(status.leader === id),
    String(status.isLearner),
    String(status.raftTerm),
    String(status.raftIndex),
    String(status.raftAppliedIndex),
    status.errors.join(', '),
  ];
}

/** Servers before 3.6 do not send this field and the following ones. */
export function hasStorageVersion({ storageVersion }: StatusResponse): boolean {
  return storageVersion !== '';
}

/** As a table, which has the columns of etcdctl 3.7 if a server fills them. Scripts cut the simple format by its columns. */
export function statusTable(list: readonly EndpointStatus[]): { titles: readonly string[]; rows: string[][] } {
  const rows = list.map(statusRow);
  if (!list.some(({ status }) => hasStorageVersion(status))) return { titles: STATUS_TITLES, rows };
  const widened = (cells: readonly string[], size: readonly string[], downgrade: readonly string[]): string[] => [
    ...cells.slice(0, 3),
    size[0] as string,
    cells[3] as string,
    ...size.slice(1),
    ...cells.slice(4),
    ...downgrade,
  ];
  return {
    titles: widened(
      STATUS_TITLES,
      ['STORAGE VERSION', 'IN USE', 'PERCENTAGE NOT IN USE', 'QUOTA'],
      ['DOWNGRADE TARGET VERSION', 'DOWNGRADE ENABLED'],
    ),
    rows: list.map(({ status }, at) => {
      const { storageVersion, dbSize, dbSizeInUse, dbSizeQuota, downgradeInfo } = status;
      // An older server may report more in use than in total.
      const unused = dbSize === 0 ? 0 : Math.max(0, 100 - Math.floor((dbSizeInUse * 100) / dbSize));
      return widened(
        rows[at] as string[],
        [storageVersion, humanBytes(dbSizeInUse), `${unused}%`, humanBytes(dbSizeQuota)],
        [downgradeInfo?.targetVersion ?? '', String(downgradeInfo?.enabled ?? false)],
      );
    }),
  };
}

export const HEALTH_TITLES = ['ENDPOINT', 'HEALTH', 'TOOK', 'ERROR'] as const;

export function healthRow({ endpoint, healthy, tookMs, error }: EndpointHealth): string[] {
  return [endpoint, String(healthy), formatDuration(tookMs), error];
}

export const SNAPSHOT_TITLES = ['HASH', 'REVISION', 'TOTAL KEYS', 'TOTAL SIZE'] as const;

export function snapshotRow({ hash, revision, totalKey, totalSize }: SnapshotSummary): string[] {
  return [hash.toString(16), String(revision), String(totalKey), humanBytes(totalSize)];
}
