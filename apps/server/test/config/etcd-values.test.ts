/** Values of flags that etcd starts with, and what people type before they have read the help. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { parseCommandLine } from '../../src/config/command-line.js';
import { resolveConfig } from '../../src/config/config.js';
import { base64, jsonCall } from '../json-call.js';
import { startLoneServer } from '../lone-server.js';

function resolved(...argv: string[]) {
  const parsed = parseCommandLine(argv, {}, '1.2.3');
  if (parsed.kind !== 'run') throw new Error('not a run');
  return { config: resolveConfig(parsed.flags, false), warnings: parsed.ignored };
}

describe('a value that etcd starts with', () => {
  it.each([
    ['--watch-progress-notify-interval=0', { watchProgressIntervalMs: 600_000 }],
    ['--watch-progress-notify-interval=.5s', { watchProgressIntervalMs: 500 }],
    ['--grpc-keepalive-min-time=500us', { grpcKeepAliveMinTimeMs: 1 }],
    ['--corrupt-check-time=168h', { corruptCheckIntervalMs: 604_800_000 }],
    ['--max-txn-ops=1000000', { maxTxnOps: 1_000_000 }],
    ['--max-txn-ops=18446744073709551615', { maxTxnOps: Number.MAX_SAFE_INTEGER }],
    ['--snapshot-count=0', { snapshotCount: 10_000 }],
    ['--snapshot-catchup-entries=0', { catchUpEntries: 5000 }],
    ['--auth-token-ttl=0', { authTokenTtlMs: 300_000 }],
    ['--max-concurrent-streams=0', { maxConcurrentStreams: 2 ** 32 - 1 }],
    ['--quota-backend-bytes=0x80000000', { quotaBackendBytes: 2 ** 31 }],
    ['--quota-backend-bytes=8_589_934_592', { quotaBackendBytes: 2 ** 33 }],
    ['--quota-backend-bytes=8.589934592e+09', { quotaBackendBytes: 2 ** 33 }],
    ['--election-timeout=2_000', { electionTimeoutMs: 2000 }],
    ['--heartbeat-interval=5', { heartbeatIntervalMs: 5 }],
    ['--log-level=INFO', { logLevel: 'info' }],
    ['--log-level=warning', { logLevel: 'warn' }],
    ['--name=rack 1', { initialCluster: [{ name: 'rack 1' }] }],
    ['--listen-client-urls=unix:/a/s,unix:s,unix://t', { listenClientUrls: ['unix:///a/s', 'unix://s', 'unix://t'] }],
    ['--auto-tls --trusted-ca-file=/ca', { clientTls: { trustedCaFile: '/ca', selfSigned: {} } }],
    [
      '--auto-tls --listen-client-urls=unixs:///run/e.sock',
      { clientTls: { selfSigned: { hosts: ['localhost', 'e.sock'] } } },
    ],
    [
      '--auto-tls --cipher-suites=TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA,TLS_RSA_WITH_AES_256_GCM_SHA384',
      { clientTls: { ciphers: 'ECDHE-ECDSA-AES128-SHA:AES256-GCM-SHA384' } },
    ],
    [
      '--auto-tls --cipher-suites=TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256,TLS_CHACHA20_POLY1305_SHA256',
      { clientTls: { ciphers: 'ECDHE-RSA-CHACHA20-POLY1305:TLS_CHACHA20_POLY1305_SHA256' } },
    ],
  ])('is taken: %s', (line, config) => {
    expect(resolved(...line.split(/ (?=--)/))).toMatchObject({ config, warnings: [] });
  });

  it.each([
    ['--max-request-bytes=104857600', { maxRequestBytes: 10 * 1024 ** 2 }, /is outside 1024..10485760; 10485760 is/],
    ['--max-learners=0', { policySettings: { maxLearners: 1 } }, /0 is outside 1..64; 1 is used/],
    ['--max-learners=100', { policySettings: { maxLearners: 64 } }, /64 is used/],
    ['--bcrypt-cost=31', { bcryptCost: 10 }, /31 is outside 4..20; 10 is used/],
    ['--corrupt-check-time=720h', { corruptCheckIntervalMs: 576 * 3_600_000 }, /576h is used/],
    ['--watch-progress-notify-interval=500us', { watchProgressIntervalMs: 100 }, /100ms is used/],
    ['--auth-token=jwt,sign-method=HS256,key=x', { jwt: { method: 'HS256' } }, /"key" is not one of/],
  ])('is replaced, with a warning: %s', (line, config, warning) => {
    expect(resolved(...line.split(' '))).toMatchObject({ config, warnings: [expect.stringMatching(warning)] });
  });

  it.each([
    ['--client-cert-auth --trusted-ca-file=/ca', /--client-cert-auth: has no effect: without --cert-file/],
    ['--trusted-ca-file=/ca', /--trusted-ca-file: has no effect: without --cert-file/],
    ['--peer-auto-tls --peer-trusted-ca-file=/ca', /--peer-trusted-ca-file: has no effect: with --peer-auto-tls/],
    ['--peer-cert-allowed-cn=a', /no TLS, so anybody may connect/],
    ['--peer-auto-tls --peer-client-cert-auth --peer-trusted-ca-file=/ca', /with --peer-auto-tls .* anybody may/],
    ['--cert-file=/c --key-file=/k --client-crl-file=/crl', /--client-crl-file: needs --trusted-ca-file/],
  ])('is refused if it asks for certificates that nothing would verify: %s', (line, message) => {
    expect(() => resolved(...line.split(' '))).toThrow(message);
  });

  it('is refused if it is unsafe, and the refusal says so', () => {
    expect(() => resolved('--auto-tls', '--cipher-suites=TLS_RSA_WITH_RC4_128_SHA')).toThrow(/is unsafe/);
  });

  it('starts a server that takes the largest request', { timeout: 60_000 }, async ({ onTestFinished }) => {
    const server = await startLoneServer(['--max-request-bytes=104857600', '--heartbeat-interval=5', '--name=rack 1']);
    onTestFinished(() => server.end());
    const put = (bytes: number) =>
      jsonCall(server.clientUrl, '/v3/kv/put', { key: base64('k'), value: Buffer.alloc(bytes).toString('base64') });
    expect((await put(10 * 1024 ** 2 - 100)).status).toBe(200);
    expect((await put(10 * 1024 ** 2)).body).toMatchObject({ message: 'etcdserver: request is too large' });
  });
});

it.each(['1.5', '1e-3', '1__0', '_1', '0x', '8G', '1,000', 'Infinity'])('%s is not a whole number', (text) => {
  expect(() => resolved(`--quota-backend-bytes=${text}`)).toThrow('is not a whole number');
});

it.each(['90s', '1.5m', '0.5h', '.5s', '1s1m', '+2s', '1500000us', '0.001d', '1y', '-1s', '1 s'])(
  'flags and the policy agree about the duration %s',
  (text) => {
    const outcome = (read: () => unknown): unknown => {
      try {
        return read();
      } catch {
        return 'refused';
      }
    };
    const ofPolicy = outcome(() => resolved(`--policy=failoverAfter=${text}`).config.policySettings.failoverAfterMs);
    expect(outcome(() => resolved(`--grpc-keepalive-timeout=${text}`).config.grpcKeepAliveTimeoutMs)).toBe(ofPolicy);
    expect(outcome(() => resolved(`--corrupt-check-time=${text}`).config.corruptCheckIntervalMs)).toBe(ofPolicy);
  },
);

describe('typed without the help', () => {
  afterEach(() => void vi.restoreAllMocks());

  it.each([
    ['help', /^Usage: understudy .*--listen-client-urls/s],
    ['--help', /^Usage: .*\n\nExamples:\n(.{0,80}\n)+$/],
    ['version', /^1\.2\.3\n$/],
  ])('%s prints that', (word, text) => {
    const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    expect(parseCommandLine([word], {}, '1.2.3')).toEqual({ kind: 'done', exitCode: 0 });
    expect(write.mock.calls.join('')).toMatch(text);
  });

  it('start takes flags', () => {
    expect(resolved('start', '--name', 'start').config.name).toBe('start');
  });

  it.each([
    [['--port', '1'], "unknown option '--port' (Did you mean --listen-client-urls=http://HOST:PORT?)"],
    [['--config=x'], 'Did you mean --config-file=FILE?'],
    [['--nmae=x'], "unknown option '--nmae=x' (Did you mean --name?)"],
    [['--zzzzzzzzz'], 'see understudy help'],
    [['put', 'a', 'b'], '"put" is neither a flag nor one of start, check, help, version'],
  ])('%j gets a pointer', (argv, text) => {
    expect(() => resolved(...argv)).toThrow(text);
  });
});
