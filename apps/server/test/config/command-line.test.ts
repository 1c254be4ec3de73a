import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lacks } from '@understudy/testbed';
import { afterAll, describe, expect, it } from 'vitest';
import { parseCommandLine } from '../../src/config/command-line.js';
import { type Config, resolveConfig } from '../../src/config/config.js';
import { namingVariables } from '../../src/config/environment.js';
import { CombinationError } from '../../src/config/flag-errors.js';

function configOf(argv: readonly string[], env: Readonly<Record<string, string>> = {}): Config {
  const parsed = parseCommandLine(argv, env, '0.0.0');
  if (parsed.kind !== 'run') throw new Error('not a run');
  return resolveConfig(parsed.flags, false);
}

describe('command line', () => {
  it('accepts --a=b and --a b', () => {
    expect(configOf(['--name=n1']).name).toBe('n1');
    expect(configOf(['--name', 'n1']).name).toBe('n1');
  });

  it('takes --join in place of the list that member add has printed', () => {
    const env = { UNDERSTUDY_INITIAL_CLUSTER: 'default=http://b:1', UNDERSTUDY_INITIAL_CLUSTER_STATE: 'existing' };
    expect(configOf(['--join=http://a:1'], env)).toMatchObject({ join: ['http://a:1'], initialCluster: [] });
  });

  it('accepts one dash for two, as Go programs do', () => {
    expect(configOf(['-name=n1', '-heartbeat-interval', '50', '-wal-paranoid'])).toMatchObject({
      name: 'n1',
      heartbeatIntervalMs: 50,
      walParanoid: true,
    });
    expect(() => configOf(['-pre-vote=false'])).toThrow(/--pre-vote: /);
    expect(() => configOf(['-no-such-flag'])).toThrow(/unknown option/);
  });

  it('accepts members without a name in --initial-cluster of an existing cluster, as member add prints them', () => {
    const listed = 'default=http://localhost:2380,n1=http://a:1,=http://b:1,=http://c:1';
    const { initialCluster } = configOf([`--initial-cluster=${listed}`, '--initial-cluster-state=existing']);
    expect(initialCluster.at(-1)).toEqual({ name: '', peerUrls: ['http://b:1', 'http://c:1'] });
  });

  it('has precedence over the environment', () => {
    const env = { UNDERSTUDY_NAME: 'fromenv', UNDERSTUDY_HEARTBEAT_INTERVAL: '50', UNDERSTUDY_ELECTION_TIMEOUT: '500' };
    expect(configOf([], env)).toMatchObject({ name: 'fromenv', heartbeatIntervalMs: 50 });
    expect(configOf(['--name=fromflag'], env).name).toBe('fromflag');
  });

  it('reads booleans with and without a value, and durations with units', () => {
    expect(configOf(['--wal-paranoid']).walParanoid).toBe(true);
    expect(configOf(['--strict-reconfig-check=false']).strictReconfigCheck).toBe(false);
    expect(configOf(['--strict-reconfig-check=0']).strictReconfigCheck).toBe(false);
    expect(configOf(['--strict-reconfig-check=T']).strictReconfigCheck).toBe(true);
    expect(configOf(['--election-timeout=2s']).electionTimeoutMs).toBe(2000);
  });

  it('defaults to a cluster of this member alone, which advertises the URLs that it listens on', () => {
    const config = configOf(['--listen-peer-urls=http://127.0.0.1:9380']);
    expect(config.initialCluster).toEqual([{ name: 'default', peerUrls: ['http://127.0.0.1:9380'] }]);
    expect(config.advertiseClientUrls).toEqual(config.listenClientUrls);
  });

  const refused: readonly [string, readonly string[], RegExp][] = [
    ['an unknown flag', ['--no-such-flag'], /unknown option '--no-such-flag'/],
    ['a stray argument', ['stray'], /"stray" is neither a flag nor .*ctl/],
    ['a count that is none', ['--snapshot-count=many'], /"many" is not a whole number/],
    ['a boolean that is none', ['--wal-paranoid=maybe'], /"maybe" is neither true nor false/],
    ['a URL without a scheme', ['--listen-client-urls=127.0.0.1:2379'], /--listen-client-urls: "127.0.0.1:2379"/],
    [
      'one port for http and https',
      ['--listen-client-urls=https://a:1,http://a:1'],
      /--listen-client-urls: http:\/\/a:1 and https need separate ports/,
    ],
    ['a URL with a path', ['--listen-client-urls=http://a:1/x'], /must not have a path/],
    [
      'port 0, which cannot be advertised',
      ['--advertise-client-urls=http://127.0.0.1:0'],
      /--advertise-client-urls: http:\/\/127.0.0.1:0 must be one of the URLs listened on/,
    ],
    ['port 0 of other members', ['--initial-cluster=default=http://127.0.0.1:0'], /--initial-cluster: .* has port 0/],
    ['a unix socket for members', ['--listen-peer-urls=unix:///s'], /has scheme "unix"; only http and https/],
    ['https without a certificate', ['--listen-client-urls=https://a:1'], /TLS/],
    ['an election timeout too close to the heartbeat', ['--election-timeout=300'], /at least 5 times/],
    ['a number out of range', ['--heartbeat-interval=0'], /--heartbeat-interval: 0 is outside/],
    [
      'fewer bytes for learners than help anybody',
      ['--learner-bytes-per-second=1000'],
      /--learner-bytes-per-second: 1000 is outside/,
    ],
    ['an unknown word', ['--initial-cluster-state=old'], /"old" is not one of new, existing/],
    [
      'a first member without a name',
      ['--initial-cluster=default=http://localhost:2380,=http://a:1'],
      /--initial-cluster: "=http:\/\/a:1" is not NAME=URL; only/,
    ],
    ['one URL for two members', ['--initial-cluster=default=http://a:1,x=http://a:1'], /is given to "default" and "x"/],
    ["etcd's v2 discovery", ['--discovery=http://d/t'], /--discovery: .*--bootstrap-expect, or use --discovery-srv/],
    [
      '--join beside --initial-cluster',
      ['--join=http://a:1', '--initial-cluster=default=http://b:1'],
      /--join: cannot be combined/,
    ],
    [
      'more expected than named',
      ['--bootstrap-expect=2', '--join=http://10.0.0.1:1'],
      /2 machines are expected.*names 1/,
    ],
    ['a bootstrap of nobody', ['--bootstrap-expect=0', '--join=http://a:1'], /0 is outside 1..9/],
    [
      'client URLs where peer URLs are expected',
      ['--bootstrap-expect=1', '--join=http://a:1', '--listen-client-urls=http://a:1'],
      /http:\/\/a:1 is this machine's client URL/,
    ],
    [
      'a first voter that is only to stand by',
      ['--role=standby-only', '--bootstrap-expect=1', '--join=http://a:1', '--listen-peer-urls=http://a:1'],
      /--role: .*become voters/,
    ],
    ['a standby for no cluster', ['--role=standby-only'], /--role: .*requires --join/],
    [
      'a setting that the policy does not have',
      ['--policy=actveSize=3'],
      /--policy: there is no policy setting 'actve/,
    ],
    [
      'a policy out of range',
      ['--policy=activeSize=3 failoverAfter=99h'],
      /--policy: failoverAfter must be from 100ms/,
    ],
    [
      'a policy beyond what is kept',
      ['--policy=promoteMaxLag=9', '--snapshot-catchup-entries=8'],
      /--policy: promoteMax/,
    ],
    ['a zone with a space', ['--zone=a b'], /--zone: "a b"/],
    ['a retention that is no duration', ['--auto-compaction-retention=soon'], /"soon" is not a duration/],
  ];
  it.each(refused)('refuses %s in one line that names it', (_what, argv, text) => {
    expect(() => configOf(argv)).toThrow(text);
    try {
      configOf(argv);
    } catch (error) {
      expect((error as Error).message).not.toContain('\n');
      expect((error as Error).name).toBe('ConfigError');
    }
  });

  it('reports the environment variables that match no flag, and no others', () => {
    const env = { UNDERSTUDY_NAME: 'n1', UNDERSTUDY_NMAE: 'n1', UNDERSTUDY_TRACE: '1', OTHER: 'x' };
    expect(parseCommandLine([], env, '0.0.0')).toMatchObject({ kind: 'run', unknownVariables: ['UNDERSTUDY_NMAE'] });
  });

  it("reads etcd's environment variables if ours are not set", () => {
    const env = { ETCD_NAME: 'n1', ETCD_EXPERIMENTAL_CORRUPT_CHECK_TIME: '5m', ETCD_PORT: 'tcp://10.0.0.1:2379' };
    expect(configOf([], env)).toMatchObject({ name: 'n1', corruptCheckIntervalMs: 300_000 });
    expect(parseCommandLine([], env, '0.0.0')).toMatchObject({ etcdVariables: Object.keys(env).slice(0, 2) });
    expect(configOf([], { ...env, UNDERSTUDY_NAME: 'ours' }).name).toBe('ours');
    expect(configOf([], { ...env, UNDERSTUDY_NAME: '' }).name).toBe('default');
  });

  it('names the variables of etcd that an error is about', () => {
    const error = new CombinationError('join', ['initial-cluster'], 'any wording, even --name');
    const { message } = namingVariables(error, ['ETCD_NAME', 'ETCD_INITIAL_CLUSTER']);
    expect(message).toBe('--join: any wording, even --name (set in the environment: ETCD_INITIAL_CLUSTER)');
    expect(namingVariables(error, ['ETCD_NAME'])).toBe(error);
  });

  it("reads no variable of etcd's for a flag that etcd does not have", () => {
    expect(configOf([], { ETCD_ZONE: 'a b', ETCD_ROLE: 'db' })).toMatchObject({ zone: '', role: 'any' });
  });

  it("ignores etcd's variables that have no effect here, with a reason, and refuses others", () => {
    const harmless = { ETCD_ENABLE_V2: 'true', ETCD_ENABLE_PPROF: 'true', ETCD_PROXY: 'off' };
    expect(parseCommandLine([], harmless, '0.0.0')).toMatchObject({
      ignored: [expect.stringMatching(/^ETCD_ENABLE_V2: /), expect.stringMatching(/^ETCD_ENABLE_PPROF: /)],
    });
    expect(() => configOf([], { ETCD_WAL_DIR: '/x' })).toThrow(/^ETCD_WAL_DIR: --wal-dir: /);
  });

  it('advertises no unix socket, unless there is nothing else', () => {
    const socket = 'unix:///run/s.sock';
    expect(configOf([`--listen-client-urls=${socket},http://a:1`]).advertiseClientUrls).toEqual(['http://a:1']);
    expect(configOf([`--listen-client-urls=${socket}`]).advertiseClientUrls).toEqual([socket]);
  });

  it('adds the default port of the scheme to a URL without a port, so that URLs can be compared', () => {
    expect(configOf(['--listen-peer-urls=http://a']).listenPeerUrls).toEqual(['http://a:80']);
  });

  it('names a bad environment variable in the error', () => {
    expect(() => configOf([], { UNDERSTUDY_MAX_TXN_OPS: 'x' })).toThrow(/^UNDERSTUDY_MAX_TXN_OPS: /);
  });
});

describe('text', () => {
  it('of the environment loses the quotes and carriage returns of an env file', () => {
    for (const zone of ['"a"', "'a'", 'a\r', '"a"\r']) expect(configOf([], { UNDERSTUDY_ZONE: zone }).zone).toBe('a');
  });

  it('that is not UTF-8 is refused, since the name would be wrong', () => {
    expect(() => configOf(['--name=Gr\ufffdn'])).toThrow('--name: "Gr\ufffdn" is not UTF-8');
    expect(() => configOf([], { UNDERSTUDY_NAME: 'Gr\ufffdn' })).toThrow('UNDERSTUDY_NAME: "Gr\ufffdn" is not UTF-8');
  });

  it('of an address with leading zeros is refused, since it would be another address', () => {
    expect(() => configOf(['--listen-client-urls=http://127.0.0.010:1'])).toThrow('would mean 127.0.0.8');
    expect(configOf(['--listen-client-urls=http://127.0.0.10:01234']).listenClientUrls).toEqual([
      'http://127.0.0.10:1234',
    ]);
  });
});

describe("etcd's flags", () => {
  it('are accepted with the names of every version, on the command line and in the environment', () => {
    const seconds = { corruptCheckIntervalMs: 300_000 };
    expect(configOf(['--corrupt-check-time=5m'])).toMatchObject(seconds);
    expect(configOf(['-experimental-corrupt-check-time', '5m'])).toMatchObject(seconds);
    expect(configOf([], { UNDERSTUDY_CORRUPT_CHECK_TIME: '5m' })).toMatchObject(seconds);
    expect(configOf(['--experimental-snapshot-catchup-entries=7'])).toMatchObject({ catchUpEntries: 7 });
    expect(parseCommandLine([], { UNDERSTUDY_CORRUPT_CHECK_TIME: '5m' }, '0')).toMatchObject({ unknownVariables: [] });
  });

  it('switch features by name', () => {
    expect(configOf(['--feature-gates=InitialCorruptCheck=true, LeaseCheckpoint=false'])).toMatchObject({
      initialCorruptCheck: true,
      compactHashCheckIntervalMs: 0,
    });
    const hashes = { compactHashCheckIntervalMs: 5000 };
    expect(configOf(['--feature-gates=CompactHashCheck=true', '--compact-hash-check-time=5s'])).toMatchObject(hashes);
    expect(configOf(['--experimental-compact-hash-check-enabled', '--compact-hash-check-time=5s'])).toMatchObject(
      hashes,
    );
    for (const [text, error] of [
      ['Telepathy=true', /"Telepathy" is not one of AllAlpha, /],
      ['InitialCorruptCheck', /"InitialCorruptCheck" is neither InitialCorruptCheck=true nor /],
      ['PriorityRequest=true', /PriorityRequest=true: request priorities are not supported/],
    ] as const) {
      expect(() => configOf([`--feature-gates=${text}`])).toThrow(error);
    }
  });

  it('mean the default if their value is empty', () => {
    const plain = configOf([]);
    expect(configOf(['--discovery=', '--discovery-srv', '', '--listen-metrics-urls=', '--wal-dir='])).toEqual(plain);
    expect(configOf(['--zone=', '--discovery='], { UNDERSTUDY_ZONE: 'z1', ETCD_DISCOVERY: 'x' })).toEqual(plain);
  });

  it('that this server does not have are accepted if they ask for what it does anyway', () => {
    const asIs = ['--pre-vote', '--enable-v2=false', '--logger=zap', '--proxy', 'off'];
    expect(configOf([...asIs, '--name=n1']).name).toBe('n1');
  });

  it.each([
    [['--pre-vote=false'], {}, /--pre-vote: pre-vote is always on/],
    [['--wal-dir=/x'], {}, /--wal-dir: .*--data-dir/],
    [['--proxy=on'], {}, /--proxy: .*see --join/],
    [['--enable-pprof'], {}, /--enable-pprof: .*node/],
    [['--enable-pprof', '--wal-dir=/x'], {}, /--enable-pprof: .*; --wal-dir: /],
    [[], { ETCD_WAL_DIR: '/x', ETCD_PROXY: 'on' }, /ETCD_WAL_DIR: .*; ETCD_PROXY: /],
    [['gateway', 'start'], {}, /gateway: .*--join/],
    [['grpc-proxy', 'start'], {}, /grpc-proxy: .*--standby-mode=forward/],
  ])('are refused, all of them, with a reason: %j %j', (argv, env, text) => {
    expect(() => configOf(argv, env as Record<string, string>)).toThrow(text);
  });

  it('reads a retention of revisions as Helm prints it', () => {
    const { autoCompaction } = configOf(['--auto-compaction-mode=revision', '--auto-compaction-retention=1e+06']);
    expect(autoCompaction).toEqual({ mode: 'revision', retentionRevisions: 1_000_000 });
  });

  it('accept the same limits as in etcd', () => {
    const most = ['--max-concurrent-streams=4294967295', '--grpc-keepalive-timeout=0'];
    expect(configOf(most)).toMatchObject({ maxConcurrentStreams: 4_294_967_295, grpcKeepAliveTimeoutMs: 0 });
    for (const none of ['0', '0s', '0h']) {
      expect(configOf([`--auto-compaction-retention=${none}`]).autoCompaction).toEqual({ mode: 'off' });
    }
  });

  it.skipIf(lacks('etcd'))('are all known', () => {
    const help = execFileSync('etcd', ['--help'], { encoding: 'utf8', stdio: 'pipe' });
    const names = [...help.matchAll(/^ {2}--([a-z0-9-]+) /gm)].map(([, name]) => name as string);
    expect(names.length).toBeGreaterThan(70);
    const unknown = names.filter((name) => {
      try {
        parseCommandLine([`--${name}=x`], {}, '0.0.0');
        return false;
      } catch (error) {
        return /unknown option/.test((error as Error).message);
      }
    });
    expect(unknown.filter((name) => name !== 'force-new-cluster')).toEqual([]);
  });
});

describe('a configuration file', () => {
  const directory = mkdtempSync(join(tmpdir(), 'config-file-'));
  const file = join(directory, 'etcd.conf.yml');
  const written = (text: string): string => {
    writeFileSync(file, text);
    return `--config-file=${file}`;
  };
  afterAll(() => rmSync(directory, { recursive: true }));

  it('sets what the command line and the environment do not', () => {
    const flag = written(
      'name: fromfile\nheartbeat-interval: 50\nelection-timeout: 700\nstrict-reconfig-check: false\n',
    );
    const env = { UNDERSTUDY_ELECTION_TIMEOUT: '500' };
    expect(configOf([flag, '--name=given'], env)).toMatchObject({
      name: 'given',
      heartbeatIntervalMs: 50,
      electionTimeoutMs: 500,
      strictReconfigCheck: false,
    });
  });

  it("may have etcd's sections for TLS, and flags that this server does not have", () => {
    const flag = written('pre-vote: true\npeer-transport-security:\n  cert-file: /c\n  key-file: /k\n');
    expect(configOf([flag]).peerTls).toMatchObject({ certFile: '/c', keyFile: '/k' });
  });

  it('may ask for what this server does anyway, with the flags of etcd 3.4 to 3.7', () => {
    const lines = [
      ...['enable-grpc-gateway: true', 'discovery-fallback: proxy', 'pre-vote: false', 'memory-mlock: false'],
      ...['backend-bbolt-freelist-type: map', 'experimental-backend-bbolt-freelist-type: array'],
      ...['tls-min-version: TLS1.2', 'unsafe-no-fsync: false', 'feature-gates:', 'quota-backend-bytes: 0'],
    ];
    expect(configOf([written(lines.join('\n'))]).quotaBackendBytes).toBe(2 * 1024 ** 3);
    expect(configOf([written('quota-backend-bytes: -1')]).quotaBackendBytes).toBe(Number.MAX_SAFE_INTEGER);
  });

  it.skipIf(lacks('etcd'))("may have every flag of the installed etcd's at its default", () => {
    const help = execFileSync('etcd', ['--help'], { encoding: 'utf8', stdio: 'pipe' });
    const defaults = [...help.matchAll(/^ {2}--([a-z0-9-]+) (?:'([^']*)'|(\d+))$/gm)]
      .map(([, name, text, number]) => [name as string, text ?? number ?? ''] as const)
      .filter(([name, text]) => name !== 'config-file' && !text.startsWith('math.'));
    expect(defaults.length).toBeGreaterThan(60);
    for (const [name, text] of defaults) expect(configOf([written(`${name}: ${JSON.stringify(text)}`)])).toBeDefined();
  });

  it.each([
    ['no-such-flag: 1', /unknown flag "no-such-flag"/],
    ['heartbeat-interval: soon', /heartbeat-interval: "soon" is not a duration/],
    ['wal-dir: /x', /--wal-dir/],
    ['- a', /must have flag names as keys/],
    ['name: {a: b}', /name must be a value/],
    ['a: [', /is not YAML: line 1/],
    ['name: &a [*a]', /name must be a value or a list of values/],
    ['&a {<<: *a}', /is not YAML: /],
    ['name: a\nzone: z\nname: b', /line 3: "name" is given twice/],
    ['name: a\n---\nzone: z', /line 2: a second document begins/],
    ['zone: a\nname:\u00a0n1', /is not YAML: line 2: /],
  ])('is refused for %j', (text, error) => {
    expect(() => configOf([written(text)])).toThrow(error);
  });

  it('may have durations in nanoseconds, as etcd writes them', () => {
    const lines = ['watch-progress-notify-interval: 5000000000', 'grpc-keepalive-interval: 60000000000'];
    const asEtcd = { watchProgressIntervalMs: 5000, grpcKeepAliveIntervalMs: 60_000 };
    expect(
      configOf([written([...lines, 'discovery-config:', '  client:', '    dial-timeout: 2000000000'].join('\n'))]),
    ).toMatchObject(asEtcd);
    expect(configOf([written('watch-progress-notify-interval: 5')])).toMatchObject({ watchProgressIntervalMs: 5000 });
  });

  it('keeps text as it was typed, even if YAML would parse it as a number, a date or a boolean', () => {
    for (const name of ['010', '8e12345', '1_000', 'no', '2026-01-02', '"null"']) {
      expect(configOf([written(`name: ${name}\n`)]).name).toBe(name.replaceAll('"', ''));
    }
    expect(configOf([written('strict-reconfig-check: no\n')]).strictReconfigCheck).toBe(false);
  });

  it('may be UTF-8 or UTF-16, and is refused in a code page', () => {
    const text = 'name: Zürich\r\nzone: a\r\n';
    for (const saved of [Buffer.from(`\ufeff${text}`), Buffer.from(`\ufeff${text}`, 'utf16le')]) {
      writeFileSync(file, saved);
      expect(configOf([`--config-file=${file}`])).toMatchObject({ name: 'Zürich', zone: 'a' });
    }
    writeFileSync(file, Buffer.from(text, 'latin1'));
    expect(() => configOf([`--config-file=${file}`])).toThrow('line 1 is not UTF-8');
  });

  it('may be one of etcd: harmless flags are ignored with a reason, others are refused in one message', () => {
    const harmless = 'enable-v2: true\nenable-pprof: true\nproxy-dial-timeout: 2000\ndiscovery:\nproxy: "off"\n';
    const parsed = parseCommandLine([written(`${harmless}client-transport-security:\n`)], {}, '0');
    expect(parsed).toMatchObject({
      kind: 'run',
      ignored: [/--enable-v2/, /--enable-pprof/, /--proxy-dial-timeout/].map((text) => expect.stringMatching(text)),
    });
    const asked = 'discovery-srv-name:\nwal-dir: /x\nexperimental-enable-v2v3: /v2\n';
    expect(() => configOf([written(harmless + asked)])).toThrow(/--wal-dir: .*; --experimental-enable-v2v3: /);
  });

  it('may have merge keys, anchors under any name, and the marks of a document around it', () => {
    const lines = ['---', 'x-tls: &tls {cert-file: /c, key-file: /k}', '<<: {name: merged, zone: a}', 'zone: b'];
    const flag = written([...lines, 'peer-transport-security:', '  <<: *tls', '---', '# the end', ''].join('\n'));
    expect(configOf([flag])).toMatchObject({ name: 'merged', zone: 'b', peerTls: { certFile: '/c' } });
    expect(configOf([written('# nothing\n')])).toEqual(configOf([]));
  });

  it('is refused beyond 256 KiB without being read, and judged at once if it has very many keys', () => {
    expect(() => configOf([written('#'.repeat(256 * 1024 + 1))])).toThrow('has more than 262144 bytes');
    const keys = Array.from({ length: 25_000 }, (_, at) => `k${at}: 1\n`).join('');
    const before = process.cpuUsage();
    expect(() => configOf([written(keys)])).toThrow('unknown flag "k0"');
    // Comparing every key with every other takes a minute.
    expect(process.cpuUsage(before).user).toBeLessThan(10_000_000);
  });

  it('that does not exist is named in the error', () => {
    expect(() => configOf(['--config-file=/no/such'])).toThrow('--config-file: /no/such: no such file');
  });
});
