/** Made-up content of an etcd, and files with it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { type Change, type EtcdState, type OpenOptions, openEtcdData, writeEtcdSnapshot } from '../src/index.js';

export interface Content {
  readonly state: EtcdState;
  readonly history: readonly Change[];
}

/** A folder that lasts as long as the test. */
export function scratch(): string {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-data-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

export function put(modRevision: number, key: string, value: string, more: Partial<Change> = {}): Change {
  const bytes = { key: Buffer.from(key), value: Buffer.from(value) };
  return { ...bytes, modRevision, sub: 0, deleted: false, createRevision: modRevision, version: 1, lease: 0n, ...more };
}

/** Every tenth revision also deletes its key. One value is longer than a page. */
export function sample(revisions: number): Content {
  const history = Array.from({ length: revisions }, (_, at) => at + 2).flatMap((revision) => [
    put(revision, `k${revision}`, 'v'.repeat(revision === 5 ? 9000 : 1 + (revision % 200)), {
      lease: revision % 3 === 0 ? -5n : 0n,
    }),
    ...(revision % 10 === 0
      ? [put(revision, `k${revision}`, '', { sub: 1, deleted: true, createRevision: 0, version: 0 })]
      : []),
  ]);
  const state: EtcdState = {
    revision: revisions + 1,
    compactRevision: -1,
    leases: [
      { id: 2n ** 62n + 1n, ttl: 60, remainingTtl: 0 },
      { id: -5n, ttl: 9_000_000_000, remainingTtl: 7 },
    ],
    authEnabled: true,
    authRevision: 9,
    users: [
      { name: 'root', passwordHash: `$2a$10$${'a'.repeat(53)}`, noPassword: false, roles: ['root'] },
      { name: 'zoë', passwordHash: '', noPassword: true, roles: ['a', 'b'] },
    ],
    roles: [{ name: 'a', permissions: [{ permType: 2, key: Buffer.from('k'), rangeEnd: Buffer.of(0) }] }],
  };
  return { state, history };
}

export async function write(path: string, { state, history }: Content): Promise<string> {
  await writeEtcdSnapshot(path, async (add) => {
    await add(history);
    return state;
  });
  return path;
}

export async function read(path: string, options?: OpenOptions): Promise<Content> {
  const data = await openEtcdData(path, options);
  try {
    const history: Change[] = [];
    for await (const changes of data.history()) history.push(...changes);
    return { state: data.state, history };
  } finally {
    await data.close();
  }
}

/** A text that is the same for equal content, whatever class its bytes have. */
export function textOf(content: unknown): string {
  return JSON.stringify(content, function (this: Record<string, unknown>, name, value) {
    const raw = this[name];
    if (raw instanceof Uint8Array) return Buffer.from(raw).toString('latin1');
    if (typeof raw === 'bigint') return String(raw);
    const isObject = typeof raw === 'object' && raw !== null && !Array.isArray(raw);
    return isObject ? Object.fromEntries(Object.entries(raw).sort(([a], [b]) => (a < b ? -1 : 1))) : value;
  });
}
