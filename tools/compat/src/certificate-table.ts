/** Certificates that people bring, each with the flags of the server that judges it, and with etcd's verdict. */
import { Authority, type KeyPair, withChain } from '@understudy/testbed';

export type Verdict = 'served' | 'refused';

/** `ours` is given if this server differs on purpose; docs/reference/compatibility.md has the reason. */
export type CertificateRow = readonly [what: string, pair: () => KeyPair | null, etcd: Verdict, ours?: Verdict];

export interface CertificateGroup {
  readonly server: string;
  readonly port: 'client' | 'peer';
  /** Besides those of the server's own certificate. */
  readonly flags: () => readonly string[];
  readonly rows: readonly CertificateRow[];
}

const MANY_SERIALS = Array.from({ length: 50_000 }, (_, at) => String(100_000 + at));

/** Files are made in `directory` when a function of the table is called. */
export function certificateTable(directory: string): readonly CertificateGroup[] {
  const root = once(() => new Authority(directory, 'root', { serial: '01' }));
  const below = (name: string, options: object = {}, parent = root): (() => Authority) =>
    once(() => new Authority(directory, name, { parent: parent(), ...options }));
  const team = below('team', { serial: '02' });
  const other = below('other', { serial: '03' });
  const unit = below('unit', {}, team);
  const expired = below('expired', { days: -1 });
  const forServers = below('for-servers', { extensions: ['extendedKeyUsage=serverAuth'] });
  const pinned = once(() => other().sign('pinned'));
  const leaf = (by: () => Authority, options: object = {}): KeyPair => by().sign('leaf', 'leaf', options);
  const having = (...extensions: string[]): KeyPair => leaf(root, { extensions });
  const named = (names: string, subject = '/CN=leaf'): KeyPair =>
    leaf(root, { subject, extensions: [`subjectAltName=${names}`] });
  const bundle = (first: string, ...rest: Authority[]): string =>
    withChain({ certFile: first, keyFile: '' }, ...rest).certFile;
  return [
    {
      server: 'trusts a root',
      port: 'client',
      flags: () => [`--trusted-ca-file=${root().caFile}`],
      rows: [
        ['signed by it', () => leaf(root), 'served'],
        ['that is missing', () => null, 'refused'],
        ['with its intermediate', () => withChain(leaf(team), team()), 'served'],
        ['with two intermediates in the wrong order', () => withChain(leaf(unit), team(), unit()), 'served'],
        ['without its intermediate', () => leaf(team), 'refused'],
        ['of another root', () => new Authority(directory, 'stranger').sign('leaf'), 'refused'],
        ['expired', () => leaf(root, { days: -1 }), 'refused'],
        ['with an expired intermediate', () => withChain(leaf(expired), expired()), 'refused'],
        ['for servers only', () => having('extendedKeyUsage=serverAuth'), 'refused'],
        ['with an intermediate for servers only', () => withChain(leaf(forServers), forServers()), 'refused'],
        ['with an unknown critical extension', () => having('1.2.3.4=critical,DER:0500'), 'refused'],
        ['for any purpose', () => having('extendedKeyUsage=anyExtendedKeyUsage'), 'served', 'refused'],
        ['whose key may not sign', () => having('keyUsage=keyEncipherment'), 'served', 'refused'],
      ],
    },
    {
      server: 'trusts intermediates and one certificate, without their root',
      port: 'client',
      flags: () => [`--trusted-ca-file=${bundle(pinned().certFile, team(), expired(), forServers())}`],
      rows: [
        ['signed by one', () => leaf(team), 'served'],
        ['with its whole chain', () => withChain(leaf(team), team(), root()), 'served'],
        ['with a lower intermediate', () => withChain(leaf(unit), unit()), 'served'],
        ['that is trusted itself', pinned, 'served'],
        ['signed by the root', () => withChain(leaf(root), root()), 'refused'],
        ['signed by another intermediate', () => withChain(leaf(other), other(), root()), 'refused'],
        ['signed by one that has expired', () => leaf(expired), 'refused'],
        ['signed by one for servers only', () => leaf(forServers), 'refused'],
      ],
    },
    {
      server: 'has a list of 50,000 revoked certificates',
      port: 'client',
      flags: () => [
        `--trusted-ca-file=${bundle(root().caFile, team())}`,
        `--client-crl-file=${root().revoke(['01', '02', '03', 'A1', ...MANY_SERIALS], 'many', 'DER')}`,
      ],
      rows: [
        ['that is not in it', () => leaf(root), 'served'],
        ['that is its last', () => leaf(root, { serial: '149999' }), 'refused'],
        ['whose number begins with a high bit', () => leaf(root, { serial: 'A1' }), 'refused'],
        ['of another issuer, with a number in it', () => leaf(team, { serial: 'A1' }), 'refused'],
        ['with a revoked intermediate', () => withChain(leaf(other), other()), 'refused'],
        ['with a revoked intermediate that is trusted', () => withChain(leaf(team), team()), 'refused'],
        ['without its revoked intermediate, which is trusted', () => leaf(team), 'served'],
        ['with the root, whose number is in it', () => withChain(leaf(root), root()), 'refused', 'served'],
      ],
    },
    {
      server: 'allows some hosts',
      port: 'client',
      flags: () => [`--trusted-ca-file=${root().caFile}`, '--client-cert-allowed-hostname=go.db.test,a.b,::1,10.0.0.1'],
      rows: [
        ['for one, in capitals', () => named('DNS:GO.db.test'), 'served'],
        ['for another', () => named('DNS:no.db.test'), 'refused'],
        ['with a wildcard', () => named('DNS:*.db.test'), 'served'],
        ['with a wildcard before one label', () => named('DNS:*.b'), 'served'],
        ['with a wildcard for two labels', () => named('DNS:*.test'), 'refused'],
        ['with a wildcard within a label', () => named('DNS:g*.db.test'), 'refused'],
        ['with a wildcard in the middle', () => named('DNS:go.*.test'), 'refused'],
        ['with the host as its common name only', () => named('IP:10.0.0.2', '/CN=go.db.test'), 'refused'],
        ['with the host in a URI', () => named('URI:https://go.db.test'), 'refused'],
        ['for an address', () => named('IP:10.0.0.1'), 'served'],
        ['for an address of IPv6', () => named('IP:::1'), 'served'],
        ['with the address as a name', () => named('DNS:10.0.0.1'), 'refused'],
      ],
    },
    {
      server: 'allows some common names of members',
      port: 'peer',
      flags: () => [`--peer-trusted-ca-file=${root().caFile}`, '--peer-cert-allowed-cn=one,Zürich'],
      rows: [
        ['with one', () => leaf(root, { subject: '/CN=one' }), 'served'],
        ['with one that is not ASCII', () => leaf(root, { subject: '/CN=Zürich' }), 'served'],
        ['with one in capitals', () => leaf(root, { subject: '/CN=ONE' }), 'refused'],
        ['with one as the first of two', () => leaf(root, { subject: '/CN=one/CN=two' }), 'refused'],
        ['with one as the last of two', () => leaf(root, { subject: '/CN=two/CN=one' }), 'served'],
        ['with none', () => leaf(root, { subject: '/O=one' }), 'refused'],
        ['for another address than the one it dials from', () => named('IP:10.0.0.1', '/CN=one'), 'refused', 'served'],
      ],
    },
  ];
}

function once<T>(make: () => T): () => T {
  let made: T | undefined;
  return () => (made ??= make());
}
