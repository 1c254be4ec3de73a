import { describe, expect, it } from 'vitest';
import { parseCommandLine } from '../../src/config/command-line.js';
import { type Config, resolveConfig } from '../../src/config/config.js';
import { optionNameOf } from '../../src/config/flags/flag.js';
import { DIRECT_FLAGS } from '../../src/config/flags/flag-names.js';

function configOf(argv: readonly string[], env = {}): Config {
  const parsed = parseCommandLine(argv, env, '0.0.0');
  if (parsed.kind !== 'run') throw new Error('the flags do not run a server');
  return resolveConfig(parsed.flags, false);
}

describe('a row of the flag table', () => {
  it('is enough to bring a value or its default to the server', () => {
    const defaults = configOf([]);
    for (const flag of DIRECT_FLAGS) expect(Reflect.get(defaults, optionNameOf(flag)), flag.name).toBe(flag.default);
    expect(configOf(['--stop-delay=2s'])).toMatchObject({ stopDelayMs: 2000 });
  });

  it('is not copied to the configuration if it is indirect', () => {
    const config = configOf(['--auth-token-ttl=7']);
    expect(config.authTokenTtlMs).toBe(7000);
    expect(config).not.toHaveProperty('authTokenTtlSeconds');
  });
});

describe('an error about a flag', () => {
  const about = (option: string) =>
    expect.objectContaining({ name: 'ConfigError', code: 'invalid', option, detail: expect.any(String) });
  const discovery = '--discovery-token=t --discovery-endpoints=127.0.0.1:1';

  it.each([
    ['--snapshot-count=many', 'snapshot-count'],
    ['--name=a -data-dir', 'data-dir'],
    ['--name=\ufffd', 'name'],
    ['--wal-dir=a --proxy=on', 'wal-dir'],
    ['--key-file=a', 'key-file'],
    ['--peer-client-cert-file=a', 'peer-client-cert-file'],
    ['--cert-file=a --key-file=b --client-cert-auth', 'client-cert-auth'],
    ['--discovery-token=t', 'discovery-token'],
    [`${discovery} --discovery-key=a`, 'discovery-key'],
    [`${discovery} --discovery-cacert=missing.pem`, 'discovery-cacert'],
    ['--statefulset --on-removal=exit', 'statefulset'],
    ['--statefulset-voters=3', 'statefulset-voters'],
  ])('has the flag as a field: %s', (line, option) => {
    expect(() => configOf(line.split(' '))).toThrow(about(option));
  });

  it('has the flag as a field if an environment variable set it', () => {
    expect(() => configOf([], { ETCD_WAL_DIR: 'a' })).toThrow(about('wal-dir'));
    expect(() => configOf([], { UNDERSTUDY_NAME: '\ufffd' })).toThrow(about('name'));
  });
});
