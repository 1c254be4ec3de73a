/**
 * How a replica that encrypts with its secret finds out whether its cluster still accepts plain text. It believes only
 * answers that prove the secret, and once it has a cluster, no answer makes it accept more.
 */

import dns from 'node:dns';
import type { TcpNetConnectOpts } from 'node:net';
import type { Decision } from '../bootstrap/decision.js';
import type { StandbyMode } from '../machine/standby-mode.js';
import type { Dial, Fetched, FetchOptions } from '../net/dial.js';
import { fetchAnswer } from '../net/fetch-json.js';
import { HandshakeFailure } from '../net/secret-tls.js';
import { memoryInHeaders } from '../peers/cluster-memory.js';
import { ENCRYPTION_REQUIRED, survey } from '../peers/discovery.js';
import type { PeerEndpoint } from '../peers/peer-endpoint.js';
import { askForSecret, SECRET_HEADER } from '../peers/secret-comparison.js';
import type { ClusterReport } from '../records/member-view.js';
import { ClusterError, invalidArgument } from '../runtime/errors.js';
import type { MemberState } from '../tables/member-state.js';
import { EncryptedSockets, IS_MEMBER_HEADER } from './encrypted-sockets.js';
import type { ReplicaConfig } from './options.js';
import { ENCRYPTED_SINCE, PLAIN_TEXT_HEADER, type PlainTextRule } from './plain-text-rule.js';

/** How often a standby that accepts plain text asks whether its leader still does, in election timeouts. */
const STANDBY_CHECK_TIMEOUTS = 2;

type OwnPort = Pick<PeerEndpoint, 'clusterId' | 'isStandingBy'>;

export class Encryption {
  readonly sockets: EncryptedSockets;
  readonly rule: PlainTextRule;
  readonly dial: Dial;
  readonly #port: OwnPort;
  readonly #config: ReplicaConfig;
  /** Why this machine cannot join a cluster that it has met during the present probe. */
  #mismatch: ClusterError | null = null;

  constructor(port: OwnPort, config: ReplicaConfig) {
    this.#port = port;
    this.#config = config;
    this.sockets = new EncryptedSockets(config);
    this.rule = this.sockets.rule;
    this.dial = {
      tls: undefined,
      connect: (options) => this.sockets.connect(options as TcpNetConnectOpts),
      lookup: (host, options, done) => dns.lookup(host, options, done),
      fetch: (url, options) => this.#ask(url, options),
    };
  }

  /** Refuses a new machine whose secret or `tls` differs from that of every member that it meets. */
  async checkDecision(decide: () => Promise<Decision>): Promise<Decision> {
    this.#mismatch = null;
    const decision = await decide();
    const error = this.rule.state === 'undecided' ? this.#mismatch : null;
    return error === null ? decision : { kind: 'refuse', error };
  }

  /** `format` is that of the member's log, which may know of a version that the saved state lacks. */
  followVersion(state: MemberState, format: number): void {
    const check = (): void => {
      if (Math.max(state.version, format) < ENCRYPTED_SINCE) return;
      this.rule.refuse().catch((err) => this.#config.logger.warn({ err }, 'could not mark the directory as encrypted'));
    };
    state.on('ladder', check);
    check();
  }

  /** A standby has no state that shows the version, so it asks the leader. */
  followLeader({ loop, ended }: StandbyMode): void {
    const timer = setInterval(() => {
      if (this.rule.state === 'refused') return clearInterval(timer);
      const leader = loop.cluster?.members.find(({ id }) => id === loop.cluster?.leaderId);
      void survey(leader?.peerUrls ?? [], this.dial);
    }, STANDBY_CHECK_TIMEOUTS * this.#config.electionTimeoutMs);
    void ended.then(() => clearInterval(timer));
  }

  async #ask(url: string, options: FetchOptions): Promise<Fetched> {
    const question = askForSecret(this.#config.secrets);
    const answer = await this.#fetch(url, {
      ...options,
      headers: { ...options.headers, [SECRET_HEADER]: question.header },
    });
    const { [SECRET_HEADER]: proof, ...headers } = answer.headers;
    if (proof === undefined) throw new Error(`it answers with status ${answer.status}, and is no replica`);
    if (question.isMismatch(proof.toString())) throw this.#otherSecret(url, answer);
    await this.#learn(url, answer);
    return { ...answer, headers };
  }

  /** Tries each secret, and then plain text if the rule allows it. */
  async #fetch(url: string, options: FetchOptions, retries = this.#config.secrets.length + 1): Promise<Fetched> {
    try {
      const answer = await fetchAnswer(url, options);
      if (answer.status !== ENCRYPTION_REQUIRED || retries === 0) return answer;
    } catch (error) {
      const { code }: Partial<NodeJS.ErrnoException> = Object((error as Error).cause);
      if (code === HandshakeFailure.OtherSecret && this.rule.state === 'undecided')
        throw this.#otherSecret(
          url,
          await fetchAnswer(url, { timeoutMs: options.timeoutMs, dial: { ...options.dial, connect: undefined } }),
        );
      const mayBePlain = code === HandshakeFailure.NoTls && this.rule.state !== 'refused';
      if (retries === 0 || !(mayBePlain || code === HandshakeFailure.NextSecret)) throw error;
    }
    return this.#fetch(url, options, retries - 1);
  }

  #otherSecret(url: string, { status, headers }: Fetched): Error {
    if (status === 200 || headers[IS_MEMBER_HEADER] === 'true')
      this.#mismatch = new ClusterError('wrong-secret', `the cluster at ${new URL(url).origin} has a different secret`);
    return new Error('it has another secret; give all machines the same one');
  }

  /** Throws if this machine must not use the answer. */
  async #learn(url: string, { headers, json }: Fetched): Promise<void> {
    const theirs = headers[PLAIN_TEXT_HEADER] ?? 'accepted';
    const memory = memoryInHeaders(headers);
    const clusterId = memory?.kind === 'remembers' ? memory.clusterId : (json as ClusterReport | null)?.clusterId;
    if (this.rule.state === 'accepted') {
      if (theirs === 'refused' && this.#port.isStandingBy && clusterId === this.#port.clusterId)
        await this.rule.refuse();
    } else if (theirs === 'chosen') {
      const problem = `${new URL(url).origin} has tls: false; give all machines that option, or none`;
      if (clusterId !== undefined) this.#mismatch = invalidArgument('tls', problem);
      throw new Error(problem);
    } else if (clusterId !== undefined) await this.rule.decide(theirs === 'accepted');
    else if (theirs === 'accepted' && memory !== null)
      throw new Error('it runs an earlier release; a new cluster encrypts, so all its machines need this one');
  }
}
