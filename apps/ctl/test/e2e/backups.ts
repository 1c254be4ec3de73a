// What the tests of backups have in common: the status, the keys as text, and a server that is restored from backups.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from '@understudy/client';
import { BackupService, type BackupStatus } from '@understudy/protocol';
import { freePorts, SERVER_BIN, ServerProcess, waitUntil } from '@understudy/testbed';
import { expect } from 'vitest';
import { capture } from '../capture.js';

export function connect(endpoints: readonly string[], auth?: { user: string; password: string }): Client {
  return new Client(
    { endpoints: [...endpoints], ...(auth && { auth }) },
    { retry: 'at-least-once', timeoutMs: 60_000 },
  );
}

export function statusWhen(
  client: Client,
  what: string,
  holds: (status: BackupStatus) => boolean,
): Promise<BackupStatus> {
  const probe = async () => {
    const { status } = await client.call(BackupService.methods.status, {});
    if (status !== undefined && holds(status)) return status;
    throw new Error(JSON.stringify(status));
  };
  return waitUntil(what, probe, 120_000, 100);
}

/** Every field of every key. */
export async function keysAt(client: Client, revision: number): Promise<string[]> {
  const { kvs } = await client.getAll('', { revision });
  return kvs.map((kv) => [kv.keyText(), kv.text(), kv.createRevision, kv.modRevision, kv.version, kv.lease].join(' '));
}

export interface Restored {
  readonly url: string;
  /** The revision of the state in the former cluster, and in this one. */
  readonly revision: number;
  readonly raisedRevision: number;
}

/** Restores a cluster of one with these flags of `backup restore`, and runs it during `use`. */
export async function withRestored<T>(flags: readonly string[], use: (restored: Restored) => Promise<T>): Promise<T> {
  const folder = await mkdtemp(join(tmpdir(), 'restored-'));
  const [url = '', peerUrl] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const member = [
    `--data-dir=${folder}/data`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=default=${peerUrl}`,
  ];
  const urls = [`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`, `--listen-peer-urls=${peerUrl}`];
  const server = new ServerProcess(process.execPath, [SERVER_BIN, ...member, ...urls]);
  try {
    const said = await capture(['backup', 'restore', ...flags, ...member]);
    expect(said.code, said.stderr).toBe(0);
    const [raisedRevision = 0, revision = 0] = [...said.stdout.matchAll(/(?:at|of) revision (\d+)/g)].map(([, n]) =>
      Number(n),
    );
    server.start();
    await server.answers(`${url}/health`);
    return await use({ url, revision, raisedRevision });
  } finally {
    await server.stop();
    await rm(folder, { recursive: true, force: true });
  }
}
