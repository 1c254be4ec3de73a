// A cluster of n1 runs from a folder that lists only n2. `reinstalls.long.test.ts` of `ctl` gets there by failovers.
import { randomInt } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { ctl } from '../../../ctl/test/ctl-output.js';
import type { RunningServer } from '../../src/running-server.js';
import type { StartOptions } from '../../src/start-options.js';
import { startServer } from '../../src/start-server.js';
import { HAS_OWN_HOST } from '../security/secured-cluster.js';

describe.runIf(HAS_OWN_HOST)('an empty listed machine', () => {
  const servers: RunningServer[] = [];
  let root: string;
  let network: string;
  let warnings: string[];

  const urlOf = (n: number): string => `https://${network}.${n}:2380`;
  const ctlAt = (n: number, ...args: string[]): Promise<string> =>
    ctl(`--cluster-dir=${join(root, 'cluster')}`, `--endpoints=${network}.${n}:2379`, ...args);

  async function start(n: number, options: StartOptions = {}): Promise<RunningServer> {
    const note = (_fields: object, text: string): void => void warnings.push(`n${n}: ${text}`);
    const server = await startServer({
      name: `n${n}`,
      dataDir: join(root, `n${n}`),
      clusterDir: join(root, 'cluster'),
      listenPeerUrls: [urlOf(n)],
      listenClientUrls: [`https://${network}.${n}:2379`],
      logger: { debug: note, info: note, warn: note, error: note },
      logLevel: 'warn',
      ballastBytes: 0,
      bcryptCost: 4,
      ...options,
    });
    servers.push(server);
    return server;
  }

  beforeEach(async () => {
    root = mkdtempSync(join(tmpdir(), 'outdated-list-'));
    network = `127.${randomInt(1, 255)}.${randomInt(255)}`;
    warnings = [];
    await ctl('init', join(root, 'cluster'), `--machines=${network}.2`);
    await start(1, { initialCluster: [`n1=${urlOf(1)}`] });
    await waitUntil('the cluster serves', () => ctlAt(1, 'put', 'hello', 'world'));
  });
  afterEach(async () => {
    await Promise.all(servers.splice(0).map((server) => server.stop()));
    rmSync(root, { recursive: true });
  });

  it('waits while the cluster calls, and joins by the line of the status without a restart', async () => {
    const empty = await start(2);
    await expect.poll(() => empty.whyNotReady()).toContain(`n1 at ${urlOf(1)} has called as a member`);
    expect(warnings.join()).toContain('n2: waiting: n1 at');

    const line = `machines: ["${network}.1"]`;
    expect(await ctlAt(1, 'status')).toMatch(/Healthy.*names no majority.*understudy.yaml\s+on\s+n1/s);
    expect((await ctlAt(1, 'status')).split('\n')).toContain(`  ${line}`);
    const file = join(root, 'cluster', 'understudy.yaml');
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^machines:.*/m, line));
    await empty.joined;
    expect(await ctlAt(2, 'get', 'hello')).toBe('hello\nworld\n');
    await expect.poll(() => ctlAt(1, 'status')).not.toContain('no majority');
  });

  it('refuses a bootstrap also after the calls have ended and it has restarted, unless it is to start over', async () => {
    const empty = await start(2);
    await expect.poll(() => empty.whyNotReady()).toContain('has called as a member');
    await Promise.all(servers.map((server) => server.stop()));
    await start(2);
    await expect(ctlAt(2, 'bootstrap')).rejects.toThrow(/n1 at .* has called.*"machines".*bootstrap --start-over\n$/s);
    expect(await ctlAt(2, 'bootstrap', '--start-over')).toContain('The cluster has started');
    expect(await ctlAt(2, 'get', 'hello')).toBe('');
  });

  it('bootstraps if its folder has another CA, and the caller logs nothing', { tags: ['slow'] }, async () => {
    await ctl('init', join(root, 'other'), `--machines=${network}.2`);
    warnings = [];
    const stranger = await start(2, { clusterDir: join(root, 'other') });
    await ctl(`--cluster-dir=${join(root, 'other')}`, 'bootstrap');
    expect(stranger.mode).toBe('peer');
    expect(warnings.filter((text) => text.startsWith('n1'))).toEqual([]);
    expect(warnings.length, warnings.join('\n')).toBeLessThan(3);
  });
});
