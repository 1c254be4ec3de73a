/** The ways to secure a cluster that the manual describes, and the callers whom it says that each refuses. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ConnectionOptions } from 'node:tls';
import { Authority } from '@understudy/testbed';
import { createSigner } from 'fast-jwt';
import { ctl } from '../../../ctl/test/ctl-output.js';
import type { Caller } from './callers.js';

/** Values by flag name. `@` stands for the folder of `writeCredentials`. */
export type Settings = Readonly<Record<string, string | undefined>>;

export type Outsider = keyof ReturnType<typeof outsiders>;

export interface Setup {
  readonly settings: Settings;
  readonly refusedClients: readonly Outsider[];
  readonly refusedPeers: readonly Outsider[];
  /** A certificate without a token is a login. */
  readonly hasCertificateLogin?: true;
}

export const ROOT_PASSWORD = 'root-password';
const OTHER_TOKEN_KEY = 'a key that the voters do not have';
const OTHER_CIPHER = 'ECDHE-ECDSA-AES128-GCM-SHA256';

const TLS = {
  'cert-file': '@/machine.crt',
  'key-file': '@/machine.key',
  'peer-cert-file': '@/machine.crt',
  'peer-key-file': '@/machine.key',
  'peer-trusted-ca-file': '@/ca.crt',
};
const LOGIN = { 'initial-root-password-file': '@/root.password', 'require-auth': 'true' };
const UNCERTIFIED = ['no TLS', 'no certificate', 'another CA'] as const;

export const SETUPS: Readonly<Record<string, Setup>> = {
  passwords: {
    settings: { ...TLS, ...LOGIN },
    refusedClients: ['no TLS', 'no login', 'a forged token'],
    refusedPeers: UNCERTIFIED,
  },
  'client certificates': {
    settings: { ...TLS, 'trusted-ca-file': '@/ca.crt', 'client-cert-auth': 'true', 'peer-client-cert-auth': 'true' },
    refusedClients: UNCERTIFIED,
    refusedPeers: UNCERTIFIED,
  },
  'login by certificate, common names and revocations': {
    settings: {
      ...TLS,
      ...LOGIN,
      'trusted-ca-file': '@/ca.crt',
      'client-cert-auth': 'true',
      'client-cert-allowed-cn': 'root,machine',
      'peer-cert-allowed-cn': 'root,machine',
      'client-crl-file': '@/revoked.crl',
      'peer-crl-file': '@/revoked.crl',
      'tls-min-version': 'TLS1.3',
      'cluster-secret-file': '@/token.key',
    },
    hasCertificateLogin: true,
    refusedClients: [...UNCERTIFIED, 'another name', 'a revoked certificate', 'another cipher of TLS 1.2'],
    refusedPeers: [...UNCERTIFIED, 'another name', 'a revoked certificate', 'another cipher of TLS 1.2'],
  },
  'JWT, host names and ciphers': {
    settings: {
      ...TLS,
      ...LOGIN,
      'trusted-ca-file': '@/ca.crt',
      'client-cert-file': '@/root.crt',
      'client-key-file': '@/root.key',
      'peer-client-cert-file': '@/root.crt',
      'peer-client-key-file': '@/root.key',
      'client-cert-allowed-hostname': 'localhost',
      'peer-cert-allowed-hostname': 'localhost',
      'cipher-suites': 'ECDHE-ECDSA-AES256-GCM-SHA384',
      'auth-token': 'jwt,sign-method=HS256,priv-key=@/token.key',
    },
    refusedClients: [...UNCERTIFIED, 'another name', 'another cipher of TLS 1.2', 'no login', 'a forged token'],
    refusedPeers: [...UNCERTIFIED, 'another name', 'another cipher of TLS 1.2'],
  },
  'a cluster folder': {
    settings: { 'cluster-dir': '@/folder' },
    refusedClients: ['no TLS', 'no login', 'a forged token'],
    refusedPeers: [...UNCERTIFIED, 'another name'],
  },
  'a cluster folder for Kubernetes': {
    settings: { 'cluster-dir': '@/folder--kubernetes' },
    refusedClients: UNCERTIFIED,
    refusedPeers: [...UNCERTIFIED, 'another name'],
  },
  'self-signed certificates and a secret': {
    settings: { ...LOGIN, 'auto-tls': 'true', 'peer-auto-tls': 'true', 'cluster-secret-file': '@/token.key' },
    refusedClients: ['no TLS', 'no login'],
    refusedPeers: ['no TLS'],
  },
};

/** For each value of the setups that can be weakened, one that lets an outsider in. */
export const WEAKER: Settings = {
  '@/ca.crt': '@/both-cas.crt',
  '@/folder': '@/folder-edited',
  '@/folder--kubernetes': '@/folder--kubernetes-edited',
  '@/revoked.crl': '@/outdated.crl',
  'root,machine': 'root,machine,stranger',
  localhost: 'localhost,stranger',
  'ECDHE-ECDSA-AES256-GCM-SHA384': `ECDHE-ECDSA-AES256-GCM-SHA384,${OTHER_CIPHER}`,
  'jwt,sign-method=HS256,priv-key=@/token.key': 'jwt,sign-method=HS256,priv-key=@/other-token.key',
};

/** `host` is a further address of the machines. */
export async function writeCredentials(folder: string, host: string): Promise<void> {
  const write = (name: string, content: string): void => writeFileSync(join(folder, name), content);
  const [ca, other] = [new Authority(folder, 'ca'), new Authority(folder, 'other-ca')];
  ca.sign('machine', 'machine', { extensions: [`subjectAltName=DNS:localhost,IP:127.0.0.1,IP:${host}`] });
  ca.sign('root');
  ca.sign('root', 'stolen', { serial: '7001' });
  ca.sign('stranger', 'stranger', { extensions: ['subjectAltName=DNS:stranger'] });
  other.sign('root', 'foreign');
  ca.revoke(['7000', '7001'], 'revoked');
  ca.revoke(['7000'], 'outdated');
  write('both-cas.crt', [ca, other].map(({ caFile }) => readFileSync(caFile, 'utf8')).join(''));
  write('root.password', ROOT_PASSWORD);
  write('token.key', 'the key that the voters have');
  write('other-token.key', OTHER_TOKEN_KEY);
  for (const flags of [[], ['--kubernetes']]) {
    const made = join(folder, `folder${flags}`);
    await ctl('init', made, `--machines=${host}`, ...flags);
    // The callers have these credentials.
    for (const name of ['ca.crt', 'ca.key', 'root.password']) cpSync(join(folder, name), join(made, name));
    cpSync(made, `${made}-edited`, { recursive: true });
    const settings = readFileSync(join(made, 'understudy.yaml'), 'utf8');
    write(
      `folder${flags}-edited/understudy.yaml`,
      settings.replace(/^(trusted-ca|client-cert|require-auth|initial-root)/gm, '#$1'),
    );
  }
}

export function certificateOf(folder: string, name: string): Pick<ConnectionOptions, 'cert' | 'key'> {
  return { cert: readFileSync(join(folder, `${name}.crt`)), key: readFileSync(join(folder, `${name}.key`)) };
}

/** Each differs from the insider in one respect. */
export function outsiders(folder: string, { tls, token }: Caller) {
  const forged = createSigner({ key: OTHER_TOKEN_KEY })({ username: 'root', revision: 1000 });
  return {
    'no TLS': { tls: null, token },
    'no certificate': { tls: {}, token },
    'another CA': { tls: certificateOf(folder, 'foreign'), token },
    'another name': { tls: certificateOf(folder, 'stranger'), token },
    'a revoked certificate': { tls: certificateOf(folder, 'stolen'), token },
    'another cipher of TLS 1.2': { tls: { ...tls, maxVersion: 'TLSv1.2', ciphers: OTHER_CIPHER }, token },
    'no login': { tls, token: '' },
    'a forged token': { tls, token: forged },
  } satisfies Record<string, Caller>;
}
