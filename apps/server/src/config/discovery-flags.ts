/** The flags of etcd's v3 discovery: a running cluster through which the first members of a new one find each other. */
import { ConfigError } from '@understudy/data-dir';
import { readCertificates, readKeyPair, type TextFileError } from '@understudy/text-files';
import type { FilledOptions, Warn } from './defaults.js';
import { conflictError, requireTogether } from './flag-errors.js';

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
export function discoveryFlags(options: FilledOptions, warn: Warn): DiscoveryConfig | null {
  const { discoveryToken: token = '', discoveryEndpoints: given = [] } = options;
  requireTogether({ 'discovery-token': token, 'discovery-endpoints': given });
  if (token === '') return null;
  const others = {
    join: options.join,
    'initial-cluster': options.initialCluster,
    'discovery-srv': options.discoverySrv,
    'bootstrap-expect': options.bootstrapExpect,
  };
  for (const [flag, value] of Object.entries(others)) {
    if (value !== undefined) throw conflictError('discovery-token', flag);
  }
  const tls = discoveryTls(options);
  const user = discoveryUser(options);
  // As in etcd, any TLS flag enables TLS.
  const wantsTls = Object.keys(tls).length > 0 || !options.discoveryInsecureTransport;
  const endpoints = given.map((text) => endpoint(text, wantsTls ? 'https' : 'http'));
  const plain = wantsTls ? endpoints.find((url) => url.startsWith('http:')) : undefined;
  if (plain !== undefined && user !== null) {
    throw ConfigError.forFlag(
      'discovery-endpoints',
      `${plain} is unsafe: other flags ask for TLS, and the password would be sent in plain text; use https://`,
    );
  }
  if (plain !== undefined) warn(`the TLS flags for the discovery service, since ${plain} has no TLS`);
  return { token, endpoints, requestTimeoutMs: options.discoveryRequestTimeoutMs, tls, user };
}

/** Clients of etcd also take `host:port`. */
function endpoint(text: string, scheme: string): string {
  const url = /^https?:\/\//.test(text) ? text : `${scheme}://${text}`;
  if (!URL.canParse(url) || new URL(url).pathname !== '/') {
    throw ConfigError.forFlag('discovery-endpoints', `"${text}" is neither HOST:PORT nor http://HOST:PORT`);
  }
  return new URL(url).origin;
}

function discoveryTls(options: FilledOptions): DiscoveryConfig['tls'] {
  const { discoveryCacert: caFile = '', discoveryCert: certFile = '', discoveryKey: keyFile = '' } = options;
  requireTogether({ 'discovery-cert': certFile, 'discovery-key': keyFile });
  try {
    const pair = certFile === '' ? null : readKeyPair(certFile, keyFile);
    return {
      ...(caFile === '' ? {} : { ca: readCertificates(caFile).map(String).join(''), allowPartialTrustChain: true }),
      ...(pair === null ? {} : { cert: pair.cert, key: pair.key }),
      ...(options.discoveryInsecureSkipTlsVerify ? { rejectUnauthorized: false } : {}),
    };
  } catch (error) {
    const { file, message } = error as TextFileError;
    const flag = file === caFile ? 'cacert' : file === certFile ? 'cert' : 'key';
    throw ConfigError.forFlag(`discovery-${flag}`, message, { cause: error });
  }
}

function discoveryUser(options: FilledOptions): DiscoveryConfig['user'] {
  const { discoveryUser: text, discoveryPassword: separate } = options;
  if (text === undefined) return null;
  // As in etcd, a password that is given alone leaves the name as it is.
  const at = separate === undefined ? text.indexOf(':') : -1;
  if (at < 0 && separate === undefined) {
    throw ConfigError.forFlag('discovery-user', 'needs a password: write NAME:PASSWORD, or give --discovery-password');
  }
  return at < 0 ? { name: text, password: separate ?? '' } : { name: text.slice(0, at), password: text.slice(at + 1) };
}
