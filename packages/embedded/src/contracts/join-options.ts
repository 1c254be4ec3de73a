/** The options of `join`, and the part of them that the member's process gets. */
import { existsSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { resolve } from 'node:path';
import { checkOptions, checkType, checkWhole, wrong } from './arguments.js';
import { ClusterError } from './cluster-error.js';
import { type ClusterLogger, resolveLogger } from './logger.js';

export interface JoinOptions {
  /**
   * How the copies find each other: `'dns:NAME'`, a name with the address of each copy; a list of `host:port`, also as
   * one text with commas; or `'alone'`, a cluster of one without a port. Undefined throws: a forgotten variable must not
   * make a cluster of each copy.
   */
  readonly peers: string | readonly string[] | undefined;
  /** The same on all copies, at least 16 characters. Who has it can read and change everything. Not for `'alone'`. */
  readonly secret?: string | undefined;
  /** While `secret` is being changed: the one before it, which stays valid too. An empty text counts as none. */
  readonly previousSecret?: string | undefined;
  /**
   * The directory for this copy's data. `'temporary'` chooses a temporary folder, so a reboot of all machines loses the
   * data. Required, except with `'alone'`, whose default is `'temporary'`.
   */
  readonly dir?: string | undefined;
  /** The port between the copies. Default: the one that `peers` names, if that is only one; else 7380. */
  readonly port?: number | undefined;
  /** The name or address at which the others reach this copy. Default: its own among `peers`. */
  readonly host?: string | undefined;
  /**
   * The least number of copies that the app runs, up to 9. The first cluster needs all of them, and a new generation a
   * majority. Required with a `dns:` name, which may list only some of the copies.
   */
  readonly expectedCopies?: number | undefined;
  /**
   * Whether the copies start a new generation by themselves if most voters are gone, and whether one of two clusters
   * yields. Both may lose data. If false, they wait for `recover`. It needs `dir: 'temporary'`. Default false.
   */
  readonly autoRecover?: boolean | undefined;
  /**
   * An unreachable copy is taken to have stopped when `peers` has not listed it for this long. Choose more than the time
   * for which a copy may run without being listed. From 1,000; default 30,000.
   */
  readonly goneAfterMs?: number | undefined;
  /** Opens a port for `ctl` and the console, such as `http://127.0.0.1:2379`. The secret does not protect it. */
  readonly clientUrl?: string | undefined;
  /** How long a call waits for a majority before it fails. Default 10,000. */
  readonly timeoutMs?: number | undefined;
  /** Default: warnings and errors go to standard error. */
  readonly logger?: ClusterLogger | undefined;
}

/** `host` is as in a URL: an IPv6 address has brackets. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** Plain data. `peers` is empty for `'alone'`, and `dir` is undefined for temporary data. */
export interface MemberOptions
  extends Pick<JoinOptions, 'dir' | 'host' | 'expectedCopies' | 'clientUrl' | 'autoRecover' | 'goneAfterMs'> {
  readonly peers: readonly Address[];
  readonly secret: string;
  readonly previousSecret?: string | undefined;
  readonly port: number;
}

export interface ResolvedOptions {
  readonly member: MemberOptions;
  readonly timeoutMs: number;
  readonly logger: ClusterLogger;
}

interface Peer {
  readonly host: string;
  readonly port: number | undefined;
  readonly isDns: boolean;
}

export const DEFAULT_GONE_AFTER_MS = 30_000;
const DEFAULT_PORT = 7380;
const MAX_PORT = 65_535;
/** Whoever sees one handshake can try secrets against it at leisure. */
const MIN_SECRET_CHARACTERS = 16;
const HOST_AND_PORT = /^([\w.-]+|\[[\da-f:.]+\])(?::(\d+))?$/i;
const DNS_PREFIX = /^dns:(?!\d+$)/;
const TEMPORARY = 'temporary';
const NAMES = [
  'peers',
  'secret',
  'previousSecret',
  'dir',
  'port',
  'host',
  'expectedCopies',
  'autoRecover',
  'goneAfterMs',
  'clientUrl',
  'timeoutMs',
  'logger',
] as const;

export function resolveOptions(options: JoinOptions = { peers: undefined }): ResolvedOptions {
  const {
    dir,
    expectedCopies,
    autoRecover,
    goneAfterMs,
    clientUrl,
    previousSecret = '',
    timeoutMs = 10_000,
  } = checkOptions('join', options, NAMES);
  checkType('dir', dir, 'string');
  checkWhole('port', options.port, 1, MAX_PORT);
  checkWhole('expectedCopies', expectedCopies, 1, 9);
  checkWhole('timeoutMs', timeoutMs, 100, 3_600_000);
  checkWhole('goneAfterMs', goneAfterMs, 1000, 86_400_000);
  checkType('autoRecover', autoRecover, 'boolean');
  if (dir === TEMPORARY && existsSync(resolve(dir, 'member'))) {
    const expected = `'./${TEMPORARY}' to use the data in ${resolve(dir)}; for temporary data, move that folder`;
    throw wrong('dir', dir, expected);
  }
  const isTemporary = dir === undefined || dir === TEMPORARY;
  if (autoRecover && !isTemporary) {
    throw wrong('autoRecover', true, `false unless dir is '${TEMPORARY}': call recover() instead`);
  }
  const named = parsePeers(options.peers);
  const ports = [...new Set(named.flatMap(({ port }) => port ?? []))];
  const port = options.port ?? (ports.length === 1 ? (ports[0] as number) : DEFAULT_PORT);
  if (options.port === undefined && ports.length > 1) {
    throw wrong('port', undefined, 'given, since peers names several ports: which one is this copy?');
  }
  checkClientUrl(clientUrl, port);
  const member: MemberOptions = {
    peers: named.map((peer) => ({ host: peer.host, port: peer.port ?? port })),
    secret: named.length === 0 ? '' : checkedSecret('secret', options.secret),
    previousSecret:
      named.length === 0 || previousSecret === '' ? undefined : checkedSecret('previousSecret', previousSecret),
    host: parseHost(options.host),
    dir: isTemporary ? undefined : resolve(dir),
    ...{ port, expectedCopies, clientUrl, autoRecover, goneAfterMs },
  };
  checkChoices(options, named);
  return { member, timeoutMs, logger: resolveLogger(options.logger) };
}

/** No default is safe for these options. One error names all that are missing. */
function checkChoices({ dir, expectedCopies, autoRecover = true }: JoinOptions, peers: readonly Peer[]): void {
  const missing: string[] = [];
  if (dir === undefined && peers.length > 0) {
    const temporary = `dir: '${TEMPORARY}'${autoRecover ? ', autoRecover: true' : ''}`;
    missing.push(
      `dir is missing. To continue a cluster that has run without dir, add { ${temporary} }; such data is lost if all machines reboot. For a new cluster, set dir to a directory of this copy's own`,
    );
  }
  if (expectedCopies === undefined && peers.some(({ isDns }) => isDns)) {
    missing.push(
      'expectedCopies is missing, which a dns: name needs. Set it to the least number of copies that the app runs, such as { expectedCopies: 3 }. With { expectedCopies: 1 }, an empty copy that sees only itself starts a cluster, even beside another',
    );
  }
  if (missing.length > 0) throw new ClusterError('invalid-argument', missing.join('. Also, '));
}

/** Whether the member's temporary folder has data that other copies may depend on. */
export function hasTemporaryShare({ peers, dir }: MemberOptions): boolean {
  return peers.length > 0 && dir === undefined;
}

function parsePeers(peers: JoinOptions['peers']): Peer[] {
  if (peers === 'alone') return [];
  const list = typeof peers === 'string' ? peers.split(',') : peers;
  if (peers === '' || !Array.isArray(list) || list.length === 0) {
    throw wrong('peers', peers, "'dns:NAME', a list of host:port, or 'alone'");
  }
  return list.map((peer: unknown) => {
    const entry = typeof peer === 'string' ? peer.trim() : '';
    const text = entry.replace(DNS_PREFIX, '');
    const [, host, port] = HOST_AND_PORT.exec(text) ?? [];
    if (host === undefined || port === '0' || !URL.canParse(`http://${text}`)) {
      throw wrong('an entry of peers', peer, "'dns:NAME', host or host:port");
    }
    return { host: host.toLowerCase(), port: port === undefined ? undefined : Number(port), isDns: text !== entry };
  });
}

function parseHost(given: string | undefined): string | undefined {
  checkType('host', given, 'string');
  if (given === undefined) return undefined;
  const host = isIPv6(given) ? `[${given}]` : given;
  if (HOST_AND_PORT.exec(host)?.[1] === host && !isWildcard(host)) return host.toLowerCase();
  throw wrong('host', given, 'a name or an address at which the other copies reach this one, without a port');
}

export function isWildcard(host: string): boolean {
  return host === '0.0.0.0' || host === '[::]';
}

/** The message never shows the secret. */
function checkedSecret(name: string, secret: unknown): string {
  const trimmed = typeof secret === 'string' ? secret.trim() : '';
  if (trimmed.length >= MIN_SECRET_CHARACTERS) return trimmed;
  const fault = typeof secret === 'string' ? `has ${trimmed.length} characters` : secret ? 'is no text' : 'is missing';
  const advice = `all copies need the same one, of ${MIN_SECRET_CHARACTERS} characters or more: openssl rand -base64 32`;
  throw new ClusterError('invalid-argument', `${name} ${fault}; ${advice}`);
}

function checkClientUrl(url: string | undefined, port: number): void {
  if (url === undefined) return;
  const [, , own] = (typeof url === 'string' && url.startsWith('http://') && HOST_AND_PORT.exec(url.slice(7))) || [];
  if (own === undefined || !URL.canParse(url)) throw wrong('clientUrl', url, 'http://HOST:PORT');
  if (Number(own) === port) throw wrong('clientUrl', url, 'on another port than the one between the copies');
}
