/** Values as people write them, in each source of settings, and as `member add` passes them on. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { whyUnexpanded } from '@understudy/protocol/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parseCommandLine } from '../../src/config/command-line.js';
import { type Config, resolveConfig } from '../../src/config/config.js';
import { formatValue } from '../../src/config/flags/flag.js';
import { FLAGS } from '../../src/config/flags/flag-names.js';
import { sharedFlags } from '../../src/config/shared-flags.js';

function configOf(argv: readonly string[], env: Record<string, string> = {}): Config {
  const parsed = parseCommandLine(argv, env, '1.2.3');
  if (parsed.kind !== 'run') throw new Error('not a run');
  return resolveConfig(parsed.flags, false);
}

function fromYaml(text: string): Config {
  const directory = mkdtempSync(join(tmpdir(), 'written-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'file'), text);
  return configOf([`--config-file=${join(directory, 'file')}`]);
}

const variableOf = (name: string): string => `UNDERSTUDY_${name.toUpperCase().replaceAll('-', '_')}`;

describe.each<[string, (name: string, text: string) => Config]>([
  ['a flag', (name, text) => configOf([`--${name}=${text}`])],
  ['the environment', (name, text) => configOf([], { [variableOf(name)]: text })],
  ['YAML', (name, text) => fromYaml(`${name}: ${text}`)],
])('in %s', (_, read) => {
  it.each([
    ['cluster-version-delay', '1w1d12h', '204h'],
    ['backup-retention', '7d', '168h'],
    ['scrub-interval', '1.5d', '36h'],
    ['policy', 'removeDelay=2d', 'removeDelay=48h'],
    ['auth-token-ttl', '10m', '600'],
    ['quota-backend-bytes', '8GB', '8000000000'],
    ['quota-backend-bytes', '8Gi', '8589934592'],
    ['max-request-bytes', '2.5 MiB', '2621440'],
    ['ballast-bytes', '4.07mb', '4070000'],
    ['ballast-bytes', '0x1B', '27'],
  ])('%s of %s means %s', (name, text, plain) => {
    expect(read(name, text)).toEqual(configOf([`--${name}=${plain}`]));
  });

  it.each([
    ['quota-backend-bytes', '8G', 'such as 500MB or 8GiB'],
    ['max-txn-ops', '1kB', 'not a whole number'],
    ['data-dir', '~/data', 'begins with ~'],
    ['cert-file', '$HOME/cert', 'begins with $HOME'],
    ['log-outputs', 'stderr,~/log', 'begins with ~'],
  ])('%s of %s is refused', (name, text, reason) => {
    expect(() => read(name, text)).toThrow(reason);
  });
});

it('a path that exists under its literal name, or has ~ further on, is accepted', () => {
  expect(whyUnexpanded('~/data', () => true)).toBeNull();
  expect(configOf(['--data-dir=./~/data']).dataDir).toContain('~');
});

it.each([
  '{ failoverAfter: 9s, autoPromote: [join, size], paused: TRUE, removeDelay: }',
  '[failoverAfter=9s, "autoPromote=join,size", paused=true]',
  '\n- failoverAfter: 9s\n- autoPromote=join,size paused=true',
])('the policy may be written in YAML as %j', (text) => {
  expect(fromYaml(`policy: ${text}`)).toEqual(
    configOf(['--policy=failoverAfter=9s autoPromote=join,size paused=true']),
  );
});

it.each(['```yaml\nname: a\n```\n', 'name: a\r\n```\r\n', '~~~\nname: a\n~~~'])(
  'the fence in %j is refused by its line',
  (text) => {
    expect(() => fromYaml(text)).toThrow(/is not YAML: line \d: /);
  },
);

it('the shared flags give another machine the same configuration, also beside the same flags', () => {
  const shared = FLAGS.filter((flag) => flag.shared === 'value');
  const argv = shared.map((flag) => {
    const value = typeof flag.default === 'number' ? (flag.default || 1000) + 1 : flag.default;
    return `--${flag.name}=${formatValue(flag, value)}`;
  });
  const config = configOf(argv);
  const env = Object.fromEntries(sharedFlags(config).items.map(({ name, value }) => [variableOf(name), value]));
  expect(configOf([], env)).toEqual(config);
  expect(configOf(argv, env)).toEqual(config);
});

it('defaults are not shared, so the new machine keeps its early failover', () => {
  expect(sharedFlags(configOf(['--auth-token=simple']))).toEqual({ items: [], withheld: [] });
});
