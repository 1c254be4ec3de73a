// One field a line, `"Name" : value`; text and bytes are quoted literals.
import {
  type DeleteRangeResponse,
  EventType,
  type KeyValue,
  type LeaseLeasesResponse,
  type LeaseTimeToLiveResponse,
  type Member,
  type PutResponse,
  type RangeResponse,
  type ResponseHeader,
  type TxnResponse,
} from '@understudy/protocol';
import { formatDuration } from '../go-duration.js';
import { quoted } from './byte-text.js';
import { partialPrinter, unsupported } from './partial-printer.js';
import type { Pieces, WritePieces } from './piece-writer.js';
import { type Printer, type WatchPrint, WHOLE, type WriteLine } from './printer.js';
import { printReportFields } from './report.js';
import { hasStorageVersion } from './rows.js';

type Value = number | bigint | boolean | string;

export function fieldsPrinter(line: WriteLine, stream: WritePieces): Printer {
  const field = (name: string, value: Value): void => line(fieldText(name, value));
  const text = (name: string, value: string): void => field(name, quoted(Buffer.from(value, 'utf8')));
  const header = (given: ResponseHeader | undefined): void => {
    for (const [name, value] of headerFields(given)) field(name, value);
  };
  const members = (list: readonly Member[]): void => {
    for (const member of list) {
      field('ID', member.id);
      text('Name', member.name);
      for (const url of member.peerUrls) text('PeerURL', url);
      for (const url of member.clientUrls) text('ClientURL', url);
      field('IsLearner', member.isLearner);
      line('');
    }
  };
  return partialPrinter('fields', {
    get: (answer, _request, part) => stream(getLines(answer, part)),
    put: (answer) => stream(putLines(answer)),
    del: (answer) => stream(delLines(answer)),
    txn: (answer) => stream(txnLines(answer)),
    watch: (answer) => stream(watchLines(answer)),
    compaction: (revision) => line(`compacted revision ${revision}`),
    leaseGrant(answer) {
      header(answer.header);
      field('ID', answer.id);
      field('TTL', answer.ttl);
    },
    leaseRevoke: (_id, answer) => header(answer.header),
    leaseKeepAlive(answer) {
      header(answer.header);
      field('ID', answer.id);
      field('TTL', answer.ttl);
    },
    leaseTimeToLive: (answer) => stream(timeToLiveLines(answer)),
    leases: (answer) => stream(leaseLines(answer)),
    memberAdd(_name, answer) {
      header(answer.header);
      members(answer.members);
    },
    memberRemove(_id, answer) {
      header(answer.header);
      members(answer.members);
    },
    memberUpdate(_id, answer) {
      header(answer.header);
      members(answer.members);
    },
    memberPromote(_id, answer) {
      header(answer.header);
      members(answer.members);
    },
    memberList(answer) {
      header(answer.header);
      members(answer.members);
    },
    endpointStatus(list) {
      for (const { endpoint, status } of list) {
        header(status.header);
        text('Version', status.version);
        const isRecent = hasStorageVersion(status);
        if (isRecent) text('StorageVersion', status.storageVersion);
        field('DBSize', status.dbSize);
        if (isRecent) {
          field('DBSizeInUse', status.dbSizeInUse);
          field('DBSizeQuota', status.dbSizeQuota);
        }
        field('Leader', status.leader);
        field('IsLearner', status.isLearner);
        field('RaftIndex', status.raftIndex);
        // It is in the header too, where etcdctl 3.7 leaves it.
        if (!isRecent) field('RaftTerm', status.raftTerm);
        field('RaftAppliedIndex', status.raftAppliedIndex);
        field('Errors', `[${status.errors.join(' ')}]`);
        text('Endpoint', endpoint);
        if (isRecent) {
          text('DowngradeTargetVersion', status.downgradeInfo?.targetVersion ?? '');
          field('DowngradeEnabled', status.downgradeInfo?.enabled ?? false);
        }
        line('');
      }
    },
    endpointHealth(list) {
      for (const { endpoint, healthy, tookMs, error } of list) {
        text('Endpoint', endpoint);
        field('Health', healthy);
        field('Took', formatDuration(tookMs));
        field('Error', error);
        line('');
      }
    },
    endpointHash(list) {
      for (const { endpoint, hash } of list) {
        header(hash.header);
        text('Endpoint', endpoint);
        field('Hash', hash.hash);
        if (hash.hashRevision !== 0) field('HashRevision', hash.hashRevision);
        line('');
      }
    },
    plain(given) {
      if (given.fields === undefined) throw unsupported('fields');
      header(given.answer.header);
      for (const text of given.fields) line(text);
    },
    snapshotStatus({ hash, revision, totalKey, totalSize }) {
      field('Hash', hash);
      field('Revision', revision);
      field('Keys', totalKey);
      field('Size', totalSize);
    },
    report: (report) => printReportFields(report, line),
    moveLeader: (_from, _to, answer) => header(answer.header),
  });
}

function fieldText(name: string, value: Value): string {
  return `"${name}" : ${value}`;
}

function fieldLine(name: string, value: Value): string {
  return `${fieldText(name, value)}\n`;
}

function headerFields(header: ResponseHeader | undefined): [name: string, value: Value][] {
  return [
    ['ClusterID', header?.clusterId ?? 0],
    ['MemberID', header?.memberId ?? 0],
    ['Revision', header?.revision ?? 0],
    ['RaftTerm', header?.raftTerm ?? 0],
  ];
}

function headerLines(header: ResponseHeader | undefined): Pieces {
  return headerFields(header).map(([name, value]) => fieldLine(name, value));
}

function keyValueText(prefix: string, kv: KeyValue): string {
  return (
    fieldLine(`${prefix}Key`, quoted(kv.key)) +
    fieldLine(`${prefix}CreateRevision`, kv.createRevision) +
    fieldLine(`${prefix}ModRevision`, kv.modRevision) +
    fieldLine(`${prefix}Version`, kv.version) +
    fieldLine(`${prefix}Value`, quoted(kv.value)) +
    fieldLine(`${prefix}Lease`, kv.lease)
  );
}

function* getLines({ header, kvs, more, count }: RangeResponse, { isFirst, isLast } = WHOLE): Pieces {
  if (isFirst) yield* headerLines(header);
  for (const kv of kvs) yield keyValueText('', kv);
  if (isLast) yield fieldLine('More', more) + fieldLine('Count', count);
}

function* putLines({ header, prevKv }: PutResponse): Pieces {
  yield* headerLines(header);
  if (prevKv !== undefined) yield keyValueText('Prev', prevKv);
}

function* delLines({ header, deleted, prevKvs }: DeleteRangeResponse): Pieces {
  yield* headerLines(header);
  yield fieldLine('Deleted', deleted);
  for (const kv of prevKvs) yield keyValueText('Prev', kv);
}

function* txnLines({ header, succeeded, responses }: TxnResponse): Pieces {
  yield* headerLines(header);
  yield fieldLine('Succeeded', succeeded);
  for (const op of responses) {
    if (op.responsePut !== undefined) yield* putLines(op.responsePut);
    else if (op.responseRange !== undefined) yield* getLines(op.responseRange);
    else if (op.responseDeleteRange !== undefined) yield* delLines(op.responseDeleteRange);
    else if (op.responseTxn !== undefined) yield* txnLines(op.responseTxn);
  }
}

function* watchLines({ header, events }: WatchPrint): Pieces {
  yield* headerLines(header);
  for (const { type, prevKv, kv } of events) {
    yield fieldLine('Type', type === EventType.DELETE ? 'DELETE' : 'PUT');
    if (prevKv !== undefined) yield keyValueText('Prev', prevKv);
    if (kv !== undefined) yield keyValueText('', kv);
  }
}

function* timeToLiveLines({ header, id, ttl, grantedTtl, keys }: LeaseTimeToLiveResponse): Pieces {
  yield* headerLines(header);
  yield fieldLine('ID', id) + fieldLine('TTL', ttl) + fieldLine('GrantedTTL', grantedTtl);
  for (const key of keys) yield fieldLine('Key', quoted(key));
}

function* leaseLines({ header, leases }: LeaseLeasesResponse): Pieces {
  yield* headerLines(header);
  for (const { id } of leases) yield fieldLine('ID', id);
}
