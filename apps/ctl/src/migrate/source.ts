// The etcd that is migrated. One member is used at a time; if it fails, the work is repeated with another member of the
// same cluster, for as long as that takes.
import { setTimeout as sleep } from 'node:timers/promises';
import { AuthService, ClusterService, etcdErrorName, type Member, RpcError, StatusCode } from '@understudy/protocol';
import { unavailable } from '@understudy/protocol/internal';
import { memberEndpoints } from '../client-endpoints.js';
import { CtlError, ExitCode } from '../exit-code.js';
import { type EtcdAccess, EtcdMember } from './etcd-member.js';
import type { Reporter } from './reporter.js';

const KNOWN_VERSIONS = /^3\.[4-7]\./;
const POLL_MS = 1000;
const RETRY_MS = 200;
const MAX_STORED_URLS = 32;

export interface SourceDeps {
  /** As the operator gave them. */
  readonly endpoints: readonly string[];
  /** Those that an earlier command has stored in the target. */
  readonly stored: readonly string[];
  readonly access: EtcdAccess;
  /** In hexadecimal; undefined if any cluster will do. */
  readonly clusterId: string | undefined;
  readonly reporter: Reporter;
  readonly signal: AbortSignal;
}

export class Source {
  readonly #deps: SourceDeps;
  /** The member in use is the last. */
  #urls: readonly string[];
  #advertised: readonly string[] = [];
  #member: EtcdMember | null = null;
  #clusterId: string | undefined;
  /** Of the member in use. */
  version = '';
  /** The highest that was seen. */
  revision = 0;

  constructor(deps: SourceDeps) {
    this.#deps = deps;
    this.#urls = this.urls;
    this.#clusterId = deps.clusterId;
    deps.signal.addEventListener('abort', () => this.#member?.close(), { once: true });
  }

  /** Known after `check`. */
  get clusterId(): string {
    return this.#clusterId ?? '';
  }

  /** Every known way to etcd, for later commands. */
  get urls(): string[] {
    const { endpoints, stored } = this.#deps;
    const others = memberEndpoints([{ clientUrls: [...stored, ...this.#advertised] }], this.#firstUrls);
    return [...new Set([...endpoints, ...others])].slice(0, MAX_STORED_URLS);
  }

  /** Whether a password may be sent there: not in clear text if the operator has asked for TLS. */
  mayLogInAt(url: string): boolean {
    return this.#firstUrls.includes(url) || memberEndpoints([{ clientUrls: [url] }], this.#firstUrls).length > 0;
  }

  /** The operator's own choice, in this command or an earlier one. */
  get #firstUrls(): readonly string[] {
    const { endpoints, stored } = this.#deps;
    return endpoints.length > 0 ? endpoints : stored.slice(0, 1);
  }

  /** Tries each endpoint, and again for `patienceMs`. @throws CtlError if none is a working member of the right cluster */
  async check(hint = '', patienceMs = 0): Promise<EtcdMember> {
    const { reporter, signal } = this.#deps;
    for (const untilMs = performance.now() + patienceMs; ; await sleep(RETRY_MS, undefined, { signal })) {
      try {
        return this.#member?.isClosed === false ? this.#member : await this.#connect();
      } catch (error) {
        if (!(error instanceof RpcError)) throw error;
        if (performance.now() >= untilMs) throw new CtlError(ExitCode.error, `no etcd answers: ${error.text}${hint}`);
        reporter.waiting(`Waiting for etcd: ${error.text}`);
      }
    }
  }

  /** `work` must be repeatable, and fail with an RpcError if the member does. One at a time. */
  async use<T>(work: (member: EtcdMember) => Promise<T>): Promise<T> {
    const { signal, reporter } = this.#deps;
    for (;;) {
      let member = this.#member?.isClosed === false ? this.#member : null;
      try {
        member ??= await this.#connect();
        return await work(member);
      } catch (error) {
        signal.throwIfAborted();
        if (!(error instanceof RpcError)) throw error;
        member?.close();
        const refusal = member && refusalOf(error, member.url);
        if (refusal) throw refusal;
        reporter.waiting(`Waiting for etcd: ${member === null ? '' : `${member.url}: `}${error.text}`);
      }
      await sleep(RETRY_MS, undefined, { signal });
    }
  }

  /** Tries each member once, also after the signal. Resolves with null if one has done the work, or else with the causes. */
  async tryOnce(work: (member: EtcdMember) => Promise<void>): Promise<string | null> {
    const failures: string[] = [];
    for (const url of this.#urls.toReversed()) {
      const member = new EtcdMember(url, this.#deps.access);
      try {
        await this.#admit(member);
        void this.#poll(member);
        await work(member);
        return null;
      } catch (error) {
        failures.push(describeFailure(error, url));
      } finally {
        member.close();
      }
    }
    return failures.join('; ');
  }

  async #connect(): Promise<EtcdMember> {
    const { access, endpoints, signal } = this.#deps;
    const failures: string[] = [];
    this.#member?.close();
    for (const url of this.#urls) {
      signal.throwIfAborted();
      const member = new EtcdMember(url, access);
      this.#member = member;
      try {
        this.#advertised = await this.#admit(member);
        this.#urls = [...new Set([...this.#urls, ...this.#advertised].filter((other) => other !== url)), url];
        void this.#poll(member);
        return member;
      } catch (error) {
        member.close();
        const refusal = error instanceof RpcError ? refusalOf(error, url) : error;
        // An address that a member advertises may lead elsewhere from here.
        if (refusal !== null && endpoints.includes(url)) throw refusal;
        failures.push(describeFailure(error, url));
      }
    }
    throw unavailable(failures.sort().join('; '));
  }

  /** Returns the endpoints of all members. */
  async #admit(member: EtcdMember): Promise<string[]> {
    const refuse = (why: string): CtlError => new CtlError(ExitCode.error, `${member.url} ${why}`);
    if (await member.isUnderstudy()) throw refuse('is a server of Understudy; --from names the etcd to migrate');
    await member.login();
    const { clusterId, version, revision, isLearner, leader } = await member.status();
    if (!KNOWN_VERSIONS.test(version)) throw refuse(`is etcd ${version}; 3.4 to 3.7 are supported`);
    if (clusterId !== (this.#clusterId ?? clusterId)) {
      throw refuse(`is a member of etcd cluster ${clusterId}, but the migration is from cluster ${this.#clusterId}`);
    }
    this.#clusterId = clusterId;
    if (leader === 0) throw unavailable('it has no leader');
    const members = await listMembers(member);
    if (isLearner) throw unavailable('it is a learner');
    // Only root may, as with snapshots and alarms.
    await member.call(AuthService.methods.userList, {});
    this.version = version;
    this.revision = Math.max(this.revision, revision);
    return memberEndpoints(members, this.#firstUrls);
  }

  /** A stream does not notice that its member has become silent. */
  async #poll(member: EtcdMember): Promise<void> {
    try {
      for (;;) {
        await sleep(POLL_MS, undefined, { ref: false });
        const { revision } = await member.status();
        this.revision = Math.max(this.revision, revision);
      }
    } catch (error) {
      member.close(error as Error);
    }
  }
}

export async function listMembers(member: EtcdMember): Promise<Member[]> {
  return (await member.call(ClusterService.methods.memberList, { linearizable: false })).members;
}

function describeFailure(error: unknown, url: string): string {
  const refusal = error instanceof RpcError ? refusalOf(error, url) : error;
  return refusal instanceof CtlError ? refusal.message : `${url}: ${(error as Error).message}`;
}

/** Null if another member, or a later attempt, may do better. */
export function refusalOf(error: RpcError, url: string): CtlError | null {
  const name = etcdErrorName(error.text);
  const refuse = (why: string): CtlError => new CtlError(ExitCode.error, `${url}: ${error.text}; ${why}`);
  if (name === 'authFailed') return refuse('check --from-user and its password');
  if (name === 'userEmpty' || name === 'permissionDenied' || error.text.startsWith('auth: ')) {
    return refuse('give a user with the role root in --from-user');
  }
  return error.code === StatusCode.UNIMPLEMENTED ? refuse('this is not etcd 3.4 to 3.7') : null;
}
