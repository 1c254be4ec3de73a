/** A forwarded chain gets the verdict of a direct handshake, and its header works only on the connection that it was made for. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { Authority, type KeyPair, lacks, withChain } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { CertificateRelay, CHAIN_HEADER } from '../src/tls/certificate-relay.js';
import type { TlsFiles } from '../src/tls/load-tls-files.js';
import { TlsCertificates } from '../src/tls/tls-certificates.js';

const ignore = (): void => undefined;
const logger = { info: ignore, warn: ignore, error: ignore };

describe.skipIf(lacks('openssl'))('a forwarded certificate', () => {
  let folder: string;
  let root: Authority;
  let machine: KeyPair;

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'relay-'));
    root = new Authority(folder, 'root');
    machine = root.sign('machine');
  });
  afterAll(() => rmSync(folder, { recursive: true }));

  /** A machine with a port. */
  async function open(trusted: readonly Authority[], files: Partial<TlsFiles> = {}, keys = ['shared']) {
    const trustedCaFile = join(mkdtempSync(join(folder, 'ca-')), 'ca.crt');
    writeFileSync(trustedCaFile, trusted.map(({ caFile }) => readFileSync(caFile, 'utf8')).join(''));
    const all = { ...machine, trustedCaFile, clientCertAuth: true, ciphers: '', ...files };
    const certificates = new TlsCertificates(all, '', logger);
    const server = createServer({ ...certificates.serverOptions(), rejectUnauthorized: false }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    onTestFinished(() => {
      certificates.stop();
      server.close();
    });
    /** Both ends of a new connection. */
    const dial = async ({ certFile, keyFile }: KeyPair, session?: Buffer) => {
      const { port } = server.address() as AddressInfo;
      const own = { cert: readFileSync(certFile), key: readFileSync(keyFile), rejectUnauthorized: false };
      const near = connect({ host: '127.0.0.1', port, ...own, ...(session && { session }) }).on('error', ignore);
      const ticket = once(near.resume(), 'session').catch(() => []);
      const [[far]] = await Promise.all([once(server, 'secureConnection'), once(near, 'secureConnect')]);
      onTestFinished(() => void near.destroy());
      return { near, far: (far as TLSSocket).on('error', ignore), ticket };
    };
    return {
      dial,
      relay: new CertificateRelay({ certificates, keys: () => keys, keyAdvice: '', refusalAt: () => null }),
    };
  }

  type Machine = Awaited<ReturnType<typeof open>>;

  async function forward(client: TLSSocket, standby: Machine, voter: Machine): Promise<string | undefined> {
    const { near, far } = await voter.dial(machine);
    const login = voter.relay.loginIn({ [CHAIN_HEADER]: standby.relay.callerOf(client)?.headerFor(near) }, far);
    return login?.commonName ?? login?.loginRefusal;
  }

  /** The standby trusts the user's issuer itself, and so accepts more than the voter, which trusts the root. */
  async function verdictOn(chain: readonly Authority[], files: Partial<TlsFiles> = {}, serial = '7100') {
    const [issuer = root] = chain;
    const user = withChain(issuer.sign('alice', 'alice', { serial }), ...chain);
    const standby = await open([...chain.slice(0, 1), root, ...chain.slice(1)]);
    const { far } = await standby.dial(user);
    // The standby's own verdict must not matter.
    far.authorized = true;
    return forward(far, standby, await open([root], files));
  }

  const under = (parent: Authority, name: string, ...extensions: string[]) =>
    new Authority(folder, name, { parent, extensions, serial: '7200' });

  it('is a login, also with intermediates', async () => {
    expect(await verdictOn([])).toBe('alice');
    const upper = under(root, 'upper', 'basicConstraints=critical,CA:true,pathlen:1');
    expect(await verdictOn([under(upper, 'lower'), upper])).toBe('alice');
  });

  it("is refused by the voter's CAs, names and revocations", async () => {
    expect(await verdictOn([new Authority(folder, 'other')])).toContain('no trusted CA');
    expect(await verdictOn([], { allowedCommonNames: ['bob'] })).toContain('not allowed');
    expect(await verdictOn([], { allowedHosts: ['elsewhere'] })).toContain('not for an allowed host');
    expect(await verdictOn([], { crlFile: root.revoke(['7100']) })).toContain('it is revoked');
    expect(await verdictOn([under(root, 'lost')], { crlFile: root.revoke(['7200']) })).toContain('CN=lost is revoked');
    expect(await verdictOn([], { clientCertAuth: false })).toBeUndefined();
  });

  it('is refused if a CA of its chain could not have issued it', async () => {
    const short = under(root, 'short', 'basicConstraints=critical,CA:true,pathlen:0');
    expect(await verdictOn([under(short, 'deep'), short])).toContain('longer than');
    expect(await verdictOn([under(root, 'user', 'basicConstraints=CA:false')])).toMatch(/not a CA|no trusted CA/);
    expect(await verdictOn([under(root, 'web', 'extendedKeyUsage=serverAuth')])).toContain('key usages');
    expect(await verdictOn([under(root, 'bound', 'nameConstraints=permitted;DNS:a.example')])).toContain('constraints');
    expect(await verdictOn([new Authority(folder, 'old', { parent: root, days: -1 })])).toContain('expired');
  });

  it('keeps its intermediates in a resumed session', async () => {
    const middle = under(root, 'middle');
    const user = withChain(middle.sign('alice'), middle);
    const [standby, voter] = [await open([root]), await open([root])];
    const first = await standby.dial(user);
    expect(await forward(first.far, standby, voter)).toBe('alice');
    const { far } = await standby.dial(user, (await first.ticket)[0]);
    expect([far.isSessionReused(), await forward(far, standby, voter)]).toEqual([true, 'alice']);
  });

  it('needs a common key, its own connection and its own chain', async () => {
    const [standby, voter] = [await open([root], {}, ['new', 'shared']), await open([root])];
    const [alice, bob] = [await standby.dial(root.sign('alice')), await standby.dial(root.sign('bob'))];
    expect(await forward(alice.far, standby, voter)).toBe('alice');
    for (const keys of [[], ['other']]) {
      expect(await forward(alice.far, standby, await open([root], {}, keys))).toContain('not proven');
    }
    const [one, other] = [await voter.dial(machine), await voter.dial(machine)];
    const [header = '', bobs = ''] = [alice, bob].map(({ far }) => standby.relay.callerOf(far)?.headerFor(one.near));
    const swapped = `${header.split(':')[0]}:${bobs.split(':')[1]}`;
    for (const [value, socket] of [
      [header, other.far],
      [swapped, one.far],
      ['', one.far],
      [header, {}],
    ] as const) {
      expect(voter.relay.loginIn({ [CHAIN_HEADER]: value }, socket)).toEqual({ loginRefusal: expect.any(String) });
    }
  });
});
