// For tests of `ctl migrate`: clusters of both kinds, with TLS if wanted; a client for either; and ctl as a process.
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import {
  AuthService,
  type KeyValue,
  KVService,
  LeaseService,
  type MethodDescriptor,
  MigrationService,
  WatchCreateRequest,
  WatchResponse,
  WatchService,
} from '@understudy/protocol';
import {
  Authority,
  freePorts,
  type ServerKind,
  ServerProcess,
  TestCluster,
  type TestMember,
  waitUntil,
} from '@understudy/testbed';
import { onTestFinished } from 'vitest';
import { EtcdMember } from '../../src/migrate/etcd-member.js';
import { runProgram } from './processes.js';

export const CTL = process.env['TESTED_CTL'] ?? fileURLToPath(new URL('../../bin/understudyctl.js', import.meta.url));
const FAST = ['--bcrypt-cost=4', '--heartbeat-interval=50', '--election-timeout=500'];
export const ALL = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
export const { put, deleteRange, txn, compact, range } = KVService.methods;
export const bytes = (text: string): Buffer => Buffer.from(text);

interface TlsFiles {
  readonly caFile: string;
  readonly certFile: string;
  readonly keyFile: string;
}

interface SideOptions {
  readonly voters?: number;
  /** Clients need a certificate too. True: with an authority of its own. */
  readonly tls?: boolean | TlsFiles;
  readonly flags?: readonly string[];
}

/** One of the two clusters. */
export class Side {
  /** Of root, once authentication is on. */
  password: string | undefined;
  readonly #connections = new Map<TestMember, EtcdMember>();

  static async prepare(kind: ServerKind, { voters = 1, tls = false, flags = FAST }: SideOptions = {}): Promise<Side> {
    const cluster = await TestCluster.prepare({ kind, voters: 0, flags });
    const authority = tls === true ? new Authority(cluster.directory) : null;
    const files =
      typeof tls === 'object' ? tls : authority && { caFile: authority.caFile, ...authority.sign('nobody') };
    const secured = files && [
      `--cert-file=${files.certFile}`,
      `--key-file=${files.keyFile}`,
      `--trusted-ca-file=${files.caFile}`,
      '--client-cert-auth',
    ];
    const ports = await freePorts(2 * voters);
    const peers = ports.slice(voters).map((port) => `http://127.0.0.1:${port}`);
    const initial = `--initial-cluster=${peers.map((url, at) => `n${at + 1}=${url}`).join(',')}`;
    for (const [at, peer] of peers.entries()) {
      cluster.addMachine(`n${at + 1}`, `http${tls ? 's' : ''}://127.0.0.1:${ports[at]}`, peer, [
        initial,
        ...(secured ?? []),
      ]);
    }
    return new Side(cluster, files);
  }

  private constructor(
    readonly cluster: TestCluster,
    readonly files: TlsFiles | null,
  ) {}

  get members(): TestMember[] {
    return this.cluster.members;
  }

  get first(): TestMember {
    return this.cluster.member('n1');
  }

  /** Starts the members that do not run, and resolves when all can log in and know a leader. */
  async start(): Promise<this> {
    for (const { process } of this.members) if (!process.running) process.start();
    for (const member of this.members)
      await waitUntil('a leader', async () => (await this.at(member)).revision().then(Boolean));
    return this;
  }

  async kill(): Promise<void> {
    await Promise.all(this.members.map(({ process }) => process.running && process.end('SIGKILL')));
  }

  /** The flag with which a cutover kills all members. */
  stopFlag(): string {
    return `--stop-command=kill -9 ${this.members.map(({ process }) => process.pid).join(' ')}`;
  }

  async remove(): Promise<void> {
    for (const connection of this.#connections.values()) connection.close();
    await this.kill();
    await this.cluster.stop();
  }

  /** The flags of ctl for this cluster, as the target or as the source. */
  flags(role: 'target' | 'source'): string[] {
    const { files, password } = this;
    const prefix = role === 'source' ? '--from-' : '--';
    return [
      `--${role === 'source' ? 'from' : 'endpoints'}=${this.first.clientUrl}`,
      ...(files
        ? [`${prefix}cacert=${files.caFile}`, `${prefix}cert=${files.certFile}`, `${prefix}key=${files.keyFile}`]
        : []),
      ...(password === undefined ? [] : [`${prefix}user=root:${password}`]),
    ];
  }

  connect({ clientUrl }: TestMember, user = 'root', password = this.password): EtcdMember {
    const { files } = this;
    const tls = files
      ? { ca: readFileSync(files.caFile), cert: readFileSync(files.certFile), key: readFileSync(files.keyFile) }
      : {};
    return new EtcdMember(clientUrl, {
      tls,
      auth: password === undefined ? undefined : { user, password },
      timeoutMs: 30_000,
    });
  }

  /** A connection that is kept; by default to a member that runs. */
  async at(member = this.members.find(({ process }) => process.running) ?? this.first): Promise<EtcdMember> {
    const known = this.#connections.get(member);
    if (known?.isClosed === false) return known;
    const connection = this.connect(member);
    await connection.login().catch((error: unknown) => {
      connection.close();
      throw error;
    });
    this.#connections.get(member)?.close();
    this.#connections.set(member, connection);
    return connection;
  }

  async call<I extends object, O extends object>(
    method: MethodDescriptor<I, O, 'unary'>,
    request: Partial<I> = {},
  ): Promise<O> {
    return (await this.at()).call(method, method.input.create(request));
  }

  async revision(): Promise<number> {
    return (await this.at()).revision();
  }

  async movedRevision(): Promise<number> {
    return (await this.call(MigrationService.methods.status)).status?.revision ?? 0;
  }

  /** By etcdctl, since etcd's ids have more bits than a number. */
  leader(): Promise<TestMember> {
    return waitUntil('a leader', async () => {
      for (const member of this.members.filter(({ process }) => process.running)) {
        const flags = [...this.flags('target').slice(1), `--endpoints=${member.clientUrl}`, '--write-out=json'];
        const { stdout } = await runProgram('etcdctl', [...flags, 'endpoint', 'status']);
        if (/"member_id":(\d+),.*"leader":\1,/.test(stdout)) return member;
      }
      return null;
    });
  }

  async enableAuth(password: string): Promise<void> {
    const { roleAdd, userGrantRole, authEnable } = AuthService.methods;
    await this.addUser('root', password);
    await this.call(roleAdd, { name: 'root' });
    await this.call(userGrantRole, { user: 'root', role: 'root' });
    await this.call(authEnable);
    this.usePassword(password);
  }

  async addUser(name: string, password: string): Promise<void> {
    await this.call(AuthService.methods.userAdd, { name, password, options: { noPassword: false } });
  }

  usePassword(password: string): void {
    this.password = password;
    for (const connection of this.#connections.values()) connection.close();
  }

  /** All keys, every event after the revision `since`, and all leases with their keys. */
  async view(since: number): Promise<unknown> {
    const { leaseLeases, leaseTimeToLive } = LeaseService.methods;
    const { kvs, header } = await this.call(range, ALL);
    const revision = header?.revision ?? 0;
    const createRequest = WatchCreateRequest.create({ ...ALL, startRevision: since + 1 });
    const watch = (await this.at()).open(WatchService.methods.watch, { createRequest });
    const events: WatchResponse['events'] = [];
    while ((events.at(-1)?.kv?.modRevision ?? since) < revision) {
      const answers = ((await watch.take(30_000)) ?? []).map((message) => WatchResponse.decode(message));
      if (answers.length === 0 || answers.some(({ canceled }) => canceled)) throw new Error(`no events after ${since}`);
      events.push(...answers.flatMap((answer) => answer.events));
    }
    watch.close();
    const leases: string[] = [];
    for (const { id } of (await this.call(leaseLeases)).leases) {
      const { grantedTtl, keys } = await this.call(leaseTimeToLive, { id, keys: true });
      leases.push(`${id} ${grantedTtl} ${keys.map((key) => Buffer.from(key)).sort()}`);
    }
    const line = (kv?: KeyValue) =>
      kv &&
      `${Buffer.from(kv.key)}=${Buffer.from(kv.value)} ${kv.createRevision} ${kv.modRevision} ${kv.version} ${kv.lease}`;
    return {
      revision,
      kvs: kvs.map((kv) => line(kv)),
      events: events.map(({ type, kv }) => `${type} ${line(kv)}`),
      leases: leases.sort(),
    };
  }
}

/** It is removed when the test ends. */
export async function sideOfTest(kind: ServerKind, options?: SideOptions): Promise<Side> {
  const side = await Side.prepare(kind, options);
  onTestFinished(() => side.remove());
  return side;
}

/** Starts `ctl migrate` with these words, until the test ends at most. */
export function startMigrate(etcd: Side, ours: Side, ...words: string[]): ServerProcess {
  const ctl = new ServerProcess(process.execPath, [
    CTL,
    'migrate',
    ...etcd.flags('source'),
    ...ours.flags('target'),
    ...words,
  ]);
  ctl.start();
  onTestFinished(async () => void (await ctl.end('SIGKILL')));
  return ctl;
}

/** Rejects with the output if the process ends first. */
export async function says(ctl: ServerProcess, line: RegExp, timeoutMs?: number): Promise<RegExpExecArray> {
  let isOver = false;
  void ctl.exited().then(() => {
    isOver = true;
  });
  await waitUntil(`ctl says ${line}`, () => isOver || line.test(ctl.output), timeoutMs).catch(() => undefined);
  const found = line.exec(ctl.output);
  if (found === null) throw new Error(`ctl did not say ${line}, but:\n${ctl.output}`);
  return found;
}
