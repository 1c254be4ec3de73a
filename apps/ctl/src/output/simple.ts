// The format for people and shell scripts, and the default.
import type {
  DeleteRangeResponse,
  KeyValue,
  LeaseLeasesResponse,
  LeaseTimeToLiveResponse,
  PutResponse,
  RangeRequest,
  RangeResponse,
  ResponseHeader,
  TxnRequest,
  TxnResponse,
} from '@understudy/protocol';
import { EventType } from '@understudy/protocol';
import { formatDuration } from '../go-duration.js';
import { hexEscaped, hexId, leaseHex } from './byte-text.js';
import { joinEnvironment } from './join-environment.js';
import type { Pieces, WritePieces } from './piece-writer.js';
import type { Printer, WatchPrint, WriteLine } from './printer.js';
import { printReportLines } from './report.js';
import { memberRow, snapshotRow, statusRow } from './rows.js';
import { visible } from './visible-text.js';

export interface SimpleOptions {
  /** Keys and values as `\x61` escapes. */
  readonly hex: boolean;
  /** `get` prints values only. */
  readonly valueOnly: boolean;
}

export function simplePrinter(
  line: WriteLine,
  errorLine: WriteLine,
  stream: WritePieces,
  options: SimpleOptions,
): Printer {
  const member = (id: number, done: string, header: ResponseHeader | undefined): void => {
    line(`Member ${hexId(id)} ${done} cluster ${hexId(header?.clusterId ?? 0)}`);
  };
  return {
    get: (answer, request) => stream(getLines(answer, request, options)),
    put: (answer) => stream(putLines(answer, options)),
    del: (answer) => stream(delLines(answer, options)),
    txn: (answer, request) => stream(txnLines(answer, request, options)),
    watch: (answer) => stream(watchLines(answer, options)),
    compaction: (revision) => line(`compacted revision ${revision}`),
    leaseGrant: (answer) => line(`lease ${leaseHex(answer.id)} granted with TTL(${answer.ttl}s)`),
    leaseRevoke: (id) => line(`lease ${leaseHex(id)} revoked`),
    leaseKeepAlive: (answer) => line(`lease ${leaseHex(answer.id)} keepalived with TTL(${answer.ttl})`),
    leaseTimeToLive: (answer, withKeys) => stream(timeToLiveLine(answer, withKeys, options)),
    leases: (answer) => stream(leaseLines(answer)),
    memberAdd(name, answer, newcomer) {
      member(answer.member?.id ?? 0, 'added to', answer.header);
      line('');
      for (const setting of joinEnvironment({ ...newcomer, name }, answer)) line(setting);
    },
    memberRemove: (id, answer) => member(id, 'removed from', answer.header),
    memberUpdate: (id, answer) => member(id, 'updated in', answer.header),
    memberPromote: (id, answer) => member(id, 'promoted in', answer.header),
    memberList(answer) {
      for (const entry of answer.members) line(visible(memberRow(entry).join(', ')));
    },
    endpointStatus(list) {
      for (const entry of list) line(visible(statusRow(entry).join(', ')));
    },
    endpointHealth(list) {
      for (const { endpoint, healthy, tookMs, error } of list) {
        errorLine(
          healthy
            ? `${endpoint} is healthy: successfully committed proposal: took = ${formatDuration(tookMs)}`
            : `${endpoint} is unhealthy: failed to commit proposal: ${error}`,
        );
      }
    },
    endpointHash(list) {
      for (const { endpoint, hash } of list) line(`${endpoint}, ${hash.hash}`);
    },
    plain({ lines }) {
      for (const text of lines) line(text.split('\t').map(visible).join('\t'));
    },
    snapshotStatus: (status) => line(snapshotRow(status).join(', ')),
    report: (report) => printReportLines(report, line),
    moveLeader: (from, to) => line(`Leadership transferred from ${hexId(from)} to ${hexId(to)}`),
  };
}

const NEWLINE = Buffer.from('\n');

function pairLines({ key, value }: KeyValue, { hex }: SimpleOptions, valueOnly = false): Pieces {
  if (hex) return [`${valueOnly ? '' : `${hexEscaped(key)}\n`}${hexEscaped(value)}\n`];
  return valueOnly ? [value, NEWLINE] : [key, NEWLINE, value, NEWLINE];
}

function* getLines(answer: RangeResponse, request: RangeRequest | undefined, options: SimpleOptions): Pieces {
  if (request?.countOnly) yield `${answer.count}\n`;
  for (const kv of answer.kvs) yield* pairLines(kv, options, options.valueOnly);
}

function* putLines({ prevKv }: PutResponse, options: SimpleOptions): Pieces {
  yield 'OK\n';
  if (prevKv !== undefined) yield* pairLines(prevKv, options);
}

function* delLines({ deleted, prevKvs }: DeleteRangeResponse, options: SimpleOptions): Pieces {
  yield `${deleted}\n`;
  for (const kv of prevKvs) yield* pairLines(kv, options);
}

function* txnLines(answer: TxnResponse, request: TxnRequest | undefined, options: SimpleOptions): Pieces {
  const requests = answer.succeeded ? request?.success : request?.failure;
  yield answer.succeeded ? 'SUCCESS\n' : 'FAILURE\n';
  for (const [at, op] of answer.responses.entries()) {
    yield NEWLINE;
    if (op.responsePut !== undefined) yield* putLines(op.responsePut, options);
    else if (op.responseRange !== undefined) yield* getLines(op.responseRange, requests?.[at]?.requestRange, options);
    else if (op.responseDeleteRange !== undefined) yield* delLines(op.responseDeleteRange, options);
    else if (op.responseTxn !== undefined) yield* txnLines(op.responseTxn, undefined, options);
  }
}

function* watchLines({ events }: WatchPrint, options: SimpleOptions): Pieces {
  for (const { type, prevKv, kv } of events) {
    yield type === EventType.DELETE ? 'DELETE\n' : 'PUT\n';
    if (prevKv !== undefined) yield* pairLines(prevKv, options);
    if (kv !== undefined) yield* pairLines(kv, options);
  }
}

function* timeToLiveLine(answer: LeaseTimeToLiveResponse, withKeys: boolean, { hex }: SimpleOptions): Pieces {
  const { id, ttl, grantedTtl, keys } = answer;
  if (grantedTtl === 0 && ttl === -1) return yield `lease ${leaseHex(id)} already expired\n`;
  yield `lease ${leaseHex(id)} granted with TTL(${grantedTtl}s), remaining(${ttl}s)`;
  if (!withKeys) return yield NEWLINE;
  yield ', attached keys([';
  for (const [at, key] of keys.entries()) {
    yield `${at === 0 ? '' : ' '}${hex ? hexEscaped(key) : Buffer.from(key).toString('utf8')}`;
  }
  yield '])\n';
}

function* leaseLines({ leases }: LeaseLeasesResponse): Pieces {
  yield `found ${leases.length} leases\n`;
  for (const { id } of leases) yield `${leaseHex(id)}\n`;
}
