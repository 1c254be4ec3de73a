import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PutRequest, WatchRequest, type WatchResponse } from '@understudy/protocol';
import { ServiceTableBuilder, StreamedList, type StreamHandler, type StreamSink } from '@understudy/rpc-server';
import { type Command, commands, encodeEntry, ReplicatedState, StateDirectory } from '@understudy/state-machine';
import { waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Access } from '../../src/auth/access.js';
import type { Member } from '../../src/member/member.js';
import { MemberCounts } from '../../src/telemetry/member-counts.js';
import { addWatchService } from '../../src/watch/watch-stream.js';
import { TestMemory } from '../call-memory.js';

const mvccOptions = { maxGatheredBytes: 2 ** 23 };
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** A fake connection that can be full, and records the messages. */
class Door implements StreamSink {
  readonly sent: WatchResponse[] = [];
  ended: unknown = false;
  /** Messages that it takes before it is full. */
  room = Number.POSITIVE_INFINITY;

  send(message: object): boolean {
    this.sent.push(message as WatchResponse);
    this.room -= 1;
    return this.room > 0;
  }

  end(error?: unknown): void {
    this.ended = error ?? true;
  }

  /** Revisions of the events, in the order in which they came. */
  get revisions(): number[] {
    return this.sent.flatMap(({ events }) => events.map(({ kv }) => kv?.modRevision ?? 0));
  }
}

let directory: string;
let state: ReplicatedState;
let door: Door;
let stream: StreamHandler;
let memory: TestMemory;
let index = 0;
let openStream: () => { door: Door; stream: StreamHandler };

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'watch-stream-'));
  state = await ReplicatedState.open({ directory: await StateDirectory.open(directory), mvccOptions });
  memory = new TestMemory(2 ** 26);
  const header = (revision = state.mvcc.revision) => ({ clusterId: 1, memberId: 1, revision, raftTerm: 1 });
  const table = new ServiceTableBuilder();
  const config = { maxRequestBytes: 1024 * 1024, watchProgressIntervalMs: 50 };
  const metrics = { counts: new MemberCounts() };
  const member = { state, header, config, metrics } as unknown as Member;
  addWatchService(table, member, new Access(member, null, 60_000));
  const [open] = [...table.streams.values()];
  openStream = () => {
    const sink = new Door();
    return { door: sink, stream: open?.(sink, { raw: null, timeoutMs: undefined, memory }) as StreamHandler };
  };
  ({ door, stream } = openStream());
});
afterEach(async () => {
  stream.onClose();
  await state.close();
  await rm(directory, { recursive: true, force: true });
});

function apply<Request extends object>(command: Command<Request>, request: Request): void {
  index += 1;
  const data = encodeEntry(command, command.codec.encode(request));
  state.apply({ index, term: 1, data, local: undefined });
  state.appliedTo(index, 1);
}

function put(key: string, value: string | Uint8Array = 'x'): number {
  const data = typeof value === 'string' ? bytes(value) : value;
  apply(commands.put, PutRequest.create({ key: bytes(key), value: data }));
  return state.mvcc.revision;
}

const ask = (request: Partial<WatchRequest>): void => stream.onMessage(WatchRequest.create(request));

function createRequest(fields: Partial<NonNullable<WatchRequest['createRequest']>>): WatchRequest {
  const usual = { key: bytes('a'), rangeEnd: bytes('z'), startRevision: 0, progressNotify: false, filters: [] };
  return WatchRequest.create({
    createRequest: { ...usual, prevKv: false, watchId: 0, fragment: false, ...fields },
  });
}

const create = (fields: Parameters<typeof createRequest>[0] = {}): void => ask(createRequest(fields));

describe('a watch stream', () => {
  it('confirms the creation of a watch before any event, also if it begins with history', async () => {
    const first = put('a');
    const last = put('b');
    create({ startRevision: first });
    await waitUntil('history', () => door.revisions.length === 2);
    expect(door.sent[0]).toMatchObject({ created: true, watchId: 0, events: [] });
    const next = put('c');
    expect(door.revisions).toEqual([first, last, next]);
    expect(door.sent.at(-1)).toMatchObject({ watchId: 0, header: { revision: next }, canceled: false });
  });

  it('refuses a watch from a negative revision, as etcd does', () => {
    create({ startRevision: -1 });
    put('a');
    const cancelReason = 'etcdserver: mvcc: required revision has been compacted';
    expect(door.sent).toMatchObject([{ watchId: -1, created: true, canceled: true, cancelReason }]);
  });

  it('tells a watch with previous versions that one is compacted, and where it can begin', async () => {
    put('a');
    const revision = put('a');
    state.mvcc.compact(revision);
    create({ startRevision: revision, prevKv: true });
    await waitUntil('the end of the watch', () => door.sent.length === 2);
    expect(door.sent[1]).toMatchObject({ canceled: true, compactRevision: revision + 1, events: [] });
  });

  it('reports no progress for a watch that was made since the last report and is behind', async () => {
    const revision = put('a');
    ask({ progressRequest: {} });
    create({ startRevision: revision });
    ask({ progressRequest: {} });
    await waitUntil('the second report', () => door.sent.length === 4);
    expect(door.sent.map(({ watchId, events }) => `${watchId}: ${events.length}`)).toEqual([
      '-1: 0',
      '0: 0',
      '0: 1',
      '-1: 0',
    ]);
  });

  it('refuses more watches than it has memory for, until one has ended', () => {
    memory.maxKeptBytes = 100_000;
    create({ rangeEnd: bytes('0') });
    expect(memory.keptBytes).toBe(0);
    create();
    while (door.sent.at(-1)?.canceled !== true && door.sent.length < 10_000) create();
    expect(door.sent.at(-1)?.cancelReason).toContain(`has ${state.mvcc.stats().watches} watches`);
    ask({ cancelRequest: { watchId: 0 } });
    create();
    expect(door.sent.at(-1)).toMatchObject({ created: true, canceled: false });
  });

  it('gives each watch a unique id, and accepts requested ones', () => {
    create({ watchId: 1 });
    create();
    create();
    create({ watchId: 7 });
    expect(door.sent.map(({ watchId }) => watchId)).toEqual([1, 0, 2, 7]);
  });

  it('gives streams with the same events the same answer, which is encoded once, and others their own', () => {
    const same = openStream();
    const narrow = openStream();
    same.stream.onMessage(createRequest({}));
    narrow.stream.onMessage(createRequest({ rangeEnd: bytes('b') }));
    create();
    create();
    put('a');
    const [first, second] = door.sent.slice(2);
    expect(same.door.sent.at(-1)).toBe(first);
    expect(second).toMatchObject({ watchId: 1, events: first?.events });
    put('b');
    expect(same.door.sent.at(-1)).toBe(door.sent.at(-2));
    expect(same.door.revisions.length).toBe(2);
    expect(narrow.door.revisions.length).toBe(1);
    for (const { stream } of [same, narrow]) stream.onClose();
  });

  it('keeps ids apart that differ only beyond 2^53', () => {
    const ids = [2n ** 53n + 1n, 2n ** 53n + 2n, 2n ** 63n - 1n];
    for (const watchId of ids)
      stream.onMessage(WatchRequest.decode(WatchRequest.encode(createRequest({ watchId: watchId as never }))));
    expect(door.sent.map(({ watchId, canceled }) => [watchId, canceled])).toEqual(ids.map((id) => [id, false]));
  });

  it("refuses a duplicate id and an empty range with etcd's texts, and the stream stays open", () => {
    create({ watchId: 7 });
    create({ watchId: 7 });
    create({ key: bytes('b'), rangeEnd: bytes('a') });
    expect(door.sent.slice(1)).toMatchObject([
      {
        watchId: -1,
        created: true,
        canceled: true,
        cancelReason: 'mvcc: duplicate watch ID provided on the WatchStream',
      },
      { watchId: -1, created: true, canceled: true, cancelReason: 'mvcc: watcher range is empty' },
    ]);
    const revision = put('a');
    expect(door.revisions).toEqual([revision]);
  });

  it('sends a cancelled watch nothing more', () => {
    create();
    ask({ cancelRequest: { watchId: 0 } });
    expect(door.sent.at(-1)).toMatchObject({ watchId: 0, canceled: true });
    put('a');
    ask({ cancelRequest: { watchId: 0 } });
    expect(door.sent).toHaveLength(2);
  });

  it('ends a watch whose history is compacted, with the compacted revision', async () => {
    put('a');
    const revision = put('a');
    apply(commands.compact, { revision, physical: false });
    create({ startRevision: 1 });
    await waitUntil('the end', () => door.sent.at(-1)?.canceled === true);
    expect(door.sent.at(-1)).toMatchObject({ watchId: 0, compactRevision: revision, events: [] });
  });

  it('takes tens of thousands of watches at once, also if the answers must wait', () => {
    door.room = 1;
    for (let watchId = 1; watchId <= 50_000; watchId++)
      create({ key: bytes(`k${watchId}`), rangeEnd: bytes(''), watchId });
    expect([door.ended, door.sent.length]).toEqual([false, 1]);
    door.room = Number.POSITIVE_INFINITY;
    stream.onDrain();
    expect(door.sent.filter(({ created }) => created)).toHaveLength(50_000);
  });

  it('buffers nothing for a slow client beyond its limit, and loses and repeats no event', async () => {
    create();
    door.room = 1;
    const revisions = Array.from({ length: 50 }, () => put('a'));
    expect(door.revisions).toEqual(revisions.slice(0, 1));
    expect(state.mvcc.stats().watchesBlocked).toBe(1);
    for (let drained = 0; door.revisions.length < 50; drained++) {
      expect(drained).toBeLessThan(100);
      const before = door.revisions.length;
      door.room = 1;
      stream.onDrain();
      if (before < 50) await waitUntil('more', () => door.revisions.length > before);
    }
    expect(door.revisions).toEqual(revisions);
  });

  it('splits a long history into answers that fit a frame, each with its own revision', async () => {
    const value = new Uint8Array(400 * 1024);
    const revisions = Array.from({ length: 10 }, () => put('a', value));
    create({ startRevision: revisions[0] as number });
    door.room = 1;
    await waitUntil('the first piece', () => door.revisions.length > 0);
    expect(door.revisions.length).toBeLessThan(4);
    expect(door.sent.at(-1)?.header?.revision).toBe(door.revisions.at(-1));
    // The answer comes behind the pieces that wait.
    ask({ progressRequest: {} });
    door.room = Number.POSITIVE_INFINITY;
    stream.onDrain();
    await waitUntil('the answer about progress', () => door.sent.at(-1)?.watchId === -1);
    expect(door.revisions).toEqual(revisions);
    expect(door.sent.at(-1)?.header?.revision).toBe(revisions.at(-1));
  });

  it('sends progress to a watch that requests it, in every interval without an event, and to no other', async () => {
    const revision = put('elsewhere/1');
    create({ key: bytes('a'), rangeEnd: bytes('b'), progressNotify: true });
    create({ key: bytes('c'), rangeEnd: bytes('d') });
    const progress = () => door.sent.filter(({ created, events }) => !created && events.length === 0);
    await waitUntil('two notices', () => progress().length >= 2);
    expect(new Set(progress().map(({ watchId }) => watchId))).toEqual(new Set([0]));
    expect(progress()[0]?.header?.revision).toBe(revision);
    const next = put('elsewhere/2');
    await waitUntil('a notice of the new revision', () => progress().at(-1)?.header?.revision === next);
  });

  it('stays open after a half-close until its last watch has ended', () => {
    create();
    create();
    stream.onHalfClose();
    const revision = put('a');
    expect(door.revisions).toEqual([revision, revision]);
    ask({ cancelRequest: { watchId: 0 } });
    expect(door.ended).toBe(false);
    ask({ cancelRequest: { watchId: 1 } });
    expect(door.ended).toBe(true);
  });

  it('ends at a half-close if there is no watch', () => {
    stream.onHalfClose();
    expect(door.ended).toBe(true);
  });

  it('leaves no watch behind when its client goes away', () => {
    create();
    create();
    expect(state.mvcc.stats().watches).toBe(2);
    stream.onClose();
    expect(state.mvcc.stats().watches).toBe(0);
  });
});

describe('under a busy budget, a watch', () => {
  it('waits, and then gets every event', async () => {
    create();
    memory.setFree(0);
    const revisions = [put('a'), put('b')];
    expect([door.revisions, memory.waiting.size]).toEqual([[], 1]);
    memory.setFree(memory.maxBytes);
    await waitUntil('the events', () => door.revisions.length === 2);
    expect([door.revisions, door.ended, memory.heldBytes]).toEqual([revisions, false, 0]);
  });

  it('holds the memory of its events until the client has taken them', () => {
    create();
    door.room = 1;
    put('a', new Uint8Array(100_000));
    expect(memory.heldBytes).toBeGreaterThan(100_000);
    stream.onDrain();
    expect(memory.heldBytes).toBe(0);
  });
});

describe('a deletion whose previous values exceed the memory for events', () => {
  const KEYS = 100;
  let revision: number;

  function watchDeletion(fragment: boolean): void {
    for (let at = 0; at < KEYS; at++) put(`k${at}`, new Uint8Array(100_000));
    create({ prevKv: true, fragment });
    create({ key: bytes('a'), rangeEnd: bytes('b') });
    apply(commands.deleteRange, { key: bytes('k'), rangeEnd: bytes('l'), prevKv: false });
    revision = state.mvcc.revision;
    put('y');
  }

  it('is sent in fragments, before the next revision', async () => {
    // A fragment would also end with its time slice.
    const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now());
    onTestFinished(() => clock.mockRestore());
    watchDeletion(true);
    await waitUntil('all events', () => door.revisions.length === KEYS + 1);
    expect(door.revisions).toEqual([...Array(KEYS).fill(revision), revision + 1]);
    const answers = door.sent.filter(({ events }) => events[0]?.prevKv !== undefined);
    expect(answers.map(({ fragment }) => fragment)).toEqual([...Array(KEYS / 2 - 1).fill(true), false]);
    await waitUntil('nothing is held', () => state.mvcc.stats().readers === 0 && memory.heldBytes === 0);
  });

  it('is one answer without `fragment`, which is read while it is sent', async () => {
    door.room = 3;
    watchDeletion(false);
    await waitUntil('the answer', () => door.sent.length === 3);
    const list = door.sent.pop()?.events as unknown as StreamedList<WatchResponse['events'][number]>;
    expect(list).toBeInstanceOf(StreamedList);
    const [measured, previous]: [number[], number[]] = [[], []];
    while (list.measure((length) => measured.push(length)));
    for (let piece = list.next(); piece !== null; piece = list.next()) {
      for (const { prevKv } of piece) previous.push(prevKv?.value.length ?? 0);
    }
    expect([measured.length, previous]).toEqual([KEYS, Array(KEYS).fill(100_000)]);
    expect(door.revisions).toEqual([]);
    stream.onDrain();
    await waitUntil('the next revision', () => door.revisions.length === 1);
    expect(state.mvcc.stats().readers).toBe(0);
  });

  it('no longer delays compaction when its client has gone', async () => {
    door.room = 3;
    watchDeletion(true);
    await waitUntil('the first fragment', () => door.sent.length === 3);
    expect(state.mvcc.stats().readers).toBe(1);
    stream.onClose();
    expect(state.mvcc.stats().readers).toBe(0);
  });
});
