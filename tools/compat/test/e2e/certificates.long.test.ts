// The same certificates, flags and files get the same verdicts from etcd 3.7 and from this server.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Authority, type KeyPair, lacks } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { certificateTable, type Verdict } from '../../src/certificate-table.js';
import { type SideBySide, startSideBySide } from '../../src/side-by-side.js';

/** The first run builds etcd. */
const START_MS = 1_800_000;

const directory = mkdtempSync(join(tmpdir(), 'certificates-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** The client has no authorities, so that it sends exactly what is in its file. */
function present(url: string, pair: KeyPair | null): Promise<{ verdict: Verdict; error?: string }> {
  const files = pair === null ? {} : { cert: readFileSync(pair.certFile), key: readFileSync(pair.keyFile) };
  return new Promise((resolve) => {
    get(`${url}/version`, { ...files, agent: false, rejectUnauthorized: false }, (response) => {
      response.resume();
      resolve({ verdict: 'served' });
    }).on('error', ({ message }) => resolve({ verdict: 'refused', error: message }));
  });
}

describe.skipIf(lacks('go', 'openssl')).each(certificateTable(directory))('a server that $server', (group) => {
  let servers: SideBySide | undefined;

  beforeAll(async () => {
    const { certFile, keyFile } = new Authority(directory, 'of-servers').sign('server');
    const prefix = group.port === 'peer' ? 'peer-' : '';
    const own = [`--${prefix}cert-file=${certFile}`, `--${prefix}key-file=${keyFile}`];
    servers = await startSideBySide([...own, ...group.flags()], group.port);
  }, START_MS);
  afterAll(() => servers?.stop());

  for (const [what, make, ofEtcd, ofOurs = ofEtcd] of group.rows) {
    it(`a certificate ${what}: ${ofEtcd}${ofOurs === ofEtcd ? '' : ` by etcd, ${ofOurs} here`}`, async () => {
      const pair = make();
      const { etcd, ours } = await (servers as SideBySide).ask((urls) => present(urls[group.port], pair));
      expect({ etcd: etcd.verdict, ours: ours.verdict }).toEqual({ etcd: ofEtcd, ours: ofOurs });
      if (ofOurs === 'refused') expect(ours.error).toMatch(/alert|socket hang up|ECONNRESET|EPIPE/);
    });
  }
});
