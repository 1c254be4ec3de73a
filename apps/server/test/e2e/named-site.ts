/**
 * Servers as processes that find each other by name. Each start has a new address on loopback, with the same ports, and
 * a host name and files in /etc of its own, which name the test's name server. It needs no privileges.
 */
import { spawnSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from '@understudy/client';
import { freePorts, lacks, reportLack, SERVER_BIN, ServerProcess, waitUntil } from '@understudy/testbed';
import { onTestFailed, onTestFinished } from 'vitest';

const NAMESPACES = ['--user', '--map-root-user', '--mount', '--uts'];
const ENTER = `hostname "$1"; mount --bind "$2" /etc/hosts; mount --bind "$3" /etc/resolv.conf
[ ! -e /etc/nsswitch.conf ] || mount --bind /dev/null /etc/nsswitch.conf; shift 3; exec "$@"`;
const A_RECORD = 1;
const NO_SUCH_NAME = 3;

/** For `skipIf`. */
export function lacksNamespaces(): boolean {
  if (lacks('unshare', 'openssl')) return true;
  const { status } = spawnSync('unshare', [
    ...NAMESPACES,
    'sh',
    '-ec',
    ENTER,
    '-',
    'a',
    '/dev/null',
    '/dev/null',
    'true',
  ]);
  if (status !== 0) reportLack('what needs namespaces of users, mounts and host names');
  return status !== 0;
}

export class NamedServer {
  constructor(
    readonly process: ServerProcess,
    readonly address: string,
    readonly clientUrl: string,
    readonly metricsUrl: string,
  ) {}

  logs(text: RegExp): Promise<true> {
    return waitUntil(`${this.address} logs ${text}`, () => text.test(this.process.output));
  }

  /** Resolves when a leader knows it, as a member or a standby. */
  joined(): Promise<true> {
    return this.logs(/ready to serve client requests/);
  }

  /** Resolves when the reason why it is not ready matches. */
  waitsFor(text: RegExp): Promise<true> {
    return waitUntil(`${this.address} waits for ${text}`, async () =>
      text.test(await (await fetch(`${this.metricsUrl}/readyz`)).text()),
    );
  }

  /** Closed at the end of the test. */
  client(): Client {
    const client = new Client({ endpoints: [this.clientUrl] });
    onTestFinished(() => client.close());
    return client;
  }
}

export interface StartSettings {
  /** Its line in /etc/hosts, as the kubelet writes it. */
  readonly fullName?: string;
  readonly address?: string;
  readonly env?: Readonly<Record<string, string>>;
  readonly peerScheme?: 'http' | 'https';
}

export class NamedSite {
  /** What the name server answers. */
  readonly records = new Map<string, readonly string[]>();
  readonly directory = mkdtempSync(join(tmpdir(), 'understudy-site-'));
  readonly #socket = createSocket('udp4');
  readonly #servers: NamedServer[] = [];
  readonly #ports: readonly number[];
  #lastAddress = 1;

  private constructor(ports: readonly number[]) {
    this.#ports = ports;
    this.#socket.on('message', (query, { port, address }) => this.#socket.send(this.#answer(query), port, address));
  }

  /** It ends with the test. */
  static async open(): Promise<NamedSite> {
    const site = new NamedSite(await freePorts(3));
    await once(site.#socket.bind(0, '127.0.0.1'), 'listening');
    writeFileSync(join(site.directory, 'resolv.conf'), `nameserver 127.0.0.1:${site.#socket.address().port}\n`);
    onTestFailed(() => console.error(site.#servers.map(({ process }) => process.output).join('\n\n')));
    onTestFinished(() => site.#close());
    return site;
  }

  get peerPort(): number {
    return this.#ports[0] as number;
  }

  /** How many clusters the servers have founded. Complete only while their output is short. */
  get foundings(): number {
    return this.#servers.filter(({ process }) => process.output.includes('bootstrapping a new cluster')).length;
  }

  newAddress(): string {
    this.#lastAddress += 1;
    return `127.0.7.${this.#lastAddress}`;
  }

  /** `name` is its host name, and that of its data directory. */
  start(name: string, flags: readonly string[], settings: StartSettings = {}): NamedServer {
    const { fullName = '', address = this.newAddress(), env, peerScheme = 'http' } = settings;
    const [peer, client, metrics] = this.#ports.map((port) => `${address}:${port}`);
    const hosts = join(this.directory, `hosts-${this.#servers.length}`);
    writeFileSync(hosts, `${address} ${fullName} ${name}\n`);
    const process = new ServerProcess('unshare', [
      ...[...NAMESPACES, 'sh', '-ec', ENTER, '-', name, hosts, join(this.directory, 'resolv.conf')],
      ...[globalThis.process.execPath, SERVER_BIN, `--data-dir=${join(this.directory, name)}`, '--ballast-bytes=0'],
      ...[`--listen-peer-urls=${peerScheme}://${peer}`, `--listen-client-urls=http://${client}`],
      ...[`--listen-metrics-urls=http://${metrics}`, '--policy=stabilizationTime=200ms standbySyncInterval=500ms'],
      ...flags,
    ]);
    process.start([], env);
    const server = new NamedServer(process, address, `http://${client}`, `http://${metrics}`);
    this.#servers.push(server);
    return server;
  }

  wipe(name: string): void {
    rmSync(join(this.directory, name), { recursive: true, force: true });
  }

  #answer(query: Buffer): Uint8Array {
    const labels: string[] = [];
    let end = 12;
    for (let length = query.readUInt8(end); length > 0; length = query.readUInt8(end)) {
      labels.push(query.toString('latin1', end + 1, end + 1 + length));
      end += length + 1;
    }
    const known = this.records.get(labels.join('.').toLowerCase()) ?? [];
    const addresses = query.readUInt16BE(end + 1) === A_RECORD ? known : [];
    const code = known.length === 0 ? NO_SUCH_NAME : 0;
    return Uint8Array.from([
      ...[...query.subarray(0, 2), 0x85, 0x80 | code, 0, 1, 0, addresses.length, 0, 0, 0, 0],
      ...query.subarray(12, end + 5),
      ...addresses.flatMap((one) => [0xc0, 12, 0, A_RECORD, 0, 1, 0, 0, 0, 0, 0, 4, ...one.split('.').map(Number)]),
    ]);
  }

  async #close(): Promise<void> {
    await Promise.all(this.#servers.map(({ process }) => process.running && process.end('SIGKILL')));
    this.#socket.close();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Resolves when exactly these are the voters, by name or by the host of their peer URL. */
export async function votersAre(client: Client, expected: readonly string[]): Promise<void> {
  await waitUntil(`the voters are ${expected.join()}`, async () => {
    const voters = (await client.cluster.memberList()).members.filter(({ isLearner }) => !isLearner);
    const isExpected = ({ name, peerUrls }: (typeof voters)[number]): boolean =>
      name !== '' && [name, new URL(peerUrls[0] ?? '').hostname].some((each) => expected.includes(each));
    return voters.length === expected.length && voters.every(isExpected);
  });
}
