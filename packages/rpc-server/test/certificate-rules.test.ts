import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type ConnectionOptions, connect, createSecureContext, createServer, type TLSSocket } from 'node:tls';
import { Authority, type KeyPair, lacks, waitUntil, withChain } from '@understudy/testbed';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { TlsFiles } from '../src/tls/load-tls-files.js';
import { RefusalLog } from '../src/tls/refusal-log.js';
import { readRevocationLists } from '../src/tls/revocation-list.js';
import { ensureSelfSigned } from '../src/tls/self-signed.js';
import { TlsCertificates } from '../src/tls/tls-certificates.js';

/** The fields and the text of each warning. */
const warnings: string[] = [];
const LOGGER = { info: () => undefined, warn: (...parts: unknown[]) => warnings.push(JSON.stringify(parts)) } as never;
afterEach(() => void warnings.splice(0));

async function expectRefused(answer: Promise<string>, reason: RegExp): Promise<void> {
  expect(await answer).toMatch(/^closed|ECONNRESET|EPIPE/);
  await expect.poll(() => warnings.findLast((line) => line.includes('refused the certificate'))).toMatch(reason);
}

describe.skipIf(lacks('openssl'))('certificates of others', () => {
  let directory: string;
  let root: Authority;
  let team: Authority;
  let own: KeyPair;
  let alice: KeyPair;
  let ofTeam: KeyPair;
  const opened: { stop(): void }[] = [];

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'certificate-rules-'));
    root = new Authority(directory, 'root', { serial: '01' });
    team = new Authority(directory, 'team', { parent: root, serial: '02' });
    own = root.sign('server');
    alice = root.sign('alice', 'alice', { serial: 'A1' });
    ofTeam = team.sign('bob');
  });
  afterEach(() => {
    for (const one of opened.splice(0)) one.stop();
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  async function serve(rules: Partial<TlsFiles>, prefix: '' | 'peer-' = 'peer-') {
    const files = { ...own, trustedCaFile: root.caFile, clientCertAuth: true, ciphers: '', ...rules };
    const certificates = await TlsCertificates.open(files, prefix, LOGGER);
    const server = createServer(certificates.serverOptions(), (socket) => {
      socket.on('error', () => undefined);
      socket.once('data', () => {
        socket.end(`welcome, ${certificates.commonName(socket)}`);
      });
    });
    certificates.follow(server);
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    opened.push({ stop: () => server.close() }, certificates);
    return { port: (server.address() as AddressInfo).port, certificates };
  }

  /** What the server sends, or the error. Unless `more` has authorities, the client sends only what is in its file. */
  function ask(port: number, pair: KeyPair | null, more: ConnectionOptions = {}, see?: (socket: TLSSocket) => void) {
    const files = pair === null ? {} : { cert: readFileSync(pair.certFile), key: readFileSync(pair.keyFile) };
    return new Promise<string>((resolve) => {
      const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: 'ca' in more, ...files, ...more });
      see?.(socket);
      socket.write('hello');
      socket.on('data', (chunk) => resolve(String(chunk)));
      socket.on('error', ({ reason, message }: Error & { reason?: string }) => resolve(reason ?? message));
      socket.on('close', () => resolve('closed'));
    });
  }

  it('end a connection that renegotiates, since its certificate is judged only once', async () => {
    const { port } = await serve({});
    const files = { cert: readFileSync(alice.certFile), key: readFileSync(alice.keyFile) };
    const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false, maxVersion: 'TLSv1.2', ...files });
    const received: string[] = [];
    socket.on('data', (chunk) => received.push(String(chunk))).on('error', () => undefined);
    await once(socket, 'secureConnect');
    socket.renegotiate({}, () => socket.write('hello'));
    await new Promise((resolve) => socket.on('close', resolve));
    expect(received).toEqual([]);
  });

  const answer = async (rules: Partial<TlsFiles>, pair: KeyPair): Promise<string> =>
    ask((await serve(rules)).port, pair);
  const both = (): string => withChain({ certFile: root.caFile, keyFile: '' }, team).certFile;

  it('are accepted by their last common name, which is also the user', async () => {
    const twice = root.sign('twice', 'twice', { subject: '/CN=alice/CN=carol' });
    expect(await answer({ allowedCommonNames: ['bob', 'alice'] }, alice)).toBe('welcome, alice');
    expect(await answer({ allowedCommonNames: ['carol'] }, twice)).toBe('welcome, carol');
    await expectRefused(answer({ allowedCommonNames: ['alice'] }, twice), /is not allowed/);
  });

  it('are accepted by the hosts among their alternative names', async () => {
    const names = 'subjectAltName=DNS:One.test,DNS:*.all.test,DNS:*.short,DNS:g*.part.test,IP:::1';
    const pair = root.sign('common.test', 'hosts', { extensions: [names] });
    const allows = async (host: string, one = pair): Promise<boolean> =>
      (await answer({ allowedHosts: ['other.test', host] }, one)).startsWith('welcome');
    for (const host of ['one.TEST', 'one.test.', 'a.all.test', '*.all.test', 'a.short', '::1', '[0:0::1]']) {
      expect(await allows(host), host).toBe(true);
    }
    for (const host of ['common.test', 'all.test', 'a.b.all.test', 'go.part.test', '.test', '127.0.0.1']) {
      expect(await allows(host), host).toBe(false);
    }
    expect(
      await allows('bare.test', root.sign('bare.test', 'bare', { extensions: ['keyUsage=digitalSignature'] })),
    ).toBe(false);
  });

  it('are judged by the same rules when this process dials them, if they are members', async () => {
    const { port } = await serve({});
    const dial = async (rules: Partial<TlsFiles>, prefix: '' | 'peer-' = 'peer-'): Promise<string> =>
      ask(port, null, (await serve(rules, prefix)).certificates.dial);
    expect(await dial({ allowedCommonNames: ['server'] })).toBe('welcome, server');
    expect(await dial({ allowedCommonNames: ['alice'] })).toMatch(/its common name "server" is not allowed/);
    expect(await dial({ allowedCommonNames: ['alice'] }, '')).toBe('welcome, server');
  });

  it('are dialled with one context until the own certificate is renewed, and then with the new one', async () => {
    const { port } = await serve({});
    const pair = root.sign('before', 'renewed');
    const { port: ownPort, certificates } = await serve(pair);
    const first = certificates.dialContext;
    expect(await ask(port, null, { secureContext: first })).toBe('welcome, before');
    expect(certificates.dialContext).toBe(first);

    for (const file of ['certFile', 'keyFile'] as const) writeFileSync(pair[file], readFileSync(alice[file]));
    // A connection makes it look at its files.
    await ask(ownPort, alice);
    expect(await ask(port, null, { secureContext: certificates.dialContext })).toBe('welcome, alice');
  });

  it('are trusted by an intermediate without its root, in both directions and after a reload', async () => {
    const trustedCaFile = join(directory, 'trusted.crt');
    writeFileSync(trustedCaFile, readFileSync(team.caFile));
    const { port, certificates } = await serve({ ...ofTeam, trustedCaFile });
    expect(await ask(port, null, certificates.dial)).toBe('welcome, bob');
    writeFileSync(trustedCaFile, `renewed\n${readFileSync(team.caFile)}`);
    expect(await ask(port, null, certificates.dial)).toBe('welcome, bob');
    await expectRefused(ask(port, withChain(alice, root)), /no trusted CA/);
    const old = new Authority(directory, 'old', { parent: root, days: -1 });
    await expectRefused(answer({ trustedCaFile: old.caFile }, old.sign('dan')), /has expired/);
  });

  it('need a trusted root, with a warning, if Node lacks the private field for partial chains', async () => {
    const missing = () => warnings.filter((line) => line.includes('_sharedCreds'));
    expect(await answer({ trustedCaFile: team.caFile }, ofTeam)).toBe('welcome, bob');
    expect(missing()).toEqual([]);

    const prototype = Object.getPrototypeOf(createSecureContext().context);
    const { setAllowPartialTrustChain } = prototype;
    onTestFinished(() => void Object.assign(prototype, { setAllowPartialTrustChain }));
    prototype.setAllowPartialTrustChain = undefined;
    await expectRefused(answer({ trustedCaFile: team.caFile }, ofTeam), /no trusted CA/);
    expect(await answer({}, alice)).toBe('welcome, alice');
    expect(missing()).toHaveLength(1);
  });

  it('are refused as soon as a long list has them, also in a session that is resumed', async () => {
    const crlFile = root.revoke([]);
    const { port } = await serve({ crlFile });
    let session: Buffer | undefined;
    const keep = (socket: TLSSocket): unknown => socket.on('session', (ticket) => (session = ticket));
    expect(await ask(port, withChain(ofTeam, team), {}, keep)).toBe('welcome, bob');
    expect(await ask(port, withChain(ofTeam, team), { session: session as Buffer })).toBe('welcome, bob');
    expect(await ask(port, alice, {}, keep)).toBe('welcome, alice');
    expect(session).toBeDefined();
    root.revoke([...Array.from({ length: 50_000 }, (_, at) => String(100_000 + at)), 'A1']);
    await expectRefused(ask(port, alice, { session: session as Buffer }), /is revoked/);
    expect(await ask(port, own)).toBe('welcome, server');
  });

  it('stay revoked if the list is damaged later, and are revoked although the new key is wrong', async () => {
    const [pair, crlFile] = [root.sign('renewed'), root.revoke([])];
    const { port } = await serve({ ...pair, crlFile });
    writeFileSync(pair.keyFile, readFileSync(alice.keyFile));
    root.revoke(['A1']);
    await expectRefused(ask(port, alice), /is revoked/);
    writeFileSync(crlFile, '0 damaged');
    await expectRefused(ask(port, alice), /is revoked/);
    expect(warnings.join()).toMatch(/changed lists of revoked certificates cannot be used.*is damaged/);
  });

  it('are refused with a revoked intermediate that they send, but not for the number of a trusted authority', async () => {
    const crlFile = root.revoke(['01', '02']);
    await expectRefused(answer({ crlFile }, withChain(ofTeam, team)), /is revoked/);
    await expectRefused(answer({ crlFile, trustedCaFile: both() }, withChain(ofTeam, team)), /is revoked/);
    expect(await answer({ crlFile, trustedCaFile: both() }, ofTeam)).toBe('welcome, bob');
    expect(await answer({ crlFile }, withChain(alice, root))).toBe('welcome, alice');
    const sameNumber = { crlFile: team.revoke(['02']), trustedCaFile: both() };
    expect(await answer(sameNumber, withChain(ofTeam, team))).toBe('welcome, bob');
  });

  it('cannot hide a revoked intermediate behind one with its name', async () => {
    const elsewhere = mkdtempSync(join(directory, 'forged-'));
    const extensions = ['subjectKeyIdentifier=none'];
    const forged = new Authority(elsewhere, 'team', { parent: new Authority(elsewhere), days: -1, extensions });
    expect(await answer({}, withChain(ofTeam, forged, team))).toBe('welcome, bob');
    const pair = team.sign('eve', 'eve', { extensions: ['authorityKeyIdentifier=none'] });
    await expectRefused(
      answer({ crlFile: root.revoke(['02']) }, withChain(pair, forged, team)),
      /revocation cannot be checked|is revoked/,
    );
  });

  it('of a list that is none, or not there, the start says so', async () => {
    await expect(serve({ crlFile: own.certFile })).rejects.toThrow(/--peer-crl-file: .*: no list of revoked/);
    await expect(serve({ crlFile: '/none' }, '')).rejects.toThrow('--client-crl-file: /none: no such file');
    const crlFile = root.revoke(['A1'], 'cut', 'DER');
    writeFileSync(crlFile, readFileSync(crlFile).subarray(0, -1));
    await expect(serve({ crlFile })).rejects.toThrow('is damaged');
  });

  it('a list may be in DER, or in PEM as text editors save it', () => {
    const lists = readRevocationLists(root.revoke(['A1'], 'binary', 'DER'));
    expect(lists.map(({ serials }) => [...serials])).toEqual([['a1']]);
    const crlFile = root.revoke(['A1']);
    const saved = `\ufeffOur list\r\n${readFileSync(crlFile, 'utf8').replaceAll('\n', '\r\n')}`;
    writeFileSync(crlFile, Buffer.from(saved, 'utf16le'));
    expect(readRevocationLists(crlFile)).toEqual(lists);
  });

  it('are spoken to in the versions of TLS that are allowed', async () => {
    const { port } = await serve({ minVersion: 'TLSv1.3' });
    expect(await ask(port, alice)).toBe('welcome, alice');
    expect(await ask(port, alice, { maxVersion: 'TLSv1.2' })).toMatch(/protocol version/);
    await waitUntil('the line', async () => /unsupported protocol.*handshake has failed/.test(warnings.join()));
    const older = await serve({ maxVersion: 'TLSv1.2' });
    expect(await ask(older.port, alice, { minVersion: 'TLSv1.3' })).toMatch(/protocol version/);
  });
});

it('the log has equal refusals once, a limited number in all, and later the number of those left out', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  try {
    const refusals = new RefusalLog(LOGGER);
    for (let at = 0; at < 50; at += 1) refusals.log({ client: 'a', reason: 'the same' }, 'refused');
    expect(warnings).toHaveLength(1);
    for (let at = 0; at < 50; at += 1) refusals.log({ client: 'a', reason: String(at) }, 'refused');
    expect(warnings).toHaveLength(20);
    vi.advanceTimersByTime(10_000);
    refusals.log({ client: 'a', reason: 'the same' }, 'refused');
    expect(warnings.at(-1)).toContain('"othersBefore":31');
  } finally {
    vi.useRealTimers();
  }
});

describe('a certificate that a process makes for itself', () => {
  const directory = mkdtempSync(join(tmpdir(), 'self-signed-'));
  const files = { certFile: join(directory, 'a', 'cert.pem'), keyFile: join(directory, 'a', 'key.pem') };
  const make = (): Promise<boolean> =>
    ensureSelfSigned(files.certFile, files.keyFile, { hosts: ['127.0.0.1', 'one.test'], validityYears: 1 });
  afterEach(() => void vi.useRealTimers());
  afterAll(() => rmSync(directory, { recursive: true }));

  it('proves the host to those who trust the file, and its key is readable by nobody else', async () => {
    expect(await make()).toBe(true);
    expect(statSync(files.keyFile).mode & 0o777).toBe(0o600);
    const [cert, key] = [readFileSync(files.certFile), readFileSync(files.keyFile)];
    const server = createServer({ cert, key }, (socket) => socket.end('welcome'));
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    for (const servername of ['one.test', undefined]) {
      const socket = connect({
        host: '127.0.0.1',
        port,
        ca: cert,
        ...(servername === undefined ? {} : { servername }),
      });
      const pieces = await socket.toArray();
      expect(Buffer.concat(pieces).toString()).toBe('welcome');
    }
    server.close();
  });

  it('is kept until it expires', async () => {
    await make();
    const before = readFileSync(files.certFile, 'utf8');
    expect(await make()).toBe(false);
    expect(readFileSync(files.certFile, 'utf8')).toBe(before);
    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 366 * 86_400_000 });
    expect(await make()).toBe(true);
    expect(readFileSync(files.certFile, 'utf8')).not.toBe(before);
  });
});
