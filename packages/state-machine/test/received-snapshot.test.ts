import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { PutRequest, RangeRequest } from '@understudy/protocol';
import type { SnapshotMeta } from '@understudy/raft-core';
import type { StateSnapshot } from '@understudy/raft-node';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { encodeCommand } from '../src/commands/entry.js';
import { commands } from '../src/commands/table.js';
import { StateDirectory } from '../src/database/state-directory.js';
import { ReplicatedState } from '../src/replicated-state.js';
import { replica } from './replicas.js';

const KEYS = 3000;
const CHUNK_BYTES = 64 * 1024;
const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

let root: string;
let meta: SnapshotMeta;
/** Some megabytes, so that they are written in several batches. */
let stream: Buffer;
let target: string;

const open = async (directory: string): Promise<ReplicatedState> =>
  ReplicatedState.open({ directory: await StateDirectory.open(directory), mvccOptions: {} });

/** A state with so many keys, one an entry, as it is sent to a peer. */
async function snapshotWith(
  keys: number,
  valueAt: (index: number) => Uint8Array,
): Promise<{ meta: SnapshotMeta; stream: Buffer }> {
  const source = await open(await mkdtemp(join(root, 'source-')));
  for (let index = 1; index <= keys; index += 1) {
    const request = PutRequest.encode(PutRequest.create({ key: bytes(`key ${index}`), value: valueAt(index) }));
    source.apply({ index, term: 1, data: encodeCommand(commands.put.kind, request), local: undefined });
    source.appliedTo(index, 1);
  }
  const snapshot = await new Promise<StateSnapshot>((resolve, reject) =>
    source.openSnapshot((error, opened) => (opened === null ? reject(error) : resolve(opened))),
  );
  const sent = { meta: snapshot.meta, stream: await streamOf(snapshot) };
  await source.close();
  return sent;
}

async function streamOf(snapshot: StateSnapshot): Promise<Buffer> {
  const parts: Uint8Array[] = [];
  for await (const part of snapshot.chunks(new AbortController().signal)) parts.push(Uint8Array.from(part));
  snapshot.close();
  return Buffer.concat(parts);
}

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'received-snapshot-'));
  ({ meta, stream } = await snapshotWith(KEYS, (index) => Buffer.alloc(1000, index)));
});
afterAll(() => rm(root, { recursive: true, force: true }));
beforeEach(async () => {
  target = await mkdtemp(join(root, 'target-'));
});

async function* chunksOf(whole: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < whole.length; at += CHUNK_BYTES) yield whole.subarray(at, at + CHUNK_BYTES);
}

const databases = async (): Promise<number> =>
  (await readdir(target)).filter((name) => name.startsWith('state-')).length;

function checkKeys({ mvcc }: ReplicatedState): void {
  const result = mvcc.range(RangeRequest.create({ key: bytes('key '), rangeEnd: bytes('key!') }));
  if (!result.ok) throw new Error(result.reason);
  expect(result.kvs).toHaveLength(KEYS);
  for (const { key, value } of result.kvs) {
    const index = Number(Buffer.from(key).toString().slice(4));
    expect(Buffer.alloc(1000, index).equals(value)).toBe(true);
  }
}

describe('a received snapshot', () => {
  it('is the state when it is installed, and after a restart', async () => {
    const state = await open(target);
    const staged = await state.stageSnapshot(meta, chunksOf(stream));
    await new Promise<void>((resolve, reject) =>
      state.installSnapshot(staged, (error) => (error === null ? resolve() : reject(error))),
    );
    checkKeys(state);
    await state.close();
    const again = await open(target);
    expect(again.durable).toEqual(meta);
    checkKeys(again);
    await again.close();
  });

  it('has its long values in value files, from the first one on', async () => {
    const [own, peer] = [await replica(0), await replica(1)];
    const snapshot = (await promisify(peer.state.openSnapshot).call(peer.state)) as StateSnapshot;
    const staged = await own.state.stageSnapshot(snapshot.meta, chunksOf(await streamOf(snapshot)));
    await promisify(own.state.installSnapshot).call(own.state, staged);
    expect(await own.files('.values')).toHaveLength(1);
  });

  it('has a hash of its content, which the log and the state compare after a crash', async () => {
    const state = await open(target);
    const hashes: string[] = [];
    for (const value of ['one', 'one', 'two']) {
      const sent = await snapshotWith(1, () => bytes(value));
      hashes.push((await state.stageSnapshot(sent.meta, chunksOf(sent.stream))).hash);
    }
    expect(hashes[1]).toBe(hashes[0]);
    expect(hashes[2]).not.toBe(hashes[0]);
    await state.close();
  });

  it('is refused and deleted if a value is damaged', async () => {
    const damaged = Buffer.from(stream);
    damaged[Math.floor(damaged.length / 2)] = 0xaa;
    const state = await open(target);
    await expect(state.stageSnapshot(meta, chunksOf(damaged))).rejects.toThrow(
      /is damaged.*do not match their checksum/,
    );
    expect([state.stagedSnapshot(), await databases()]).toEqual([null, 1]);
    await state.close();
  });

  it('is refused and deleted if a record comes twice', async () => {
    const state = await open(target);
    const doubled = Buffer.concat([stream, stream.subarray(lastRecordAt())]);
    await expect(state.stageSnapshot(meta, chunksOf(doubled))).rejects.toThrow(/out of order/);
    expect([state.stagedSnapshot(), await databases()]).toEqual([null, 1]);
    await state.close();
  });
});

/** After the version byte come records of [key length u32][value length u32][key][value]. */
function lastRecordAt(): number {
  let last = 1;
  for (let at = 1; at < stream.length;) {
    last = at;
    at += 8 + stream.readUInt32LE(at) + stream.readUInt32LE(at + 4);
  }
  return last;
}
