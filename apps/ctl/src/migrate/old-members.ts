// Waits until the members of etcd have stopped. A fenced etcd still renews leases, so a holder that stayed there would
// keep a lock that the target gives to another. Silence proves nothing: a member may be paused, or cut off from ctl alone.
import { setTimeout as sleep } from 'node:timers/promises';
import { type Member, type MigrationProof, RpcError } from '@understudy/protocol';
import { EtcdMember } from './etcd-member.js';
import { authVersionOf, isSameVersion } from './etcd-tables.js';
import { hasFence } from './fence.js';
import type { Move } from './move.js';
import { refusalOf } from './source.js';

const POLL_MS = 100;
const PROBE_TIMEOUT_MS = 2000;
const LOOPBACK = /^https?:\/\/(localhost|127\.[\d.]+|\[::1?\]|0\.0\.0\.0)(:|\/|$)/;

type Finding = { readonly is: 'answering' | 'stopped' } | { readonly is: 'silent'; readonly why: string };

export class OldMembers {
  readonly #move: Move;
  readonly #proof: MigrationProof;
  readonly #connections = new Map<string, EtcdMember>();
  /** Connections that have logged in, and lead to the etcd that is moved. */
  readonly #admitted = new WeakSet<EtcdMember>();
  /** How etcd has changed since the proof, if it has. */
  #change: string | null = null;
  /** A member has told its revision. */
  #isInspected = false;
  /** Of the login, at an endpoint that the operator has given. */
  #refusal: Error | null = null;

  constructor(move: Move, proof: MigrationProof) {
    this.#move = move;
    this.#proof = proof;
  }

  /** Resolves with null when all have stopped, or with a change of etcd that voids the proof. */
  async awaitStop(assumedStopped: readonly string[], isOfEarlierRun: boolean): Promise<string | null> {
    const { reporter, target } = this.#move;
    const close = (): void => {
      for (const connection of this.#connections.values()) connection.close();
    };
    target.signal.addEventListener('abort', close);
    try {
      if (isOfEarlierRun) await this.#checkProof();
      if (this.#change !== null) return this.#change;
      reporter.say(`Stop every member of etcd now: ${this.#proof.members.map(({ name }) => name).join(', ')}`);
      for (;;) {
        const obstacles = await this.#obstacles(assumedStopped);
        target.signal.throwIfAborted();
        if (this.#change !== null || obstacles.length === 0) return this.#change;
        reporter.waiting(`Waiting for etcd to stop: ${obstacles.join('; ')}`);
        await sleep(POLL_MS, undefined, { signal: target.signal });
      }
    } finally {
      target.signal.removeEventListener('abort', close);
      close();
    }
  }

  /** Nobody has watched etcd since the proof, and once it is stopped, nobody can tell whether it has changed. */
  async #checkProof(): Promise<void> {
    const { reporter, target } = this.#move;
    await this.#obstacles([]);
    target.signal.throwIfAborted();
    if (this.#refusal !== null) throw this.#refusal;
    if (this.#isInspected) return;
    reporter.waiting(
      `Warning: no member of etcd confirms the proof of revision ${this.#proof.revision}. If its alarm was disarmed since, this cluster lacks the later writes`,
    );
  }

  async #obstacles(assumedStopped: readonly string[]): Promise<string[]> {
    const { members } = this.#proof;
    const advertised = members.flatMap(({ clientUrls }) => clientUrls);
    const urls = [...new Set([...advertised, ...this.#move.endpoints])];
    const findings = new Map(await Promise.all(urls.map(async (url) => [url, await this.#probe(url)] as const)));
    const answering = urls.filter((url) => findings.get(url)?.is === 'answering');
    if (answering.length > 0) return answering.map((url) => `${url} answers`);
    return members.flatMap((member) => {
      const why = assumedStopped.includes(member.name) ? null : this.#doubt(member, findings);
      return why === null
        ? []
        : [`${member.name} may still run (${why}); if it does not, add --assume-stopped=${member.name}`];
    });
  }

  /** Why it is not known that the member has stopped; null if it is. */
  #doubt(member: Member, findings: ReadonlyMap<string, Finding>): string | null {
    const others = this.#proof.members.filter((other) => other !== member).flatMap(({ clientUrls }) => clientUrls);
    const isLocal = this.#move.endpoints.some((url) => LOOPBACK.test(url));
    const own = member.clientUrls.filter((url) => !others.includes(url) && (isLocal || !LOOPBACK.test(url)));
    let why = 'it advertises no address by which it can be told from here';
    for (const url of own) {
      const finding = findings.get(url);
      if (finding?.is !== 'silent') return null;
      why = `${url}: ${finding.why}`;
    }
    return why;
  }

  async #probe(url: string): Promise<Finding> {
    try {
      const member = this.#connect(url);
      if (await member.isUnderstudy()) return { is: 'stopped' };
      // Without a quorum these calls fail, and etcd cannot change.
      const isOther = await this.#inspect(member).catch((error: unknown) => {
        if (error instanceof RpcError && this.#move.endpoints.includes(url)) this.#refusal ??= refusalOf(error, url);
        return false;
      });
      return { is: isOther ? 'stopped' : 'answering' };
    } catch (error) {
      const { cause, message } = error as RpcError;
      const isRefused = (cause as NodeJS.ErrnoException | undefined)?.code === 'ECONNREFUSED';
      return isRefused ? { is: 'stopped' } : { is: 'silent', why: message };
    }
  }

  #connect(url: string): EtcdMember {
    const known = this.#connections.get(url);
    if (known?.isClosed === false) return known;
    known?.close();
    const { access, endpoints } = this.#move;
    const isSafe = url.startsWith('https:') || !endpoints.some((given) => given.startsWith('https:'));
    const member = new EtcdMember(url, {
      ...access,
      auth: isSafe ? access.auth : undefined,
      timeoutMs: PROBE_TIMEOUT_MS,
    });
    this.#connections.set(url, member);
    return member;
  }

  /** Notes whether etcd has changed. True if the member belongs to another cluster. */
  async #inspect(member: EtcdMember): Promise<boolean> {
    const { source, target } = this.#move;
    if (!this.#admitted.has(member)) await member.login();
    this.#admitted.add(member);
    const { clusterId, revision, leader } = await member.status();
    if (clusterId !== source.clusterId) return true;
    this.#isInspected = true;
    if (revision > this.#proof.revision) this.#change = `etcd has taken writes, up to revision ${revision}`;
    if (leader === 0) return false;
    if (!(await hasFence(member, target))) this.#change ??= 'the fence of etcd was lifted';
    const version = await authVersionOf(member);
    if (version !== null && !isSameVersion(version, this.#proof)) this.#change ??= "etcd's users or roles have changed";
    return false;
  }
}
