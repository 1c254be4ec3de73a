/** States on the real disk that apply the same entries and repair from each other, and ways to corrupt them. */
import { createHash } from 'node:crypto';
import { mkdtemp, open, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Event } from '@understudy/mvcc';
import { PutRequest, RangeRequest } from '@understudy/protocol';
import { LongApply } from '@understudy/raft-node';
import { type Disk, type Store, systemDisk } from '@understudy/store';
import { expect, onTestFinished, vi } from 'vitest';
import type { ApplyResult } from '../src/commands/apply.js';
import { encodeCommand } from '../src/commands/entry.js';
import { commands } from '../src/commands/table.js';
import { StateDirectory } from '../src/database/state-directory.js';
import { ReplicatedState, type ReplicatedStateDeps } from '../src/replicated-state.js';

export const keyOf = (n: number): Buffer => Buffer.from(`key/${String(n).padStart(5, '0')}`);

/** Even numbers are long, and go to value files; odd ones stay in the tables. */
export function contentOf(n: number): Buffer {
  return createHash('shake128', { outputLength: n % 2 === 0 ? 1000 : 64 })
    .update(String(n))
    .digest();
}

/** The store key of a version. The put of number n by `fill` has revision n + 2. */
export function storeKeyOf(main: number, sub = 0): Buffer {
  const key = Buffer.from([0x10, 3, ...new Uint8Array(12)]);
  key.writeUInt32BE(main, 6);
  key.writeUInt32BE(sub, 10);
  return key;
}

export const until = <T>(check: () => T | Promise<T>): Promise<T> =>
  vi.waitFor(check, { timeout: 60_000, interval: 5 });

export class Replica {
  state!: ReplicatedState;
  directory!: StateDirectory;
  /** The ordered store that was opened last, to change it behind the state's back. */
  ordered!: Store;
  readonly disk: Disk = {
    ...systemDisk,
    openStore: async (folder, options) => {
      this.ordered = await systemDisk.openStore(folder, options);
      return this.ordered;
    },
  };
  readonly failures: Error[] = [];

  constructor(readonly root: string) {}

  get corruption() {
    return this.state.integrity.status().corruption;
  }

  async open(deps: Partial<ReplicatedStateDeps> = {}): Promise<void> {
    this.directory = await StateDirectory.open(this.root, this.disk);
    const { directory } = this;
    this.state = await ReplicatedState.open({
      directory,
      mvccOptions: {},
      selfRepair: { scrubIntervalMs: 0 },
      ...deps,
    });
    this.state.on('failure', (error) => this.failures.push(error));
  }

  /** The opening verifies every record and both sums, empties the cache, and turns LevelDB's log into a table. */
  async restart(deps?: Partial<ReplicatedStateDeps>): Promise<void> {
    await this.flush();
    await this.state.close();
    await this.open(deps);
  }

  repairFrom(...peers: Replica[]): void {
    this.state.integrity.repairFrom(() =>
      peers.map(({ root, state: { integrity } }) => ({
        name: root,
        get: (keys) => integrity.get(keys),
        scan: (gte) => integrity.scan(gte),
      })),
    );
  }

  async apply<Request>(
    command: { kind: number; codec: { encode(request: Request): Uint8Array } },
    request: Request,
  ): Promise<ApplyResult> {
    const { state } = this;
    const index = state.applied.index + 1;
    const data = encodeCommand(command.kind, command.codec.encode(request));
    const begun = state.apply({ index, term: 1, data, local: undefined });
    const { result } =
      begun instanceof LongApply ? await vi.waitUntil(begun.step, { timeout: 60_000, interval: 1 }) : { result: begun };
    state.appliedTo(index, 1);
    return result;
  }

  async fill(from: number, to: number): Promise<void> {
    for (let n = from; n < to; n++)
      await this.apply(commands.put, PutRequest.create({ key: keyOf(n), value: contentOf(n) }));
  }

  flush(): Promise<unknown> {
    return promisify(this.state.flush).call(this.state);
  }

  read(n: number): Buffer | undefined {
    const result = this.state.mvcc.range(RangeRequest.create({ key: keyOf(n) }));
    const value = result.ok ? result.kvs[0]?.value : undefined;
    return value && Buffer.from(value);
  }

  /** Collects the events of one key, or of all. */
  watch(startRevision: number, n?: number): Event[] {
    const events: Event[] = [];
    const span =
      n === undefined
        ? { key: Buffer.from('key/'), rangeEnd: Buffer.from('key0') }
        : { key: keyOf(n), rangeEnd: Buffer.alloc(0) };
    this.state.mvcc.watch(
      { ...span, startRevision, prevKv: true, noPut: false, noDelete: false },
      { events: (batch) => events.push(...batch.events) > 0, compacted: () => undefined },
    );
    return events;
  }

  async files(ending: string): Promise<string[]> {
    const { current } = this.directory;
    return (await readdir(current)).filter((name) => name.endsWith(ending)).map((name) => join(current, name));
  }

  /** Flips a bit in the stored value of this number, and resolves with its file. */
  async corrupt(n: number): Promise<string> {
    for (const path of await this.files(n % 2 === 0 ? '.values' : '.ldb')) {
      const content = await readFile(path);
      const at = content.lastIndexOf(contentOf(n).subarray(20, 36));
      if (at < 0) continue;
      await overwrite(path, at, Uint8Array.of((content[at] as number) ^ 1));
      return path;
    }
    throw new Error(`no file has value ${n}`);
  }

  healthy(): Promise<void> {
    return until(() => expect([this.corruption, this.directory.damaged]).toEqual([null, []]));
  }

  lacksCopies(): Promise<void> {
    return until(() => expect(this.corruption?.lacksCopies).toBe(true));
  }
}

export async function overwrite(path: string, at: number, bytes: Uint8Array): Promise<void> {
  const file = await open(path, 'r+');
  await file.write(bytes, 0, bytes.length, at);
  await file.close();
}

/** A state with so many keys, all on disk. It is removed after the test, which fails if the state has. */
export async function replica(keys = 100): Promise<Replica> {
  const made = new Replica(await mkdtemp(join(tmpdir(), 'replica-')));
  await made.open();
  onTestFinished(async () => {
    await made.state.close();
    await rm(made.root, { recursive: true, force: true });
    expect(made.failures).toEqual([]);
  });
  await made.apply(commands.raiseVersion, { version: 4 });
  await made.fill(0, keys);
  await made.restart();
  return made;
}
