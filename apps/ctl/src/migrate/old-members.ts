// The members of etcd as this machine sees them: at which of their own addresses they were reached, and what answers now.
import { type Member, type MigrationReach, RpcError } from '@understudy/protocol';
import { failedProbe, isPeerOf, machineId, PROBE_TIMEOUT_MS, probePeer } from './address-probe.js';
import { EtcdMember, type MemberStatus } from './etcd-member.js';
import type { Move } from './move.js';
import { listMembers, refusalOf } from './source.js';
import type { Probe, SeenMember } from './stop-evidence.js';

/** Is called for each member that tells its status. It may fail, since etcd is being stopped. */
type Inspector = (member: EtcdMember, status: MemberStatus) => Promise<void>;

export class OldMembers {
  /** As of the last survey. */
  list: readonly Member[] = [];
  readonly versions = new Set<string>();
  /** The first refusal of the login. */
  refusal: Error | null = null;
  readonly #move: Move;
  readonly #connections = new Map<string, EtcdMember>();
  readonly #loggedIn = new WeakSet<EtcdMember>();
  readonly #reachedUrls = new Set<string>();
  readonly #answeredNames = new Set<string>();

  constructor(move: Move) {
    this.#move = move;
    move.target.signal.addEventListener('abort', () => {
      for (const connection of this.#connections.values()) connection.close();
    });
  }

  get seen(): SeenMember[] {
    const reached = (urls: readonly string[]) => urls.filter((url) => this.#reachedUrls.has(url));
    return this.list.map(({ name, clientUrls, peerUrls }) => {
      return {
        name,
        clientUrls: reached(clientUrls),
        peerUrls: reached(peerUrls),
        hasAnswered: this.#answeredNames.has(name),
      };
    });
  }

  /** What a later run of ctl passes to `survey`. */
  async reach(): Promise<MigrationReach> {
    return { machine: await machineId(), urls: [...this.#reachedUrls] };
  }

  /** Finds out which advertised addresses lead to the member that advertises them. Returns the URLs that answer. */
  async survey(members: readonly Member[], earlier?: MigrationReach): Promise<string[]> {
    this.list = members;
    if (earlier?.machine === (await machineId())) for (const url of earlier.urls) this.#reachedUrls.add(url);
    const names = new Map<string, string | undefined>();
    const [probes] = await Promise.all([
      this.#probeClients(async (member, { version }) => {
        this.versions.add(version);
        names.set(member.url, await member.name());
      }),
      ...members
        .flatMap(({ peerUrls }) => peerUrls)
        .map(async (url) => {
          if (await isPeerOf(this.#move.source.clusterId, url)) this.#reachedUrls.add(url);
        }),
    ]);
    const answering = [...probes.keys()].filter((url) => probes.get(url)?.is === 'answering');
    for (const url of answering) {
      const [owner, sharer] = members.filter(({ clientUrls }) => clientUrls.includes(url));
      // A learner does not tell its name.
      const name = names.get(url) ?? owner?.name;
      if (name !== undefined) this.#answeredNames.add(name);
      if (owner !== undefined && sharer === undefined && name === owner.name) this.#reachedUrls.add(url);
    }
    return answering;
  }

  /** One round. Peer ports are left alone while etcd answers, since it logs each connection without a certificate. */
  async probe(inspect: Inspector): Promise<Map<string, Probe>> {
    const probes = await this.#probeClients(inspect);
    if ([...probes.values()].some(({ is }) => is === 'answering')) return probes;
    const peerUrls = this.seen.flatMap((member) => member.peerUrls);
    await Promise.all(peerUrls.map(async (url) => probes.set(url, await probePeer(url))));
    return probes;
  }

  async #probeClients(inspect: Inspector): Promise<Map<string, Probe>> {
    const { source, target } = this.#move;
    target.signal.throwIfAborted();
    const urls = [...new Set([...this.list.flatMap(({ clientUrls }) => clientUrls), ...source.urls])];
    const probes = await Promise.all(urls.map(async (url) => [url, await this.#probeClient(url, inspect)] as const));
    target.signal.throwIfAborted();
    return new Map(probes);
  }

  async #probeClient(url: string, inspect: Inspector): Promise<Probe> {
    let member: EtcdMember | undefined;
    try {
      member = this.#connect(url);
      if (await member.isUnderstudy()) return { is: 'down' };
    } catch (error) {
      member?.close();
      return failedProbe(error as Error);
    }
    const { source } = this.#move;
    try {
      if (!this.#loggedIn.has(member)) await member.login();
      this.#loggedIn.add(member);
      const status = await member.status();
      if (status.clusterId !== source.clusterId) return { is: 'down' };
      await inspect(member, status);
    } catch (error) {
      // Without a quorum these calls fail, and etcd cannot change.
      if (!(error instanceof RpcError)) throw error;
      if (source.mayLogInAt(url)) this.refusal ??= refusalOf(error, url);
    }
    return { is: 'answering' };
  }

  #connect(url: string): EtcdMember {
    const known = this.#connections.get(url);
    if (known?.isClosed === false) return known;
    known?.close();
    const { access, source } = this.#move;
    const auth = source.mayLogInAt(url) ? access.auth : undefined;
    const member = new EtcdMember(url, { ...access, auth, timeoutMs: PROBE_TIMEOUT_MS });
    this.#connections.set(url, member);
    return member;
  }
}

/** A member without a name has never run. */
export async function startedMembers(member: EtcdMember): Promise<Member[]> {
  return (await listMembers(member)).filter(({ name }) => name !== '');
}
