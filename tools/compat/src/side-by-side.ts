/** A lone etcd 3.7 and a lone server of ours with the same flags, so that both can be asked the same. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { etcdTools, freePorts, SERVER_BIN, ServerProcess } from '@understudy/testbed';

export interface Urls {
  readonly client: string;
  readonly peer: string;
}

export interface SideBySide {
  /** The answers of both to one question. */
  ask<T>(question: (urls: Urls) => Promise<T>): Promise<{ etcd: T; ours: T }>;
  stop(): Promise<void>;
}

/** Resolves when both are healthy. `secure` is the port that has TLS, if any. */
export async function startSideBySide(flags: readonly string[], secure?: keyof Urls): Promise<SideBySide> {
  const directory = await mkdtemp(join(tmpdir(), 'side-by-side-'));
  const servers: ServerProcess[] = [];
  const stop = async (): Promise<void> => {
    await Promise.all(servers.map((server) => server.stop()));
    await rm(directory, { recursive: true });
  };
  const start = async (name: string, command: string, ...args: string[]): Promise<Urls> => {
    const [client, peer, metrics] = (await freePorts(3)).map((port, at) => {
      const isSecure = secure !== undefined && ['client', 'peer'][at] === secure;
      return `${isSecure ? 'https' : 'http'}://127.0.0.1:${port}`;
    }) as [string, string, string];
    const server = new ServerProcess(command, [
      ...[...args, `--name=${name}`, `--data-dir=${join(directory, name)}`, `--initial-cluster=${name}=${peer}`],
      ...[`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`, `--listen-metrics-urls=${metrics}`],
      ...[`--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`, ...flags],
    ]);
    servers.push(server);
    server.start();
    await server.answers(`${metrics}/health`);
    return { client, peer };
  };
  try {
    const etcd = await start('etcd', join(await etcdTools(), 'etcd'));
    const ours = await start('ours', process.execPath, SERVER_BIN, '--ballast-bytes=0');
    return { ask: async (question) => ({ etcd: await question(etcd), ours: await question(ours) }), stop };
  } catch (error) {
    await stop();
    throw error;
  }
}
