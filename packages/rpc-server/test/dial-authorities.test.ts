/** Whom a process trusts when it dials the client port of another one. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Authority, type KeyPair, lacks, withChain } from '@understudy/testbed';
import { afterAll, describe, expect, it } from 'vitest';
import { loadTlsFiles } from '../src/tls/load-tls-files.js';

describe.skipIf(lacks('openssl'))('the authority of the peers', () => {
  const directory = mkdtempSync(join(tmpdir(), 'dial-authorities-'));
  afterAll(() => rmSync(directory, { recursive: true }));

  function trusted(own: KeyPair, { caFile }: Authority, trustedCaFile = ''): string | null {
    return loadTlsFiles({ ...own, trustedCaFile, dialCaFile: caFile, clientCertAuth: false, ciphers: '' }, '').dialCa;
  }

  it('is trusted if it has signed the own certificate, also through an intermediate', () => {
    const peers = new Authority(directory, 'peers');
    const between = new Authority(directory, 'between', { parent: peers });
    for (const own of [peers.sign('direct'), withChain(between.sign('indirect'), between)]) {
      expect(trusted(own, peers)).toBe(readFileSync(peers.caFile, 'utf8'));
    }
  });

  it("gives way to the system's if it has not, and to --trusted-ca-file in any case", () => {
    const [peers, other] = [new Authority(directory, 'peers'), new Authority(directory, 'other')];
    expect(trusted(other.sign('own'), peers)).toBeNull();
    expect(trusted(peers.sign('own'), peers, other.caFile)).toBe(readFileSync(other.caFile, 'utf8'));
  });
});
