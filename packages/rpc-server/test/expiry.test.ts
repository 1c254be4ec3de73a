import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, createServer } from 'node:tls';
import type { KeyPair } from '@understudy/text-files';
import pino from 'pino';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { certificateMaker } from '../src/tls/certificate-maker.js';
import { expiryOf, expiryState } from '../src/tls/expiry.js';
import { loadTlsFiles, type TlsFiles } from '../src/tls/load-tls-files.js';
import { TlsCertificates } from '../src/tls/tls-certificates.js';

const DAY_MS = 86_400_000;
const make = await certificateMaker();
const folder = mkdtempSync(join(tmpdir(), 'expiry-'));
afterAll(() => rmSync(folder, { recursive: true }));

const ca = (commonName: string, days: number, issuer?: KeyPair): KeyPair =>
  make({ commonName, usages: ['ca'], lifetimeMs: days * DAY_MS, ...(issuer && { issuer }) });
const leaf = (issuer: KeyPair): KeyPair => make({ usages: ['server'], lifetimeMs: 100 * DAY_MS, issuer });

function filesOf(chain: readonly [KeyPair, ...KeyPair[]], trusted: readonly KeyPair[]): TlsFiles {
  const write = (name: string, content: string): string => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
  return {
    certFile: write('own.crt', chain.map(({ cert }) => cert).join('')),
    keyFile: write('own.key', chain[0].key),
    trustedCaFile: write('ca.crt', trusted.map(({ cert }) => cert).join('')),
    clientCertAuth: false,
    ciphers: '',
  };
}

const [old, fresh] = [ca('old', 1), ca('fresh', 1000)];
const intermediate = ca('intermediate', 1, fresh);

it.each<[string, [KeyPair, ...KeyPair[]], KeyPair[], string[]]>([
  ['its CA, although a successor is trusted too', [leaf(old)], [old, fresh], ['trusted-ca-file']],
  ['no CA that has been replaced', [leaf(fresh)], [old, fresh], []],
  ['an intermediate that it sends', [leaf(intermediate), intermediate], [fresh], ['cert-file']],
  ['the only CA of its clients', [leaf(fresh)], [old], ['trusted-ca-file']],
])('a port reports the expiry of %s', (_title, chain, trusted, flags) => {
  const { expiries } = loadTlsFiles(filesOf(chain, trusted), '');
  const expired = expiries.filter((expiry) => expiryState(expiry, Date.now() + 2 * DAY_MS) === 'expired');
  expect(expired.map(({ flag }) => flag)).toEqual(flags);
});

it('a port reports the expiry of a further CA once a client has used it, until the file no longer has it', async () => {
  const own = leaf(fresh);
  const certificates = new TlsCertificates(filesOf([own], [old, fresh]), '', pino({ level: 'silent' }), 10);
  const server = createServer(certificates.serverOptions(), (socket) => socket.end('hello')).listen(0, '127.0.0.1');
  certificates.follow(server);
  onTestFinished(() => {
    certificates.stop();
    server.close();
  });
  await once(server, 'listening');
  const expired = () => certificates.inUse.expiries.filter(({ expiresAtMs }) => expiresAtMs < Date.now() + 2 * DAY_MS);
  async function connectAs(issuer: KeyPair): Promise<void> {
    const { cert, key } = make({ usages: ['client'], lifetimeMs: 100 * DAY_MS, issuer });
    const { port } = server.address() as AddressInfo;
    await once(connect({ host: '127.0.0.1', port, cert, key, rejectUnauthorized: false }), 'data');
  }
  await connectAs(fresh);
  expect(expired()).toEqual([]);
  await connectAs(old);
  expect(expired()).toMatchObject([{ flag: 'trusted-ca-file', isCa: true }]);
  filesOf([own], [fresh]);
  await expect.poll(expired).toEqual([]);
});

it.each([
  [365, 15, 'valid'],
  [365, 13, 'due'],
  [2, 0.4, 'valid'],
  [2, 0.2, 'due'],
  [2, 0, 'expired'],
])('a certificate for %d days with %d left is %s', (days, left, state) => {
  // A certificate is valid from a day before it is made.
  const expiry = expiryOf(ca('any', days - 1).certificate, 'cert-file', false);
  expect(expiryState(expiry, expiry.expiresAtMs - left * DAY_MS)).toBe(state);
});

it('a self-signed certificate is replaced in service, shortly before it expires', async () => {
  const files = { ...filesOf([ca('own', 0.03)], [fresh]), selfSigned: { hosts: ['localhost'], validityYears: 100 } };
  const certificates = new TlsCertificates(files, '', pino({ level: 'silent' }), 10);
  onTestFinished(() => certificates.stop());
  await expect.poll(() => certificates.expiresAtMs.get('cert-file')).toBeGreaterThan(Date.now() + 99 * 365 * DAY_MS);
  expect(certificates.serverOptions().cert).toBe(readFileSync(files.certFile, 'utf8'));
});
