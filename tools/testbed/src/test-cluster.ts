/** A cluster of real processes on loopback, with its data in a new temporary directory. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Authority } from './certificates.js';
import { freePorts } from './free-ports.js';
import { Links } from './links.js';
import { ServerProcess } from './server-process.js';
import { PATIENCE_MS, waitUntil } from './wait-until.js';

export type ServerKind = 'understudy' | 'etcd';

/** What suites of others' programs and tests run on. On a real etcd, they check themselves. */
export const TARGET: ServerKind = process.env['CONFORMANCE_TARGET'] === 'etcd' ? 'etcd' : 'understudy';

/**
 * The built executable; vitest builds it before end-to-end tests. `npm test` sets the one in the repository's own `dist`,
 * which is what a project gets that installs the repository by its git URL.
 */
export const SERVER_BIN =
  process.env['TESTED_SERVER'] ?? fileURLToPath(new URL('../../../apps/server/bin/understudy.js', import.meta.url));

export interface TestClusterOptions {
  readonly kind?: ServerKind;
  /** The words before a member's flags. Default: `etcd`, or this Node with `SERVER_BIN`. */
  readonly command?: readonly [program: string, ...args: string[]];
  readonly voters?: number;
  /** Flags of every member, after the usual ones. */
  readonly flags?: readonly string[];
  /** Members reach each other through `links`, which a test can cut. Default false. */
  readonly linked?: boolean;
  /** Peers use mutual TLS, and each member also serves and advertises a `tlsUrl`. Needs openssl. Default false. */
  readonly tls?: boolean;
}

export interface TestMember {
  readonly name: string;
  readonly clientUrl: string;
  readonly tlsUrl?: string | undefined;
  /** The URL that other members dial. */
  readonly peerUrl: string;
  readonly dataDir: string;
  readonly process: ServerProcess;
}

/** The addresses of a member; others dial `peerUrl`, which differs from its own URL if there are links. */
interface Place extends Pick<TestMember, 'name' | 'clientUrl' | 'tlsUrl' | 'peerUrl'> {
  readonly listenPeerUrl: string;
}

/** A member's status, from its own JSON gateway. Ids are decimal, as the gateway prints them. */
export interface MemberStatus {
  readonly id: string;
  readonly leader: string;
  readonly term: number;
  readonly appliedIndex: number;
  readonly revision: number;
  readonly isLearner: boolean;
  /** The machine is a standby, and this is the status of the member that it has named. */
  readonly isRedirected: boolean;
}

export class TestCluster {
  readonly kind: ServerKind;
  readonly command: NonNullable<TestClusterOptions['command']>;
  readonly directory: string;
  /** Has signed the members' certificate; null without `tls`. */
  readonly ca: Authority | null;
  readonly members: TestMember[] = [];
  /** Any user, if authentication is on: otherwise a member refuses its status. */
  token = '';
  readonly #flags: readonly string[];
  readonly #links: Links | null;

  /** Resolves when every member is healthy. */
  static async start(options: TestClusterOptions = {}): Promise<TestCluster> {
    const cluster = await TestCluster.prepare(options);
    try {
      for (const member of cluster.members) member.process.start();
      await Promise.all(cluster.members.map((member) => member.process.answers(`${member.clientUrl}/health`)));
      return cluster;
    } catch (error) {
      await cluster.stop();
      throw error;
    }
  }

  /** Prepares directory, ports and flags; starts nothing. */
  static async prepare(options: TestClusterOptions = {}): Promise<TestCluster> {
    const { kind = 'understudy', voters = 3 } = options;
    const directory = await mkdtemp(join(tmpdir(), `${kind}-cluster-`));
    const cluster = new TestCluster(kind, directory, options);
    const names = Array.from({ length: voters }, (_, index) => `n${index + 1}`);
    const places = await cluster.#places(names);
    const initial = places.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',');
    for (const place of places) {
      cluster.#add(place, [
        `--initial-cluster=${initial}`,
        '--initial-cluster-state=new',
        `--initial-cluster-token=${kind}-test`,
      ]);
    }
    return cluster;
  }

  private constructor(kind: ServerKind, directory: string, { command, flags = [], linked, tls }: TestClusterOptions) {
    this.kind = kind;
    this.command = command ?? (kind === 'etcd' ? ['etcd'] : [process.execPath, SERVER_BIN]);
    this.directory = directory;
    this.ca = tls ? new Authority(directory) : null;
    this.#flags = this.ca === null ? flags : [...tlsFlags(this.ca), ...flags];
    this.#links = linked ? new Links() : null;
  }

  /** The network between members; throws if the cluster was not started with `linked`. */
  get links(): Links {
    if (this.#links === null) throw new Error('the cluster was not started with linked: true');
    return this.#links;
  }

  get endpoints(): string[] {
    return this.members.map((member) => member.clientUrl);
  }

  member(name: string): TestMember {
    const found = this.members.find((member) => member.name === name);
    if (found === undefined) throw new Error(`no member ${name}`);
    return found;
  }

  /** Ports and a directory for one more member, which is not started. */
  async prepareMember(name: string): Promise<TestMember> {
    const [place] = (await this.#places([name])) as [Place];
    const initial = [...this.members, place].map((member) => `${member.name}=${member.peerUrl}`);
    return this.#add(place, [`--initial-cluster=${initial.join(',')}`, '--initial-cluster-state=existing']);
  }

  /** A machine that joins by --join, by default with the client URLs of all members. It is not started. */
  async prepareMachine(name: string, flags: readonly string[] = []): Promise<TestMember> {
    const [place] = (await this.#places([name])) as [Place];
    const join = flags.some((flag) => flag.startsWith('--join=')) ? [] : [`--join=${this.endpoints.join(',')}`];
    return this.#add(place, [...join, ...flags]);
  }

  /** The same, with known addresses. */
  addMachine(name: string, clientUrl: string, peerUrl: string, flags: readonly string[]): TestMember {
    return this.#add({ name, clientUrl, peerUrl, listenPeerUrl: peerUrl }, flags);
  }

  async #places(names: readonly string[]): Promise<Place[]> {
    const [scheme, portsEach] = this.ca === null ? ['http', 2] : ['https', 3];
    const ports = await freePorts(portsEach * names.length);
    const url = (port: number): string => `${scheme}://127.0.0.1:${port}`;
    return Promise.all(
      names.map(async (name, index) => {
        const [client, peer, tls] = ports.slice(portsEach * index, portsEach * (index + 1)) as [
          number,
          number,
          number?,
        ];
        const dialled = this.#links === null ? peer : await this.#links.before(name, peer);
        const tlsUrl = tls === undefined ? undefined : url(tls);
        return {
          name,
          clientUrl: `http://127.0.0.1:${client}`,
          tlsUrl,
          peerUrl: url(dialled),
          listenPeerUrl: url(peer),
        };
      }),
    );
  }

  #add({ name, clientUrl, tlsUrl, peerUrl, listenPeerUrl }: Place, joining: readonly string[]): TestMember {
    const dataDir = join(this.directory, name);
    const flags = [
      `--name=${name}`,
      `--data-dir=${dataDir}`,
      `--listen-client-urls=${clientUrl}${tlsUrl === undefined ? '' : `,${tlsUrl}`}`,
      `--advertise-client-urls=${tlsUrl ?? clientUrl}`,
      `--listen-peer-urls=${listenPeerUrl}`,
      `--initial-advertise-peer-urls=${peerUrl}`,
      ...joining,
      ...this.#flags,
    ];
    const [program, ...args] = this.command;
    const process_ = new ServerProcess(program, [...args, ...flags]);
    const member = { name, clientUrl, tlsUrl, peerUrl, dataDir, process: process_ };
    this.members.push(member);
    this.#links?.know(name, () => ({ name, pid: process_.running ? process_.pid : null }));
    return member;
  }

  async status(member: TestMember): Promise<MemberStatus> {
    const headers = this.token === '' ? {} : { authorization: this.token };
    const response = await fetch(`${member.clientUrl}/v3/maintenance/status`, { method: 'POST', body: '{}', headers });
    const body = (await response.json()) as {
      header: { member_id: string; revision?: string };
      leader?: string;
      raftTerm?: string;
      raftAppliedIndex?: string;
      isLearner?: boolean;
    };
    return {
      id: body.header.member_id,
      leader: body.leader ?? '0',
      term: Number(body.raftTerm ?? 0),
      appliedIndex: Number(body.raftAppliedIndex ?? 0),
      revision: Number(body.header.revision ?? 0),
      isLearner: body.isLearner === true,
      isRedirected: response.redirected,
    };
  }

  /** The running member that leads, as soon as all running members agree on it. */
  leader(timeoutMs = PATIENCE_MS): Promise<TestMember> {
    return waitUntil(
      'a leader that all running members know',
      async () => {
        const running = this.members.filter((member) => member.process.running);
        const statuses = await Promise.all(running.map((member) => this.status(member)));
        const [first] = statuses;
        if (first === undefined || first.leader === '0') return null;
        if (statuses.some((status) => status.leader !== first.leader)) return null;
        return running[statuses.findIndex(({ id, isRedirected }) => id === first.leader && !isRedirected)] ?? null;
      },
      timeoutMs,
    );
  }

  /** Ends every process and removes the data. */
  async stop(): Promise<void> {
    const running = this.members.map(({ process }) => process).filter((process) => process.running);
    await Promise.all(
      running.map(async (process) => {
        await process.stop();
        const left = running.filter((other) => other.running);
        // A leader that stops waits for a successor, which the last member does not have.
        if (left.length === 1) left[0]?.signal('SIGKILL');
      }),
    );
    await this.#links?.close();
    await rm(this.directory, { recursive: true, force: true });
  }
}

function tlsFlags(ca: Authority): string[] {
  const { certFile, keyFile } = ca.sign('member');
  const pairs = ['', 'peer-'].flatMap((port) => [`--${port}cert-file=${certFile}`, `--${port}key-file=${keyFile}`]);
  return [...pairs, `--peer-trusted-ca-file=${ca.caFile}`, '--peer-client-cert-auth=true'];
}
