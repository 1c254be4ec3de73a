// The changes of all keys of etcd from a revision on, by a watch on one member; and how far etcd has compacted.
import {
  EventType,
  etcdErrorName,
  KeyValue,
  KVService,
  type MigratedChange,
  RangeRequest,
  type RpcError,
  WatchCreateRequest,
  WatchResponse,
  WatchService,
} from '@understudy/protocol';
import { type GrpcStream, unavailable } from '@understudy/protocol/internal';
import type { EtcdMember } from './etcd-member.js';

/** What arrives during a copy waits in memory, since etcd may compact it meanwhile. Beyond this, etcd waits. */
const MAX_WAITING_BYTES = 256 * 1024 * 1024;
const CREATE_TIMEOUT_MS = 10_000;
const ALL_KEYS = Uint8Array.of(0);

export interface Revisions {
  /** Of whole revisions; none if the watch has ended because etcd has compacted its next one. */
  readonly changes: readonly MigratedChange[];
  /** etcd read them from its history, instead of sending them as they happened. */
  readonly isFromHistory: boolean;
}

export class ChangeFeed {
  /** Resolves when the watch exists. */
  static async open(member: EtcdMember, startRevision: number): Promise<ChangeFeed> {
    // A token is checked only now.
    await member.login();
    const stream = watch(member, { rangeEnd: ALL_KEYS, startRevision }, MAX_WAITING_BYTES);
    const [created, ...first] = await answersOf(stream, CREATE_TIMEOUT_MS);
    if (created === undefined) throw unavailable('the watch was not confirmed');
    return new ChangeFeed(member, stream, created.header?.revision ?? 0, first);
  }

  private constructor(
    readonly member: EtcdMember,
    private readonly stream: GrpcStream,
    private readonly createdAt: number,
    private readonly first: WatchResponse[],
  ) {}

  /** None if `timeoutMs` passes first. @throws RpcError */
  async next(timeoutMs: number): Promise<Revisions[]> {
    const answers = this.first.length > 0 ? this.first.splice(0) : await answersOf(this.stream, timeoutMs);
    return answers
      .filter(({ events, compactRevision }) => events.length > 0 || compactRevision > 0)
      .map((answer) => {
        const changes = changesOf(answer);
        const first = changes[0]?.modRevision ?? 0;
        return { changes, isFromHistory: first <= this.createdAt || first < (answer.header?.revision ?? 0) };
      });
  }

  close(): void {
    this.stream.close();
  }
}

/** Whether etcd has compacted a later revision than this one. */
export async function isCompacted(member: EtcdMember, revision: number): Promise<boolean> {
  try {
    const request = RangeRequest.create({ key: ALL_KEYS, revision, serializable: true, countOnly: true });
    await member.call(KVService.methods.range, request);
    return false;
  } catch (error) {
    if (etcdErrorName((error as RpcError).text) !== 'compacted') throw error;
    return true;
  }
}

/** The compacted revision if it is above `known`, which is at least 1; else `known`. */
export async function compactRevisionOf(member: EtcdMember, known: number): Promise<number> {
  if (!(await isCompacted(member, known))) return known;
  // Only the refusal of a watch names it.
  const stream = watch(member, { startRevision: known });
  try {
    for (;;) {
      const answers = await answersOf(stream, CREATE_TIMEOUT_MS);
      if (answers.length === 0) throw unavailable('a watch of a compacted revision was not ended');
      const refusal = answers.find(({ compactRevision }) => compactRevision > 0);
      if (refusal !== undefined) return refusal.compactRevision;
    }
  } finally {
    stream.close();
  }
}

function watch(member: EtcdMember, fields: Partial<WatchCreateRequest>, maxWaitingBytes?: number): GrpcStream {
  const createRequest = WatchCreateRequest.create({ key: ALL_KEYS, ...fields });
  return member.open(WatchService.methods.watch, { createRequest }, maxWaitingBytes);
}

async function answersOf(stream: GrpcStream, timeoutMs: number): Promise<WatchResponse[]> {
  const messages = await stream.take(timeoutMs);
  if (messages === null) throw unavailable('the watch has ended');
  const answers = messages.map((message) => WatchResponse.decode(message));
  const canceled = answers.find((answer) => answer.canceled && answer.compactRevision === 0);
  if (canceled !== undefined) throw unavailable(`the watch was canceled: ${canceled.cancelReason}`);
  return answers;
}

/** The events of a revision are in the order of their positions. */
function changesOf({ events }: WatchResponse): MigratedChange[] {
  let [revision, sub] = [0, 0];
  return events.map(({ type, kv = KeyValue.create() }) => {
    sub = kv.modRevision === revision ? sub + 1 : 0;
    revision = kv.modRevision;
    return { ...kv, sub, deleted: type === EventType.DELETE };
  });
}
