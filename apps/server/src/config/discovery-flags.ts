/** The flags of etcd's v3 discovery: a running cluster through which the first members of a new one find each other. */
import { ConfigError } from '@understudy/data-dir';
import { readCertificates, readKeyPair, type TextFileError } from '@understudy/text-files';
import type { ParsedFlags } from './command-line.js';
import { durationOf, listOf } from './flag-values.js';

export interface DiscoveryConfig {
  readonly token: string;
  /** http(s)://host:port */
  readonly endpoints: readonly string[];
  readonly requestTimeoutMs: number;
  readonly tls: {
    readonly ca?: string;
    readonly allowPartialTrustChain?: boolean;
    readonly cert?: string;
    readonly key?: string;
    readonly rejectUnauthorized?: boolean;
  };
  /** Null without `--discovery-user`. */
  readonly user: { readonly name: string; readonly password: string } | null;
}

/** Null without `--discovery-token`. Throws ConfigError. */
export function discoveryFlags(flags: ParsedFlags): DiscoveryConfig | null {
  const token = flags.text('discovery-token') ?? '';
  const given = listOf(flags.text('discovery-endpoints'));
  if (token === '' && given.length === 0) return null;
  if (token === '' || given.length === 0) {
    throw new ConfigError('--discovery-token and --discovery-endpoints go together');
  }
  for (const flag of ['join', 'initial-cluster', 'discovery-srv', 'bootstrap-expect']) {
    if (flags.text(flag) !== undefined) throw new ConfigError(`--discovery-token: goes without --${flag}`);
  }
  const tls = discoveryTls(flags);
  const user = discoveryUser(flags);
  // As in etcd, any flag of TLS switches it on.
  const wantsTls = Object.keys(tls).length > 0 || flags.boolean('discovery-insecure-transport') === false;
  const endpoints = given.map((text) => endpoint(text, wantsTls ? 'https' : 'http'));
  const plain = wantsTls ? endpoints.find((url) => url.startsWith('http:')) : undefined;
  if (plain !== undefined && user !== null) {
    throw new ConfigError(
      `--discovery-endpoints: ${plain} is unsafe: other flags ask for TLS, and the password would go out in plain text; write https://`,
    );
  }
  if (plain !== undefined) flags.warn?.(`the flags of TLS for the discovery service, since ${plain} has no TLS`);
  return { token, endpoints, requestTimeoutMs: durationOf(flags, 'discovery-request-timeout', 5000, 100), tls, user };
}

/** Clients of etcd also take `host:port`. */
function endpoint(text: string, scheme: string): string {
  const url = /^https?:\/\//.test(text) ? text : `${scheme}://${text}`;
  if (!URL.canParse(url) || new URL(url).pathname !== '/') {
    throw new ConfigError(`--discovery-endpoints: "${text}" is neither HOST:PORT nor http://HOST:PORT`);
  }
  return new URL(url).origin;
}

function discoveryTls(flags: ParsedFlags): DiscoveryConfig['tls'] {
  const [caFile, certFile, keyFile] = ['discovery-cacert', 'discovery-cert', 'discovery-key'].map(
    (flag) => flags.text(flag) ?? '',
  ) as [string, string, string];
  if ((certFile === '') !== (keyFile === '')) throw new ConfigError('--discovery-cert and --discovery-key go together');
  try {
    const pair = certFile === '' ? null : readKeyPair(certFile, keyFile);
    return {
      ...(caFile === '' ? {} : { ca: readCertificates(caFile).map(String).join(''), allowPartialTrustChain: true }),
      ...(pair === null ? {} : { cert: pair.cert, key: pair.key }),
      ...(flags.boolean('discovery-insecure-skip-tls-verify') === true ? { rejectUnauthorized: false } : {}),
    };
  } catch (error) {
    const { file, message } = error as TextFileError;
    const flag = file === caFile ? 'cacert' : file === certFile ? 'cert' : 'key';
    throw new ConfigError(`--discovery-${flag}: ${message}`, { cause: error });
  }
}

function discoveryUser(flags: ParsedFlags): DiscoveryConfig['user'] {
  const text = flags.text('discovery-user');
  const separate = flags.text('discovery-password');
  if (text === undefined) return null;
  // As in etcd, a password that is given alone leaves the name as it is.
  const at = separate === undefined ? text.indexOf(':') : -1;
  if (at < 0 && separate === undefined) {
    throw new ConfigError('--discovery-user: needs a password: write NAME:PASSWORD, or give --discovery-password');
  }
  return at < 0 ? { name: text, password: separate ?? '' } : { name: text.slice(0, at), password: text.slice(at + 1) };
}
