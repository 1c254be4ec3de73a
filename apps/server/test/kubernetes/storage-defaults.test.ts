/** Which stores take the compaction and the quota that a StatefulSet offers. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lacks } from '@understudy/testbed';
import pino from 'pino';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { resolveOptions } from '../../src/config/config.js';
import { NO_HOSTS } from '../../src/config/discovered-hosts.js';
import type { StatefulSetConfig } from '../../src/config/pod-options.js';
import type { ServerOptions } from '../../src/config/server-options.js';
import { systemEnvironment } from '../../src/environment.js';
import { StatefulSet } from '../../src/kubernetes/stateful-set.js';
import { ApiServer } from './api-server.js';

const OFFERED = { compaction: 'periodic', quota: 1e8 };
const PLAIN = { compaction: 'off', quota: 2 ** 31 };

describe.skipIf(lacks('openssl'))('the storage defaults', () => {
  let directory: string;
  let api: ApiServer;
  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'understudy-defaults-'));
    api = await ApiServer.start(directory);
    for (const [name, value] of Object.entries(api.env)) vi.stubEnv(name, value);
  });
  afterEach(() => {
    vi.unstubAllEnvs();
    api.close();
    rmSync(directory, { recursive: true });
  });

  function volumeOf(name: string): string {
    mkdirSync(join(directory, name, 'member'), { recursive: true });
    return join(directory, name);
  }

  async function start(name: string, { isBootstrap = false, ...more }: ServerOptions & { isBootstrap?: boolean } = {}) {
    const options = {
      name,
      dataDir: volumeOf(name),
      statefulset: true,
      statefulsetDomain: 'peers.test',
      statefulsetAccountDir: api.accountDir,
      statefulsetAutoCompactionRetentionMs: 3_600_000,
      statefulsetQuotaBackendBytes: OFFERED.quota,
      ...more,
    };
    const config = resolveOptions(options, { terminal: false, hosts: NO_HOSTS, warn: () => undefined });
    const deps = { environment: systemEnvironment, logger: pino({ enabled: false }) };
    const set = new StatefulSet(deps, config.statefulSet as StatefulSetConfig);
    set.stop();
    const { autoCompaction, quotaBackendBytes } = await set.storageDefaults.applyTo(config, { isBootstrap });
    return { compaction: autoCompaction.mode, quota: quotaBackendBytes };
  }

  const compactOn = (name: string) => writeFileSync(join(volumeOf(name), 'member/revision-timeline'), '');
  const record = (data: Record<string, string>): void => {
    api.record = { metadata: { resourceVersion: '0' }, data };
  };

  it('apply from the bootstrap on, also to pods that waited for it, and later without the API', async () => {
    for (const name of ['db-0', 'db-1']) expect(await start(name)).toEqual(PLAIN);
    expect(await start('db-0', { isBootstrap: true })).toEqual(OFFERED);
    expect(await start('db-1')).toEqual(OFFERED);
    api.fault = 503;
    for (const name of ['db-0', 'db-1']) expect(await start(name)).toEqual(OFFERED);
    expect(await start('db-2')).toEqual(PLAIN);
  });

  it('follow a larger volume, and yield to the ordinary flags', async () => {
    await start('db-0', { isBootstrap: true });
    expect(await start('db-0', { statefulsetQuotaBackendBytes: 2e8 })).toEqual({ ...OFFERED, quota: 2e8 });
    expect(await start('db-0', { autoCompactionRetention: '0', quotaBackendBytes: 0 })).toEqual(PLAIN);
  });

  it('do not apply to an older store, even if it once compacted, or is restored from its backups', async () => {
    compactOn('db-1');
    expect(await start('db-1')).toEqual(PLAIN);
    record({ clusterId: 'a', storageDefaults: 'false' });
    expect(await start('db-1')).toEqual(PLAIN);
    expect(await start('db-0', { isBootstrap: true })).toEqual(PLAIN);
  });

  it.each([false, true])('continue the compaction of release 0.1.0 (member set aside: %s)', async (isSetAside) => {
    record({ clusterId: 'a' });
    expect(await start('db-1')).toEqual(PLAIN);
    compactOn('db-0');
    if (isSetAside)
      await systemEnvironment.disk.rename(
        join(volumeOf('db-0'), 'member'),
        join(volumeOf('db-0'), 'removed-000001-0000000000000001'),
      );
    expect(await start('db-0', { autoCompactionRetention: '5h' })).toMatchObject({ quota: PLAIN.quota });
    for (const name of ['db-0', 'db-1']) expect(await start(name)).toEqual(OFFERED);
  });
});
