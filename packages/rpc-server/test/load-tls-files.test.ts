import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Authority, type KeyPair, lacks } from '@understudy/testbed';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { loadTlsFiles } from '../src/tls/load-tls-files.js';

describe.skipIf(lacks('openssl'))('the files of TLS', () => {
  let directory: string;
  let authority: Authority;
  let one: KeyPair;
  let two: KeyPair;
  const load = (files: Partial<KeyPair & { trustedCaFile: string }>) =>
    loadTlsFiles({ ...one, trustedCaFile: authority.caFile, clientCertAuth: false, ciphers: '', ...files }, 'peer-');

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'tls-files-'));
    authority = new Authority(directory);
    one = authority.sign('one');
    two = authority.sign('two');
  });
  afterEach(() => void vi.useRealTimers());
  afterAll(() => rmSync(directory, { recursive: true }));

  it('are refused with the flag, the file and the cause', () => {
    const wrong = (files: Parameters<typeof load>[0], text: string) => expect(() => load(files)).toThrow(text);
    wrong({ keyFile: two.keyFile }, `--peer-key-file: ${two.keyFile}: the private key does not belong`);
    wrong({ certFile: one.keyFile }, `--peer-cert-file: ${one.keyFile}: a private key and no certificate`);
    wrong({ trustedCaFile: two.keyFile }, `--peer-trusted-ca-file: ${two.keyFile}: a private key and no certificate`);
  });

  it('are refused by name if the key is too short for this Node', () => {
    const [certFile, keyFile] = [join(directory, 'weak.crt'), join(directory, 'weak.key')];
    const request = ['req', '-x509', '-newkey', 'rsa:512', '-nodes', '-subj', '/CN=weak'];
    execFileSync('openssl', [...request, '-out', certFile, '-keyout', keyFile], { stdio: 'ignore' });
    expect(() => load({ certFile, keyFile })).toThrow(`--peer-cert-file: ${certFile}: Node ${process.version} refuses`);
  });

  it('may trust single certificates, with a warning', () => {
    const { warnings } = load({ trustedCaFile: two.certFile });
    expect(warnings).toEqual([expect.stringContaining(`${two.certFile}: no CA certificate`)]);
  });

  it('may be one file for all', () => {
    const file = join(directory, 'all.pem');
    for (const part of [one.keyFile, one.certFile, authority.caFile]) appendFileSync(file, readFileSync(part));
    const { cert, key } = load({});
    expect(load({ certFile: file, keyFile: file })).toMatchObject({
      key,
      cert: cert + readFileSync(authority.caFile, 'utf8'),
    });
  });

  it('are used with a warning if a certificate has expired, since clocks may be wrong', () => {
    expect(load({}).warnings).toEqual([]);
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 3 * 86_400_000 });
    expect(load({}).warnings).toEqual([
      expect.stringMatching(/^--peer-cert-file: .*one.crt: the certificate of CN=one has expired, on /),
      expect.stringMatching(/^--peer-trusted-ca-file: .*: the certificate of CN=authority has expired, on /),
    ]);
    vi.setSystemTime(0);
    expect(load({}).warnings).toHaveLength(2);
  });
});
