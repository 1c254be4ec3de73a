/** Two voters with TLS in this process, and a third machine whose settings a test changes. */
import { randomInt } from 'node:crypto';
import { Client } from '@understudy/client';
import { AddedRole, AuthService, type ClusterStatusResponse, LadderService } from '@understudy/protocol';
import { waitUntil } from '@understudy/testbed';
import { type Machine, Machines, QUICK_POLICY } from '../machines.js';
import { type Caller, SECRET } from './callers.js';
import { certificateOf, ROOT_PASSWORD, type Settings, writeCredentials } from './setups.js';

export type Role = 'standby' | 'standby-only' | 'learner' | 'reader' | 'voter';

/** The default ports are fixed, so each cluster gets an address of its own for them. Only Linux has it on loopback. */
export const HAS_OWN_HOST = process.platform === 'linux';
export const newOwnHost = (): string => `127.${randomInt(1, 255)}.${randomInt(255)}.${randomInt(1, 255)}`;

export class SecuredCluster {
  readonly admin: Client;

  private constructor(
    readonly machines: Machines,
    readonly settings: Settings,
    readonly voters: readonly [Machine, Machine],
    readonly third: Machine,
  ) {
    const tls = { ...(certificateOf(machines.directory, 'root') as object), rejectUnauthorized: false };
    const login = this.#hasLogin && { auth: { user: 'root', password: ROOT_PASSWORD } };
    this.admin = new Client({ endpoints: voters.map(httpsUrlOf), tls, ...login }, { followLeader: false });
  }

  /** The third machine is not started. */
  static async start(settings: Settings): Promise<SecuredCluster> {
    const machines = await Machines.open();
    const ownHost = newOwnHost();
    await writeCredentials(machines.directory, ownHost);
    const add = (name: string): Promise<Machine> => machines.add(name, 'https');
    const voters = [await add('n1'), await add('n2')] as const;
    const cluster = new SecuredCluster(machines, settings, voters, await add('n3'));
    cluster.third.ownHost = ownHost;
    await Promise.all(voters.map((voter) => cluster.restart(voter)));
    await Promise.all(voters.map(({ server }) => server.joined));
    await waitUntil('the secret is stored', () => cluster.admin.put(SECRET.key, SECRET.value));
    return cluster;
  }

  get #hasLogin(): boolean {
    return this.settings['require-auth'] !== undefined || this.settings['cluster-dir'] === '@/folder';
  }

  /** Starts a machine with these changes of the cluster's settings. Undefined leaves a flag out. */
  async restart(machine: Machine, changes: Settings = {}): Promise<void> {
    const place =
      machine === this.third
        ? { join: this.voters.map(({ peerUrl }) => peerUrl).join() }
        : { 'initial-cluster': this.voters.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join() };
    const own = {
      'listen-client-urls': httpsUrlOf(machine),
      'standby-mode': 'forward',
      'listen-metrics-urls': 'http://127.0.0.1:0',
      policy: `${QUICK_POLICY} activeSize=auto`,
    };
    const flags = Object.entries<string | undefined>({ ...place, ...own, ...this.settings, ...changes }).map(
      ([name, value = '']) => `--${name}=${value.replace('@', this.machines.directory)}`,
    );
    await machine.stop();
    // An empty value means the default. It is needed only for the URLs, which every machine is given first.
    await machine.start(...flags.filter((flag) => !flag.endsWith('=') || flag.endsWith('-urls=')));
  }

  /** Starts the third machine as a member. */
  async addThird(role: 'learner' | 'reader' | 'voter'): Promise<void> {
    const { memberAdd, memberPromote } = LadderService.methods;
    const request = { peerUrls: [this.third.peerUrl], promote: '', zone: '' };
    const added = role === 'reader' ? AddedRole.READER : AddedRole.LEARNER;
    const { member } = await this.admin.call(memberAdd, { ...request, role: added });
    await this.restart(this.third);
    await this.third.server.joined;
    if (role === 'voter') await waitUntil('n3 votes', () => this.admin.call(memberPromote, { id: member?.id ?? 0 }));
  }

  /** A caller whom the voters accept. */
  async insider(): Promise<Caller> {
    const login = { name: 'root', password: ROOT_PASSWORD };
    const { token } = this.#hasLogin ? await this.admin.call(AuthService.methods.authenticate, login) : { token: '' };
    return { tls: certificateOf(this.machines.directory, 'root'), token };
  }

  status(): Promise<ClusterStatusResponse> {
    return this.admin.call(LadderService.methods.clusterStatus, {});
  }

  /** Each as `MACHINE SEVERITY CODE`. */
  readonly problems = async (): Promise<string[]> =>
    ((await this.status()).problems?.items ?? []).map(
      ({ machine, severity, code }) => `${machine} ${severity} ${code}`,
    );

  async end(): Promise<void> {
    await this.admin.close();
    await this.machines.end();
  }
}

export function httpsUrlOf({ clientUrl }: Machine): string {
  return clientUrl.replace('http', 'https');
}
