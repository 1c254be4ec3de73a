import { execFileSync } from 'node:child_process';
import { randomInt, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import {
  appendFileSync,
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { lacks } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { ctl } from '../../../ctl/test/ctl-output.js';
import { parseCommandLine } from '../../src/config/command-line.js';
import { type Config, resolveConfig } from '../../src/config/config.js';
import { configWarnings } from '../../src/config/config-warnings.js';
import type { RunningServer } from '../../src/running-server.js';
import type { StartOptions } from '../../src/start-options.js';
import { startServer } from '../../src/start-server.js';
import { HAS_OWN_HOST } from './secured-cluster.js';

const root = mkdtempSync(join(tmpdir(), 'cluster-dir-'));
afterAll(() => rmSync(root, { recursive: true }));

const newPath = (): string => join(mkdtempSync(join(root, 'x')), 'cluster');
const contentOf = (folder: string) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => [
    name,
    statSync(join(folder, name)).mtimeMs,
  ]);

async function init(machines = '10.0.0.1,10.0.0.2,10.0.0.3', ...flags: string[]): Promise<string> {
  const folder = newPath();
  await ctl('init', folder, `--machines=${machines}`, ...flags);
  return folder;
}

function configOf(folder: string, ownHost = '10.0.0.1', flags: string[] = [], env = {}): Config {
  const parsed = parseCommandLine([`--cluster-dir=${folder}`, ...flags], env, '');
  if (parsed.kind !== 'run') throw new Error('the flags do not run a server');
  const config = resolveConfig(parsed.flags, false, { peers: [], ownHost });
  expect(parsed.ignored).toEqual([]);
  return config;
}

describe('ctl init', () => {
  it.skipIf(process.platform === 'win32')('lets only the owner read the secrets, and overwrites nothing', async () => {
    const folder = await init();
    expect(readdirSync(folder).filter((name) => (statSync(join(folder, name)).mode & 0o77) !== 0)).toEqual(['ca.crt']);
    rmSync(join(folder, 'ca.crt'));
    const before = contentOf(folder);
    await expect(ctl('init', folder, '--machines=a')).rejects.toThrow(/ca.key exists/);
    expect(contentOf(folder)).toEqual(before);
  });

  it('makes secrets that cannot be guessed', async () => {
    const folders = [await init(), await init()];
    for (const [name, pattern] of [
      ['root.password', /^[0-9a-f]{32}$/m],
      ['backup.key', /^[0-9a-f]{64}$/m],
      ['understudy.yaml', /(?<=^initial-cluster-token: )[0-9a-f]{16}$/m],
    ] as const) {
      const [one = '', other = ''] = folders.map(
        (folder) => pattern.exec(readFileSync(join(folder, name), 'utf8'))?.[0],
      );
      // Random digits differ at 15 of 16 places. Padding, or a fixed part, differs at none.
      expect([...one].filter((digit, at) => digit !== other[at]).length, name).toBeGreaterThan(one.length / 3);
    }
  });

  it.each([
    ['--machines=', /no host is listed/],
    ['--machines=https://a:2380', /without a scheme or a port/],
    ['--machines=10.0.1', /not a host name or an IP address/],
    ['--machines=a,A', /a is listed twice/],
    ['--machines=a --backup-url=ftp://x', /--backup-url/],
  ])('refuses %s, and creates nothing', async (flags, message) => {
    const folder = newPath();
    await expect(ctl('init', folder, ...flags.split(' '))).rejects.toThrow(message);
    expect(existsSync(folder)).toBe(false);
  });
});

describe('the settings of a cluster folder', () => {
  it.each([
    ['10.0.0.1, 10.0.0.2,10.0.0.3', '10.0.0.2', 3],
    ['10.0.0.1,10.0.0.2,10.0.0.3', '10.0.0.4', 0],
    ['fd00:0::1,[FD00::2],db3.example.com', '[fd00::2]', 3],
    ['DB1.example.com', 'db1.example.com', 1],
    ['db1.example.com', '10.0.0.4', 0],
  ])('with the list %s, give the machine at %s %d initial members', async (machines, host, count) => {
    const config = configOf(await init(machines), host);
    expect(config.initialCluster).toHaveLength(count);
    expect(config).toMatchObject({
      name: hostname(),
      bootstrap: null,
      requireAuth: true,
      advertisePeerUrls: [`https://${host}:2380`],
      advertiseClientUrls: [`https://${host}:2379`],
      policySettings: { activeSize: machines.split(',').length },
    });
  });

  it('come after flags and variables', async () => {
    const flags = ['--join=https://10.0.0.9:2380', '--policy=failoverAfter=1m'];
    expect(configOf(await init(), '10.0.0.1', flags, { UNDERSTUDY_AUTO_COMPACTION_RETENTION: '2h' })).toMatchObject({
      join: ['https://10.0.0.9:2380'],
      initialCluster: [],
      autoCompaction: { retentionMs: 7_200_000 },
      policySettings: { activeSize: 3, failoverAfterMs: 60_000 },
    });
  });

  it.each(['utf8', 'utf16le'] as const)('are the same through links, as Windows saves them in %s', async (encoding) => {
    const folder = await init(undefined, '--backup-url=file:///backups');
    const expected = configOf(folder);
    const names = readdirSync(folder);
    mkdirSync(join(folder, '..data'));
    for (const name of names) {
      const text = readFileSync(join(folder, name), 'utf8').replaceAll('\n', '\r\n');
      writeFileSync(join(folder, '..data', name), `\ufeff${text}`, { encoding, mode: 0o400 });
      rmSync(join(folder, name));
      symlinkSync(join('..data', name), join(folder, name));
    }
    expect(configOf(folder)).toEqual(expected);
  });

  it.each(['understudy.yaml', 'ca.crt', 'ca.key', 'root.password', 'backup.key'])(
    'are refused without %s',
    async (name) => {
      const folder = await init();
      rmSync(join(folder, name));
      expect(() => configOf(folder)).toThrow(`${name}: no such file; this must be a complete copy`);
    },
  );

  it.skipIf(process.platform === 'win32').each(['ca.key', 'root.password', 'backup.key'])(
    'draw a warning if every user may read %s',
    async (name) => {
      const folder = await init('127.0.0.1');
      expect(await configWarnings(configOf(folder, '127.0.0.1'))).toEqual([]);
      chmodSync(join(folder, name), 0o644);
      expect(await configWarnings(configOf(folder, '127.0.0.1'))).toEqual([
        { code: 'readable-secret', text: expect.stringContaining(name) },
      ]);
    },
  );

  it('draw a warning if a second CA was appended to a file without a final newline', async () => {
    const [folder, fresh] = [await init('127.0.0.1'), await init()];
    const [old, next] = [folder, fresh].map((one) => readFileSync(join(one, 'ca.crt'), 'utf8').trimEnd());
    for (const [between, codes] of [
      ['', ['joined-certificates']],
      ['\n', []],
    ] as const) {
      writeFileSync(join(folder, 'ca.crt'), `${old}${between}${next}`);
      expect((await configWarnings(configOf(folder, '127.0.0.1'))).map(({ code }) => code)).toEqual(codes);
    }
  });

  it('are refused if the file was cut off before the login', async () => {
    const file = join(await init(), 'understudy.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replace(/require-auth.*/s, ''));
    expect(() => configOf(join(file, '..'))).toThrow('lacks the setting "initial-cluster-token"');
  });
});

describe.runIf(HAS_OWN_HOST)('a machine with a cluster folder', () => {
  const network = `127.${randomInt(1, 255)}.${randomInt(255)}`;
  const servers: RunningServer[] = [];
  let folder: string;

  async function start(n: number, options: StartOptions = {}): Promise<RunningServer> {
    const own = { name: `n${n}`, dataDir: join(root, `n${n}`), listenPeerUrls: [`https://${network}.${n}:2380`] };
    const server = await startServer({
      ...own,
      clusterDir: folder,
      logLevel: 'silent',
      ballastBytes: 0,
      bcryptCost: 4,
      ...options,
    });
    servers.push(server);
    return server;
  }

  const bootstrap = (clusterDir: string): Promise<string> => ctl(`--cluster-dir=${clusterDir}`, 'bootstrap');

  async function certificateAt(n: number): Promise<X509Certificate> {
    const socket = connect(2379, `${network}.${n}`, { ca: readFileSync(join(folder, 'ca.crt')) });
    await once(socket, 'secureConnect');
    const { raw } = socket.getPeerCertificate();
    socket.destroy();
    return new X509Certificate(raw);
  }

  beforeAll(async () => {
    folder = await init(`${network}.1`, '--cert-hosts=balancer.example.com');
    await start(1, { name: 'root' });
    await bootstrap(folder);
  });
  afterAll(() => Promise.all(servers.map((server) => server.stop())));

  it.skipIf(lacks('openssl'))(
    'has a strictly valid certificate with the further names, and without a user',
    async () => {
      const certificate = await certificateAt(1);
      const verify = [
        'verify',
        '-x509_strict',
        '-verify_hostname',
        'balancer.example.com',
        '-CAfile',
        join(folder, 'ca.crt'),
      ];
      expect(execFileSync('openssl', verify, { input: String(certificate), encoding: 'utf8' })).toContain('OK');
      expect(certificate.subject).not.toContain('CN=');
    },
  );

  it("refuses another cluster's folder and a running machine's name, and then starts with the right ones", async () => {
    await expect(start(2, { clusterDir: await init(`${network}.1`) })).rejects.toThrow(/of different clusters/);
    await expect(start(2, { name: 'root' })).rejects.toThrow(/is called "root" too/);
    expect(existsSync(join(root, 'n2'))).toBe(false);
    await (await start(2)).joined;
    await (await start(3, { name: 'n2' })).joined;
    await expect.poll(() => ctl(`--cluster-dir=${folder}`, 'status')).toContain('have one name: n2');
  });

  it('is named in the status if it stands by with another backup key', { tags: ['slow'] }, async () => {
    const backupUrl = `file://${join(root, 'backups')}`;
    const own = await init(`${network}.11`, `--backup-url=${backupUrl}`);
    await start(11, { clusterDir: own });
    await bootstrap(own);
    await (await start(12, { clusterDir: own, backupKeyFile: join(folder, 'backup.key') })).joined;
    await (await start(13, { clusterDir: own })).joined;
    const named = async () =>
      (await ctl(`--cluster-dir=${own}`, 'status').catch(String)).match(/\w+(?= has another backup key)/g);
    await expect.poll(async () => new Set(await named())).toEqual(new Set(['n12']));
  });

  it("is reached by ctl if its settings have etcd's section for TLS, and a closing ---", async () => {
    const clusterDir = await init(`${network}.31`, '--kubernetes');
    const file = join(clusterDir, 'understudy.yaml');
    const settings = readFileSync(file, 'utf8').replace(/^trusted-ca-file/m, 'client-transport-security:\n  $&');
    writeFileSync(file, `${settings}---\n`);
    await start(31, { clusterDir });
    await bootstrap(clusterDir);
    expect(await ctl(`--cluster-dir=${clusterDir}`, 'put', 'a', 'b')).toContain('OK');
  });

  it('refuses the data of an earlier trial, and leaves it as it is', async () => {
    const dataDir = join(root, 'n4');
    const trials = [
      [
        { clusterDir: '', listenPeerUrls: ['http://127.0.0.1:0'], listenClientUrls: ['http://127.0.0.1:0'] },
        /earlier trial/,
      ],
      [{ clusterDir: await init(`${network}.4`), bootstrapExpect: 1 }, /with another folder/],
    ] satisfies [StartOptions, RegExp][];
    for (const [options, message] of trials) {
      const trial = await start(4, options);
      await trial.joined;
      await trial.stop();
      const before = contentOf(dataDir);
      await expect(start(4)).rejects.toThrow(message);
      expect(contentOf(dataDir)).toEqual(before);
      rmSync(dataDir, { recursive: true });
    }
  });

  it("tells ctl's user that root's password has changed", async () => {
    const outdated = newPath();
    cpSync(folder, outdated, { recursive: true });
    writeFileSync(join(outdated, 'root.password'), 'the first one');
    await expect(ctl(`--cluster-dir=${outdated}`, 'status')).rejects.toThrow(/no longer the one in .*root.password/);
  });

  it('says what to do if no listed machine is left, and joins once the list is corrected', {
    tags: ['slow'],
  }, async () => {
    const warnings: string[] = [];
    const note = (_fields: object, text: string): void => void warnings.push(text);
    const logger = { debug: note, info: note, warn: note, error: note };
    const waiting = await start(5, { machines: [`${network}.99`], logger, logLevel: 'warn' });
    await expect.poll(() => warnings.join()).toContain('correct "machines" in');
    await waiting.stop();
    await (await start(5)).joined;
  });

  it('says what to do if its folder trusts the present CA, but signs with a former one', {
    tags: ['slow'],
  }, async () => {
    const outdated = await init(`${network}.1`);
    appendFileSync(join(outdated, 'ca.crt'), readFileSync(join(folder, 'ca.crt')));
    const warnings: string[] = [];
    const note = (_fields: object, text: string): void => void warnings.push(text);
    const logger = { debug: note, info: note, warn: note, error: note };
    const waiting = await start(7, { clusterDir: outdated, logger, logLevel: 'warn' });
    await expect.poll(() => warnings.join()).toContain('copy the current folder to this machine');
    await waiting.stop();
  });

  it('blames a wrong clock, and not the list or the CA', { tags: ['slow'] }, async () => {
    const clusterDir = await init(`${network}.21`);
    // Only certificates are issued by this clock. OpenSSL verifies them by the system's.
    const now = Date.now;
    const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + 3 * 86_400_000);
    onTestFinished(() => clock.mockRestore());
    const ahead = await start(21, { clusterDir });
    const refusal = await ctl(
      `--cluster-dir=${clusterDir}`,
      '--dial-timeout=500ms',
      '--command-timeout=500ms',
      'get',
      'a',
    ).catch(String);
    expect(refusal).toMatch(/not yet valid\)?; check the clocks/);
    const warnings: string[] = [];
    const note = (_fields: object, text: string): void => void warnings.push(text);
    const logger = { debug: note, info: note, warn: note, error: note };
    const waiting = await start(22, { clusterDir, logger, logLevel: 'warn' });
    await expect.poll(() => warnings.join()).toContain('correct the clock');
    expect(warnings.join()).not.toContain('"machines"');
    await Promise.all([waiting.stop(), ahead.stop()]);
  });

  it('renews its certificate in time, even if its folder is gone', { tags: ['slow'] }, async () => {
    const clusterDir = newPath();
    cpSync(folder, clusterDir, { recursive: true });
    await start(6, { clusterDir, certLifetimeMs: 5000 });
    rmSync(clusterDir, { recursive: true });
    // Each handshake verifies the certificate, and a failed one ends the test.
    for (const serials = new Set<string>(); serials.size < 4;) serials.add((await certificateAt(6)).serialNumber);
    expect(await ctl(`--cluster-dir=${folder}`, 'status')).toMatch(/expires in\s+99\s+years/);
  });
});
