/** How the servers of the archives `server` and `cluster-folder` run, under their release and under this code. */
import { readFileSync } from 'node:fs';
import { Client, type Credentials } from '@understudy/client';
import { type ServerProcess, waitUntil } from '@understudy/testbed';
import { nameOf, STANDBY } from './addresses.js';
import type { Contents, Deletions, readPolicy, Tables } from './contents.js';
import { BACKUP_URL, type Site } from './site.js';

export const ROOT: Credentials = { user: 'root', password: 'the password of root' };
/** May use only the keys under `app/`. */
export const APP: Credentials = { user: 'app', password: 'the password of the app' };

export const SNAPSHOT_FILE = 'snapshot.db';
export const BACKUP_KEY_FILE = 'backup.key';
export const BACKUP_FLAGS = [`--backup-url=${BACKUP_URL}`, `--backup-key-file=${BACKUP_KEY_FILE}`];

export const CLUSTER_FOLDER = 'cluster';
/** A cluster folder determines these. */
export const FOLDER_PORTS = { client: 2379, peer: 2380, metrics: 2381 };

export interface StoredState {
  readonly contents: Contents;
  readonly policy: Awaited<ReturnType<typeof readPolicy>>;
}

export interface ExpectedOfServer {
  readonly clusterVersion: number;
  readonly compactedRevision: number;
  readonly members: StoredState;
  readonly tables: Tables;
  /** Absent before cluster version 6. */
  readonly deletions?: Deletions;
  readonly snapshot: Contents;
  readonly backups: StoredState;
}

export interface ExpectedOfFolder {
  readonly compactedRevision: number;
  readonly contents: Contents;
}

export type ExpectedOfRestored = ExpectedOfFolder;

export function initialCluster(site: Site, machines: readonly number[]): string {
  return `--initial-cluster=${machines.map((machine) => `${nameOf(machine)}=${site.addresses.peerUrl(machine)}`)}`;
}

export function startMachine(site: Site, server: string, machine: number, flags: readonly string[]): ServerProcess {
  const [clientUrl, peerUrl] = [site.addresses.clientUrl(machine), site.addresses.peerUrl(machine)];
  return site.start(server, [
    `--name=${nameOf(machine)}`,
    `--data-dir=${nameOf(machine)}`,
    `--listen-client-urls=${clientUrl}`,
    `--advertise-client-urls=${clientUrl}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    '--ballast-bytes=0',
    ...flags,
  ]);
}

/** Resolves when all are healthy. */
export async function startMembers(
  site: Site,
  server: string,
  machines: readonly number[],
  flagsOf: (machine: number) => readonly string[],
): Promise<ServerProcess[]> {
  return Promise.all(
    machines.map(async (machine) => {
      const member = startMachine(site, server, machine, flagsOf(machine));
      await member.answers(`${site.addresses.clientUrl(machine)}/health`);
      return member;
    }),
  );
}

/** Resolves when the leader has it as a connected standby. */
export async function startStandby(site: Site, server: string, client: Client): Promise<void> {
  startMachine(site, server, STANDBY, ['--role=standby-only', `--join=${site.addresses.peerUrl(1)}`]);
  await waitUntil(
    'the standby is connected',
    async () => (await client.ladder.standbyList()).standbys[0]?.connected === true,
  );
}

/** A client that asks only this machine. */
export function clientOf(site: Site, machine: number, auth?: Credentials): Client {
  const endpoints = [site.addresses.clientUrl(machine)];
  return site.use(new Client({ endpoints, ...(auth && { auth }) }, { followLeader: false }));
}

/** The flags with which `ctl` reaches n1 as root. */
export function loginFlags(site: Site): string[] {
  return [`--endpoints=${site.addresses.clientUrl(1)}`, `--user=${ROOT.user}:${ROOT.password}`];
}

/** Starts the only machine of the cluster folder. Resolves when root can log in. */
export async function startFromFolder(site: Site, server: string, dataDir: string): Promise<ServerProcess> {
  const host = site.addresses.host(1);
  const member = site.start(server, [
    `--cluster-dir=${CLUSTER_FOLDER}`,
    `--name=${nameOf(1)}`,
    `--data-dir=${dataDir}`,
    // By default, it would also listen on 127.0.0.1.
    `--listen-client-urls=https://${host}:${FOLDER_PORTS.client}`,
    `--listen-metrics-urls=http://${host}:${FOLDER_PORTS.metrics}`,
    // The stored history is soon older than the folder's retention.
    '--auto-compaction-retention=0',
    '--ballast-bytes=0',
  ]);
  await member.answers(`http://${host}:${FOLDER_PORTS.metrics}/readyz`);
  return member;
}

/** A client that trusts only the folder's CA. By default it logs in as root, with the folder's password. */
export function clientOfFolder(site: Site, auth?: Credentials): Client {
  const read = (name: string): string => readFileSync(site.path(CLUSTER_FOLDER, name), 'utf8');
  return site.use(
    new Client({
      endpoints: [`https://${site.addresses.host(1)}:${FOLDER_PORTS.client}`],
      tls: { ca: read('ca.crt') },
      auth: auth ?? { user: 'root', password: read('root.password').trim() },
    }),
  );
}
