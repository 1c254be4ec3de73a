/**
 * KV.RangeStream: a range in many small answers, for ranges that are too large for one. All of it is read at one revision,
 * as fast as the client takes it, and little of it is in memory at a time.
 */
import { bytesOfResults, type RangeCursor, SortOrder, SortTarget } from '@understudy/mvcc';
import {
  KVService,
  type RangeRequest,
  RangeResponse,
  type RangeStreamResponse,
  type ResponseHeader,
  RpcError,
  StatusCode,
} from '@understudy/protocol';
import { runStep, runTask, type Task } from '@understudy/protocol/internal';
import type { Call, ServiceTableBuilder } from '@understudy/rpc-server';
import type { Access } from '../auth/access.js';
import { AnswerStream } from '../dispatch/answer-stream.js';
import { checkArrival, checkExecution } from '../dispatch/gates.js';
import { AnswerMemory, withAnswerMemory } from '../member/answer-memory.js';
import { errorForReason } from '../member/errors.js';
import type { Member } from '../member/member.js';
import { prepare, readSome, skip } from './range-list.js';
import { type ReadBound, readBound } from './read-bound.js';

/** The first answer is small, so that the client has it soon; each has twice as many keys as the one before. */
const FIRST_KEYS = 10;
const MAX_KEYS = 10_000;
const MAX_BYTES = 1024 * 1024;
/**
 * Compaction waits this long for a stream. Then it may continue between any two answers, and the stream fails if its revision
 * is compacted.
 */
const HOLD_MS = 30_000;

interface Opened {
  readonly cursor: RangeCursor;
  readonly header: ResponseHeader;
}

const { range, rangeStream } = KVService.methods;

export function addRangeStream(table: ServiceTableBuilder, member: Member, access: Access): void {
  table.addStream(
    rangeStream,
    (sink, call) =>
      new AnswerStream(sink, async (request, stream) => {
        const bound = await admit(member, access, request, call);
        await send(member, request, call, bound, stream, () => access.checkOngoing(range, request, call));
      }),
  );
}

/**
 * The dispatcher's checks of a range, made here before it is read, since a stream is opened before its request is
 * known.
 */
async function admit(member: Member, access: Access, request: RangeRequest, call: Call): Promise<ReadBound> {
  refuseUnordered(request);
  checkArrival(member, range, request, call);
  checkExecution(member, range, request, call);
  const bound = await readBound(member, request.serializable, call);
  await access.demand(range, request, call);
  member.metrics.counts.ranges += 1;
  return bound;
}

/** `check` throws if the caller may no longer read the keys. */
async function send(
  member: Member,
  request: RangeRequest,
  call: Call,
  bound: ReadBound,
  stream: AnswerStream<RangeRequest, RangeStreamResponse>,
  check: () => void,
): Promise<void> {
  const holdUntilMs = performance.now() + HOLD_MS;
  const maxBytes = Math.min(MAX_BYTES, member.config.maxRequestBytes / 2);
  const open = <Result>(task: (memory: AnswerMemory) => Task<Result>): Promise<Result> =>
    withAnswerMemory(member.memory, call, (memory) => runTask(call, task(memory)));
  let { cursor, header } = await open((memory) => openCursor(member, request, memory));
  const piece = new AnswerMemory(member.memory, call);
  try {
    const { count, more, revision } = cursor;
    const total = request.countOnly ? 0 : Math.min(count, request.limit > 0 ? request.limit : count);
    let left = total;
    for (let keys = FIRST_KEYS; !stream.closed; keys = Math.min(2 * keys, MAX_KEYS)) {
      await piece.reserve(Math.min(maxBytes + member.config.maxRequestBytes, piece.maxBytes));
      const kvs = await runStep(call, () => {
        if (!cursor.hold()) throw errorForReason('compacted');
        return readSome(cursor, keys, maxBytes);
      });
      piece.take(bytesOfResults(kvs));
      piece.trim();
      if (stream.closed) return;
      const last = kvs.at(-1);
      left -= kvs.length;
      check();
      if (left <= 0 || last === undefined) {
        stream.send({ rangeResponse: RangeResponse.create({ header, kvs, more, count, ...bound }) });
        return;
      }
      const hasCapacity = stream.send({ rangeResponse: RangeResponse.create({ kvs }) });
      if (performance.now() >= holdUntilMs) cursor.release();
      if (!hasCapacity && !(await stream.drained(HOLD_MS))) {
        // The client may take nothing for hours: the state behind the cursor is not kept in memory for it.
        cursor.close();
        await stream.drained();
        cursor = await open((memory) => reopenCursor(member, { ...request, revision }, memory, last.key, total - left));
      }
    }
  } finally {
    cursor.close();
  }
}

/** With `skipped`, the cursor begins after so many keys. */
function* openCursor(member: Member, request: RangeRequest, memory: AnswerMemory, skipped = 0): Task<Opened> {
  const header = member.header();
  const opened = member.state.mvcc.openRange(request);
  if (!opened.ok) throw errorForReason(opened.reason);
  const { cursor } = opened;
  try {
    yield* prepare(cursor, memory);
    yield* skip(cursor, skipped);
    return { cursor, header };
  } catch (error) {
    cursor.close();
    throw error;
  }
}

/** After `sent` keys, of which the last one was `last`. */
function* reopenCursor(
  member: Member,
  request: RangeRequest,
  memory: AnswerMemory,
  last: Uint8Array,
  sent: number,
): Task<RangeCursor> {
  if (request.sortTarget !== SortTarget.key) return (yield* openCursor(member, request, memory, sent)).cursor;
  const limit = request.limit > 0 ? request.limit - sent : 0;
  return (yield* openCursor(member, { ...request, key: Buffer.concat([last, Uint8Array.of(0)]), limit }, memory))
    .cursor;
}

/** As in etcd, a range that needs all keys before the first can be sent is not streamed. */
function refuseUnordered({ sortOrder, sortTarget, ...bounds }: RangeRequest): void {
  const byKey = sortTarget === SortTarget.key && sortOrder !== SortOrder.descend;
  if (sortOrder !== SortOrder.none && !byKey) throw unimplemented('custom sort orders');
  const { minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = bounds;
  if (minModRevision || maxModRevision || minCreateRevision || maxCreateRevision) {
    throw unimplemented('revision filters');
  }
}

function unimplemented(what: string): RpcError {
  return new RpcError(StatusCode.UNIMPLEMENTED, `RangeStream does not support ${what}`);
}
