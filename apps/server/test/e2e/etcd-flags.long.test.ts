/** The two tables of flags together are those of today's etcd, as it prints them. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { etcdTools, lacks } from '@understudy/testbed';
import { beforeAll, describe, expect, it } from 'vitest';
import { parseCommandLine } from '../../src/config/command-line.js';
import { type Config, resolveConfig } from '../../src/config/config.js';
import { FLAGS, flagOf, otherEtcdFlagOf } from '../../src/config/flags/flag-names.js';

/** Defaults that etcd prints in other words than it takes them. */
const PRINTED: Readonly<Record<string, string>> = { 'math.MaxUint32': '4294967295' };

function configOf(...argv: string[]): Config {
  const parsed = parseCommandLine(argv, {}, '0.0.0');
  if (parsed.kind !== 'run') throw new Error('not a run');
  return resolveConfig(parsed.flags, false);
}

describe.skipIf(lacks('go'))('etcd 3.7', { timeout: 900_000 }, () => {
  /** By name; null for a flag whose default is not printed. */
  const defaults = new Map<string, string | null>();

  beforeAll(async () => {
    const help = execFileSync(join(await etcdTools(), 'etcd'), ['--help'], { encoding: 'utf8', stdio: 'pipe' });
    for (const [, name, text, number] of help.matchAll(/^ {2}--([a-z0-9-]+)(?: (?:'(.*)'|(\d+)))?$/gm)) {
      const value = text ?? number ?? null;
      if (name !== 'config-file') defaults.set(name as string, PRINTED[value ?? ''] ?? value);
    }
    expect(defaults.size).toBeGreaterThan(100);
  }, 900_000);

  it('has no flag that is unknown here, and none that is said to be our own', () => {
    const names = [...defaults.keys()];
    expect(names.filter((name) => flagOf(name) === undefined && otherEtcdFlagOf(name) === undefined)).toEqual([]);
    expect(names.filter((name) => flagOf(name)?.own === true)).toEqual([]);
  });

  it('has every flag of ours that is not said to be our own, but for those of its older versions', () => {
    const older = ['initial-corrupt-check', 'compact-hash-check-enabled', 'config-file'];
    const names = FLAGS.filter(({ name, own }) => own !== true && !defaults.has(name)).map(({ name }) => name);
    // It was released with an ETCD_ variable, which it would lose as a flag of our own.
    expect(names.sort()).toEqual([...older, 'scrub-interval'].sort());
  });

  it('may be given each of its defaults', () => {
    const refused = [...defaults].flatMap(([name, value]) => {
      if (value === null || value.startsWith('${')) return [];
      try {
        configOf(`--${name}=${value}`);
        return [];
      } catch (error) {
        return (error as Error).message;
      }
    });
    expect(refused).toEqual([]);
  });
});
