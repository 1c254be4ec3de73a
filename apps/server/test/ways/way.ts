/** A way into a cluster: the client port of a machine in some role, with or without TLS. The servers run in this process. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Authority, freePorts, waitUntil } from '@understudy/testbed';
import { expect } from 'vitest';
import { jsonCall } from '../json-call.js';
import { type Machine, Machines, QUICK_POLICY } from '../machines.js';
import { clientTls, Port } from './port.js';

export const ROLES = ['leader', 'follower', 'standby', 'learner'] as const;
export type Role = (typeof ROLES)[number];

/** The members that an operator adds and that do not vote, each with the request that adds it. */
export const ADDED_ROLES = {
  'spare learner': { role: 'LEARNER', promote: 'failover' },
  'member beyond the size': { role: 'JOIN' },
  'manual learner': { role: 'LEARNER' },
  reader: { role: 'READER' },
} as const;
export type AddedRole = keyof typeof ADDED_ROLES;

/** The size that gives a second machine its role, if it is not 1. With 3 it stays a learner, which waits for a third machine. */
const ACTIVE_SIZE: Partial<Record<Role | AddedRole, number>> = { follower: 2, learner: 3 };
/** A test that blocks the process must not cause an election. */
const USUAL_FLAGS = ['--election-timeout=10000', '--standby-mode=forward'];

export class Way<Of extends Role | AddedRole = Role> extends Port {
  /** The machine that clients dial. Each machine's own `clientUrl` has no TLS, and is for looking at it. */
  entrance!: Machine;
  leader!: Machine;
  #machines!: Machines;

  constructor(
    readonly role: Of,
    readonly isSecure: boolean,
  ) {
    super();
  }

  /** With TLS, the hop to the leader is encrypted too. `entranceFlags` come last, and only the entrance gets them. */
  async start(flags: readonly string[], entranceFlags: readonly string[] = []): Promise<void> {
    this.#machines = await Machines.open();
    const all = [...USUAL_FLAGS, ...(this.isSecure ? this.#makeCertificates() : []), ...flags];
    const policy = `--policy=${QUICK_POLICY} activeSize=${ACTIVE_SIZE[this.role] ?? 1}`;
    await this.#startEntrance('n1', [...all, policy, ...(this.role === 'leader' ? entranceFlags : [])]);
    this.leader = this.entrance;
    if (this.role !== 'leader') await this.#startEntrance('n2', [...all, `--join=${this.url}`, ...entranceFlags]);
    await waitUntil(`the entrance is a ${this.role}`, () => this.#hasItsRole());
    await waitUntil('the entrance is ready', async () => (await this.http('/readyz?exclude=non_learner')).status < 400);
    await this.synced();
  }

  end(): Promise<void> {
    return this.#machines.end();
  }

  /** Resolves when the entrance has applied what the leader has. */
  async synced(): Promise<void> {
    if (this.role === 'leader' || this.role === 'standby') return;
    const applied = (machine: Machine) => this.metric('etcd_server_proposals_applied_total', machine);
    const index = await applied(this.leader);
    await waitUntil('the entrance is in sync', async () => (await applied(this.entrance)) >= index);
  }

  /** The member that runs the calls. */
  get server(): Machine {
    return this.role === 'follower' ? this.entrance : this.leader;
  }

  async metric(name: string, { clientUrl } = this.server): Promise<number> {
    const all = await (await fetch(`${clientUrl}/metrics`)).text();
    return Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(all)?.[1]);
  }

  watchCount(): Promise<number> {
    return this.metric('etcd_debugging_mvcc_watcher_total');
  }

  async #hasItsRole(): Promise<boolean> {
    const { mode, memberId } = this.entrance.server;
    if (mode !== 'peer') return this.role === 'standby';
    const { body } = await jsonCall(this.leader.clientUrl, '/v3/cluster/member/list', {});
    const member = (body['members'] as { ID: string; isLearner?: true }[]).find(({ ID }) => ID === `${memberId}`);
    return member !== undefined && (member.isLearner === true) === (this.role !== 'leader' && this.role !== 'follower');
  }

  /** Returns the servers' flags. */
  #makeCertificates(): string[] {
    const authority = new Authority(this.#machines.directory);
    const server = authority.sign('server');
    this.tls = clientTls(authority);
    const secretFile = join(this.#machines.directory, 'secret');
    writeFileSync(secretFile, 'the secret of these machines');
    return [
      `--cert-file=${server.certFile}`,
      `--key-file=${server.keyFile}`,
      `--trusted-ca-file=${authority.caFile}`,
      `--cluster-secret-file=${secretFile}`,
    ];
  }

  async #startEntrance(name: string, flags: readonly string[]): Promise<void> {
    this.entrance = await this.#machines.add(name);
    const { clientUrl, peerUrl } = this.entrance;
    if (name === 'n2' && this.role in ADDED_ROLES) {
      const request = { peerURLs: [peerUrl], ...ADDED_ROLES[this.role as AddedRole] };
      const added = await jsonCall(this.leader.clientUrl, '/understudy/v1/member/add', request);
      expect(added).toMatchObject({ status: 200 });
    }
    this.url = this.isSecure ? `https://127.0.0.1:${(await freePorts(1))[0]}` : clientUrl;
    const urls = [`--listen-client-urls=${clientUrl},${this.url}`, `--advertise-client-urls=${this.url}`];
    await this.entrance.start(...(this.isSecure ? urls : []), ...flags);
    await this.entrance.server.joined;
  }
}
