/** Replicas of a list of words, on real ports and disks, in this process. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@understudy/testbed';
import { expect, onTestFinished } from 'vitest';
import { type LoggedCommand, type ReplicaOptions, type Role, type RunningReplica, startReplica } from '../src/index.js';

export const SECRET = 'a secret of the tests';
export const PATIENCE = { timeout: 45_000 };

export class Words {
  list: string[] = [];

  apply({ data }: LoggedCommand): number {
    return this.list.push(Buffer.from(data).toString());
  }

  serialize(): Uint8Array {
    return Buffer.from(JSON.stringify(this.list));
  }

  restore(bytes: Uint8Array): void {
    this.list = JSON.parse(Buffer.from(bytes).toString());
  }
}

export class Machine {
  replica!: RunningReplica<Words>;
  readonly url: string;
  readonly directory: string;
  readonly log: string[] = [];
  readonly options: ReplicaOptions<Words>;

  constructor(url: string, directory: string, peers: readonly string[]) {
    const write = (_fields: object, text: string): void => void this.log.push(text);
    this.url = url;
    this.directory = directory;
    this.options = {
      url,
      directory,
      peers,
      secret: SECRET,
      state: () => new Words(),
      snapshotEntries: 100,
      policy: { failoverAfterMs: 3000, stabilizationTimeMs: 500, standbySyncIntervalMs: 500 },
      logger: { debug: write, info: write, warn: write, error: write },
    };
  }

  async start(options: Partial<ReplicaOptions<Words>> = {}): Promise<this> {
    this.replica = await startReplica({ ...this.options, ...options });
    return this;
  }

  add(word: string): Promise<number> {
    return this.replica.propose(Buffer.from(word));
  }

  /** Enough words for the log to be compacted at the next flush. */
  async fill(): Promise<void> {
    for (let round = 0; round < 4; round++) await Promise.all(Array.from({ length: 100 }, () => this.add('filler')));
  }

  words(): Promise<string[]> {
    return this.replica.read(({ list }) => [...list]);
  }

  becomes(role: Role): Promise<void> {
    return expect.poll(() => this.replica.status(), PATIENCE).toMatchObject({ role, waitsFor: null });
  }

  async wipe(): Promise<void> {
    await this.replica.stop();
    await rm(this.directory, { recursive: true });
  }
}

type Five = [Machine, Machine, Machine, Machine, Machine];

/** Five machines that have not started. Each lists the first `listed` as its peers. */
export async function machines(listed: number, scheme = 'http'): Promise<Five> {
  const folder = await mkdtemp(join(tmpdir(), 'understudy-cluster-'));
  const urls = (await freePorts(5)).map((port) => `${scheme}://127.0.0.1:${port}`).sort();
  const all = urls.map((url, at) => new Machine(url, join(folder, String(at)), urls.slice(0, listed)));
  onTestFinished(async ({ task }) => {
    await Promise.all(all.map(({ replica }) => replica?.stop()));
    await rm(folder, { recursive: true });
    if (task.result?.state === 'fail') for (const { url, log } of all) console.error(url, log.slice(-12));
  });
  return all as Five;
}

export async function startAll(all: readonly Machine[], options: Partial<ReplicaOptions<Words>> = {}): Promise<void> {
  await Promise.all(all.map((machine) => machine.start(options)));
  await Promise.all(all.map(({ replica }) => replica.ready({ timeoutMs: PATIENCE.timeout })));
}
