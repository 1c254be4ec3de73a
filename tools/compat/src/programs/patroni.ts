/** Patroni with its default timers, and two PostgreSQL servers. */
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cacheFolder } from '@understudy/testbed';
import { runAll } from '../run.js';
import { LOGIN, type Program, ROUTE_NAMES, ROUTES, type Route } from './program.js';
import type { Running } from './running.js';
import { addressOf, FIRST_MACHINES, PROGRAM_HOST, type Site } from './site.js';

const POSTGRES = '/usr/lib/postgresql';
/** PostgreSQL refuses to run as root. Its processes end with their namespace. */
const AS_NOBODY = [
  'unshare',
  '--map-user=65534',
  '--map-group=65534',
  '--ipc',
  '--pid',
  '--kill-child',
  '--mount-proc',
] as const;

/** It reads the members only every five minutes, so its list has the standby too. */
const HOSTS = [...ROUTES.list, addressOf(FIRST_MACHINES.length + 1)];

const commandOf = (name: string): string => join(cacheFolder('clients/patroni'), 'bin', name);

export function installPatroni(): Promise<void> {
  return runAll(
    [
      ['python3', '-m', 'venv', cacheFolder('clients/patroni')],
      [commandOf('pip'), 'install', '--requirement=requirements.txt'],
    ],
    fileURLToPath(new URL('../../clients/patroni/', import.meta.url)),
  );
}

export class Patroni implements Program {
  readonly name: string;
  readonly #site: Site;
  readonly #route: Route;
  readonly #nodes: readonly Running[];

  constructor(site: Site, route: Route) {
    this.name = `Patroni (${route})`;
    this.#site = site;
    this.#route = route;
    this.#nodes = [0, 1].map((node) => {
      const name = `patroni-${route}-${node}`;
      const file = this.#configure(
        name,
        route === 'list' ? HOSTS : ROUTES[route],
        2 * ROUTE_NAMES.indexOf(route) + node,
      );
      return site.spawn(PROGRAM_HOST, name, [...AS_NOBODY, commandOf('patroni'), file]);
    });
  }

  mark(): () => boolean {
    const cycles = () => [/no action.* the leader with the lock/g, /no action.* following a leader/g].map(this.#count);
    const before = cycles();
    return () => cycles().every((count, role) => count > (before[role] as number));
  }

  faults(): string[] {
    return this.#nodes.flatMap((node) => [
      ...node.find(/^.*(?:[dD]emot(?:ed|ing)|promoted self to leader).*/gm).slice(0, 1),
      ...(node.hasEnded ? ['it has exited'] : []),
    ]);
  }

  async startCopyAt(n: number): Promise<void> {
    if (this.#route !== 'list') return;
    const file = this.#configure('patronictl', [n, ...this.#site.running].map(addressOf), 0);
    const listed = await this.#site.run(PROGRAM_HOST, [commandOf('patronictl'), `--config-file=${file}`, 'list']);
    if (!listed.includes('Leader')) throw new Error(`patronictl lists no leader:\n${listed}`);
  }

  readonly #count = (line: RegExp): number => this.#nodes.flatMap((node) => node.find(line)).length;

  /** Returns the path of the file. `slot` chooses the ports. */
  #configure(name: string, hosts: readonly string[], slot: number): string {
    const { directory, caFile } = this.#site;
    const at = (firstPort: number) => {
      const address = `${addressOf(PROGRAM_HOST)}:${firstPort + slot}`;
      return { listen: address, connect_address: address };
    };
    const config = {
      scope: this.#route,
      name,
      etcd3: {
        hosts: hosts.map((host) => `${host}:2379`),
        use_proxies: this.#route !== 'list',
        ...{ protocol: 'https', cacert: caFile, username: LOGIN.user, password: LOGIN.password },
      },
      restapi: at(8008),
      bootstrap: { dcs: {}, initdb: ['no-sync'] },
      postgresql: {
        ...at(5432),
        data_dir: join(directory, name),
        bin_dir: join(POSTGRES, readdirSync(POSTGRES).at(-1) as string, 'bin'),
        pgpass: join(directory, `${name}.pgpass`),
        authentication: {
          superuser: { username: 'postgres' },
          replication: { username: 'replicator', password: 'pw' },
        },
        pg_hba: ['host all all all trust', 'host replication all all trust'],
        parameters: { unix_socket_directories: '', dynamic_shared_memory_type: 'sysv', fsync: 'off' },
        basebackup: { checkpoint: 'fast' },
      },
    };
    const file = join(directory, `${name}.yaml`);
    writeFileSync(file, JSON.stringify(config));
    return file;
  }
}
