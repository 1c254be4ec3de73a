/** The options of a replica, with their defaults and checks. */

import { once } from 'node:events';
import type { Server } from 'node:net';
import { resolve } from 'node:path';
import { createSecureContext } from 'node:tls';
import { inspect } from 'node:util';
import type { PolicyBasis } from '@understudy/membership';
import { definedSettings, faultOfPolicy } from '@understudy/membership/internal';
import { type Disk, systemDisk } from '@understudy/store';
import type { MemberSettings } from '../member/local-member.js';
import type { Dial, DialTls } from '../net/dial.js';
import { canonicalUrl, hostOf, isWildcard } from '../net/urls.js';
import { MAX_LISTED_SECRETS } from '../peers/secret-proof.js';
import { DEFAULT_VERSION_DELAY_MS, NEWEST_CLUSTER_VERSION } from '../records/cluster-version.js';
import { invalidArgument } from '../runtime/errors.js';
import type { Logger } from '../runtime/logger.js';
import { FIRST_CLUSTER_VERSION } from '../state/checkpoint.js';
import type { ReplicaState, StateFactory } from '../state/contracts.js';
import { commandNames } from '../state/typed/define-state.js';
import type { ReplicaPolicy } from './replica.js';

/** Gets the fields of a line and its text; an error is in the field `err`. A pino logger fits, and so does `console`. */
export type ReplicaLogger = Readonly<
  Record<'debug' | 'info' | 'warn' | 'error', (fields: object, text: string) => void>
>;

/** Certificates and key in PEM. */
export interface ReplicaTls {
  /** This machine's certificate, valid for the host of its `url`. */
  readonly cert: string | Uint8Array;
  readonly key: string | Uint8Array;
  /** The CA of the other machines. Default: those that Node trusts. */
  readonly ca?: string | Uint8Array;
}

export interface ReplicaOptions<State extends ReplicaState = ReplicaState> {
  /** Where this machine keeps its log and its state. It is created if it does not exist. */
  readonly directory: string;
  /** The URL at which the other machines reach this one: `http://HOST:PORT`, or `https:` with certificates in `tls`. */
  readonly url: string;
  /**
   * The URLs of some machines of the cluster. To bootstrap one, give its first machines the same list, with their own
   * URLs: once all have answered that they never had a cluster, the first `activeSize` in sorted order become voters. A
   * machine that is not in its own list only joins.
   */
  readonly peers: readonly string[];
  /** The same on all machines; at least 16 bytes. White space around a string is ignored. It is never sent. */
  readonly secret: string | Uint8Array;
  readonly state: StateFactory<State>;
  /**
   * The version of the app's rules; default 0. `apply` gets the version in force, which rises when all members run a
   * higher one. From then on, older code refuses to start.
   */
  readonly version?: number;
  /**
   * A file from `backup`, with which a new cluster begins. Give all its initial members a copy. A machine that has or
   * finds a cluster ignores it.
   */
  readonly restoreFrom?: string | undefined;
  /** The policy of a new cluster; `setPolicy` changes it later. `activeSize`, the number of voters, is 3 by default. */
  readonly policy?: ReplicaPolicy;
  /** For messages. Default: the host and port of `url`. */
  readonly name?: string;
  /** Machines of one zone may fail together, so the leader spreads the voters over zones. */
  readonly zone?: string;
  /** The address to bind, if it is not that of `url`, as behind a port mapping. */
  readonly listen?: { readonly host?: string; readonly port?: number };
  /**
   * By default, the secret encrypts all connections. With certificates, those do, and the URLs are `https:`. `false` sends
   * plain text, for a network that encrypts by itself. All machines need the same choice.
   */
  readonly tls?: ReplicaTls | false;
  /** Default 100. At least the round trip between two machines. */
  readonly heartbeatIntervalMs?: number;
  /** The silence after which a leader is replaced. Default: ten heartbeat intervals; at least five. */
  readonly electionTimeoutMs?: number;
  /** The log is compacted after this many entries, and keeps half as many. Default 10,000. */
  readonly snapshotEntries?: number;
  /**
   * How long all members must run a new release of this package before the leader raises the cluster version. After that,
   * the package cannot be downgraded. Default: an hour.
   */
  readonly clusterVersionDelayMs?: number;
  /** Holds the cluster version at this value while any member has the option. Default: the highest of this release. */
  readonly maxClusterVersion?: number;
  /** Default: warnings and errors go to standard error. */
  readonly logger?: ReplicaLogger;
}

type Secret = ReplicaOptions['secret'];

/** What `startReplica` accepts. */
export interface StartOptions<State extends ReplicaState = ReplicaState> extends Omit<ReplicaOptions<State>, 'secret'> {
  /**
   * At least 16 bytes, which are never sent; white space around a string is ignored. While the secret is being changed,
   * give a list: two machines connect if they have any one in common.
   */
  readonly secret: Secret | readonly Secret[];
}

/** The disk and the network of a replica. The simulator supplies its own. */
export interface ReplicaEnvironment {
  readonly disk: Disk;
  readonly network: Pick<Dial, 'connect'> & {
    /** Resolves when the server accepts connections. */
    readonly listen: (server: Server, address: ReplicaConfig['address']) => Promise<unknown>;
  };
}

export const SYSTEM_ENVIRONMENT: ReplicaEnvironment = {
  disk: systemDisk,
  network: { connect: undefined, listen: (server, address) => once(server.listen(address), 'listening') },
};

export interface ReplicaConfig<State extends ReplicaState = ReplicaState> extends MemberSettings {
  readonly url: string;
  /** Sorted. */
  readonly peers: readonly string[];
  readonly secrets: readonly [Uint8Array, ...Uint8Array[]];
  readonly state: StateFactory<State>;
  readonly version: number;
  /** The names of the typed commands. */
  readonly commands: readonly string[] | undefined;
  readonly restoreFrom: string | null;
  /** `policySettings` without the default size. */
  readonly givenPolicy: ReplicaPolicy;
  readonly disk: Disk;
  /** The address to bind. */
  readonly address: { readonly host: string; readonly port: number };
  readonly listen: ReplicaEnvironment['network']['listen'];
  /** The secret encrypts the connections. */
  readonly encrypts: boolean;
  readonly dial: Dial;
  readonly logger: Logger;
}

export const DEFAULT_VOTERS = 3;
/** As a time, it is over eleven days, and fits a timer. */
export const MAX_INTEGER = 1_000_000_000;
const MIN_SECRET_BYTES = 16;
const MAX_LABEL_CHARACTERS = 100;

/** Throws `invalid-argument`. */
export function resolveOptions<State extends ReplicaState>(
  options: StartOptions<State>,
  { disk, network } = SYSTEM_ENVIRONMENT,
): ReplicaConfig<State> {
  const storage = resolveStorage(options);
  const {
    directory: _directory,
    state: _state,
    url: ownUrl,
    peers,
    secret,
    version = 0,
    restoreFrom,
    policy = {},
    name,
    zone = '',
    listen,
    tls,
    heartbeatIntervalMs = 100,
    electionTimeoutMs = 10 * heartbeatIntervalMs,
    snapshotEntries = 10_000,
    clusterVersionDelayMs = DEFAULT_VERSION_DELAY_MS,
    maxClusterVersion = NEWEST_CLUSTER_VERSION,
    logger,
    ...others
  } = options;
  for (const unknown of Object.keys(others)) throw invalidArgument(unknown, 'there is no such option');
  const url = checkedUrl('url', ownUrl);
  if (!Array.isArray(peers) || peers.length === 0)
    throw invalidArgument('peers', 'must be an array of at least one URL');
  const basis = {
    snapshotCount: checkedInteger('snapshotEntries', snapshotEntries, 10),
    catchUpEntries: Math.floor(snapshotEntries / 2),
  };
  const givenPolicy = checkedPolicy(policy, basis);
  const label = name === undefined ? new URL(url).host : checkedLabel('name', name);
  return {
    ...storage,
    ...basis,
    url,
    peers: [...new Set(peers.map((peer) => checkedUrl('peers', peer)))].sort(),
    secrets: checkedSecrets(secret),
    policySettings: { activeSize: DEFAULT_VOTERS, ...givenPolicy },
    givenPolicy,
    version: checkedInteger('version', version, 0),
    commands: commandNames(storage.state),
    restoreFrom: restoreFrom === undefined ? null : checkedPath('restoreFrom', restoreFrom),
    name: label,
    zone: checkedLabel('zone', zone),
    disk,
    listen: network.listen,
    address: { host: listen?.host ?? hostOf(url), port: listen?.port ?? Number(url.split(':').at(-1)) },
    // The simulator's connections are not those of the system, which TLS needs.
    encrypts: tls === undefined && network.connect === undefined,
    dial: { tls: checkedTls(tls === false ? undefined : tls, url), connect: network.connect },
    heartbeatIntervalMs: checkedInteger('heartbeatIntervalMs', heartbeatIntervalMs, 1),
    electionTimeoutMs: checkedInteger('electionTimeoutMs', electionTimeoutMs, 5 * heartbeatIntervalMs),
    clusterVersionDelayMs: checkedInteger('clusterVersionDelayMs', clusterVersionDelayMs, 0),
    maxClusterVersion: checkedInteger(
      'maxClusterVersion',
      maxClusterVersion,
      FIRST_CLUSTER_VERSION,
      NEWEST_CLUSTER_VERSION,
    ),
    logger: checkedLogger(logger ?? defaultLogger(label)),
    advertiseClientUrls: [],
    strictReconfigCheck: true,
  };
}

export function resolveStorage<State extends ReplicaState>(
  options: Pick<ReplicaOptions<State>, 'directory' | 'state'>,
): Pick<ReplicaConfig<State>, 'dataDir' | 'state'> {
  const dataDir = checkedPath('directory', options?.directory);
  if (typeof options.state !== 'function')
    throw invalidArgument('state', 'must be a function that returns a new state');
  return { dataDir, state: options.state };
}

/** Returns it as an absolute path. */
export function checkedPath(name: string, path: string): string {
  if (typeof path === 'string' && path !== '') return resolve(path);
  throw invalidArgument(name, 'must be a path');
}

/** Returns the form in which URLs are stored and compared. */
export function checkedUrl(name: string, text: string): string {
  const url = URL.canParse(text) ? new URL(text) : null;
  if (url === null || !/^https?:$/.test(url.protocol) || url.href !== `${url.origin}/`)
    throw invalidArgument(name, `${JSON.stringify(text)} is not of the form http://HOST:PORT`);
  if (url.port === '0' || isWildcard(url.href))
    throw invalidArgument(name, `no other machine can dial ${url.origin}; the address to bind is the option listen`);
  return canonicalUrl(url);
}

export function checkedInteger(name: string, value: number, min: number, max = MAX_INTEGER): number {
  if (Number.isInteger(value) && value >= min && value <= max) return value;
  throw invalidArgument(name, `must be an integer from ${min} to ${max}, not ${String(value)}`);
}

export function checkedPolicy(policy: ReplicaPolicy, basis: PolicyBasis): ReplicaPolicy {
  if (typeof policy !== 'object' || policy === null) throw invalidArgument('policy', 'must be an object');
  const { spareLearners, ...settings } = policy;
  if (typeof (spareLearners ?? false) !== 'boolean')
    throw invalidArgument('policy', `spareLearners must be true or false, not ${inspect(spareLearners)}`);
  const fault = faultOfPolicy(settings, basis);
  if (fault !== null) throw invalidArgument('policy', fault);
  return definedSettings(policy);
}

function checkedSecrets(secret: StartOptions['secret']): ReplicaConfig['secrets'] {
  const [first, ...others] = [secret].flat().map(checkedSecret);
  if (first !== undefined && others.length < MAX_LISTED_SECRETS) return [first, ...others];
  throw invalidArgument('secret', `a list must have 1 to ${MAX_LISTED_SECRETS} secrets`);
}

function checkedSecret(secret: Secret): Uint8Array {
  const bytes = typeof secret === 'string' ? Buffer.from(secret.trim()) : secret;
  if (bytes instanceof Uint8Array && bytes.length >= MIN_SECRET_BYTES) return Buffer.from(bytes);
  throw invalidArgument('secret', `needs at least ${MIN_SECRET_BYTES} bytes; make one with "openssl rand -base64 32"`);
}

function checkedLabel(name: string, text: string): string {
  if (typeof text === 'string' && text.length <= MAX_LABEL_CHARACTERS && !/\p{Cc}/u.test(text)) return text;
  throw invalidArgument(name, `must be one line of at most ${MAX_LABEL_CHARACTERS} characters`);
}

function checkedTls(tls: ReplicaTls | undefined, url: string): DialTls | undefined {
  if (url.startsWith('https:') !== (tls !== undefined))
    throw invalidArgument('tls', 'certificates must be given with an https url, and only then');
  if (tls === undefined) return undefined;
  const text = (pem: string | Uint8Array): string => Buffer.from(pem).toString();
  try {
    const pems = { cert: text(tls.cert), key: text(tls.key), ...(tls.ca !== undefined && { ca: text(tls.ca) }) };
    createSecureContext(pems);
    return pems;
  } catch (error) {
    throw invalidArgument('tls', `needs a certificate and its key in PEM: ${(error as Error).message}`);
  }
}

function defaultLogger(name: string): ReplicaLogger {
  const ignore = (): void => undefined;
  const write = (fields: object, text: string): void => {
    const details =
      Object.keys(fields).length === 0 ? '' : ` ${inspect(fields, { breakLength: Number.POSITIVE_INFINITY })}`;
    process.stderr.write(`replica ${name}: ${text}${details}\n`);
  };
  return { debug: ignore, info: ignore, warn: write, error: write };
}

function checkedLogger(logger: ReplicaLogger): Logger {
  const at = (level: keyof Logger) => {
    if (typeof logger[level] !== 'function') throw invalidArgument('logger', `has no method ${level}`);
    return (first: object | string, text = ''): void => {
      try {
        if (typeof first === 'string') logger[level]({}, first);
        else logger[level](first, text);
      } catch {
        // A line may be logged in the middle of a step of Raft, which must not be cut short.
      }
    };
  };
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
}
