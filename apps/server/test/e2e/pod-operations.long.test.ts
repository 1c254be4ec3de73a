/** Pods under operations that could split or stop their cluster: scale to zero, stops at a bad time, and copies. */
import { join } from 'node:path';
import { recoverSurvivor } from '@understudy/data-dir';
import { waitUntil } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import { lacksNamespaces, type NamedServer } from './named-site.js';
import { OTHER_DOMAIN, OTHER_NAMESPACE, openSet } from './pod-set.js';

async function install(replicas: number, ...flags: string[]) {
  const set = await openSet(replicas);
  const { site, api } = set;
  const all = Array.from({ length: replicas }, (_, ordinal) => ordinal);
  set.flags.push(...flags);
  await set.startAll(...all);
  await set.ready(...all);
  await set.pod(0).client().put('key', 'value');
  const recorded = (data: object) =>
    waitUntil(`the record has ${JSON.stringify(data)}`, () =>
      Object.entries(data).every(([name, value]) => api.record?.data[name] === value),
    );
  await recorded({ voters: all.slice(0, 3).join() });
  /** Scales to zero, and then asks for `next` replicas. */
  const shutDown = async (next: number): Promise<void> => {
    api.replicas = 0;
    await set.stopAll(...all);
    site.records.clear();
    api.replicas = next;
  };
  return { ...set, recorded, shutDown };
}

describe.skipIf(lacksNamespaces())('the cluster record', { timeout: 240_000 }, () => {
  it('holds an empty pod back until it is deleted, and then keeps the former cluster unready', async () => {
    const { site, api, pod, start, startAll, stopAll, ready, recorded, shutDown } = await install(3);
    await shutDown(1);
    await start(0).waitsFor(/scale to 3/);
    await stopAll(0);
    site.wipe('db-0');
    await start(0).waitsFor(/exists.*scale to 3/);
    api.record = undefined;
    await recorded({ voters: '0' });
    await ready(0);
    api.replicas = 3;
    await startAll(1, 2);
    await pod(1).waitsFor(/own_cluster.*names cluster/);
    await pod(2).logs(/"level":"error".*other-cluster/);
    await ready(0);
    api.allowsRecord = false;
    await Promise.all([0, 1].map((ordinal) => pod(ordinal).waitsFor(/Decide which has the data/)));
  });

  it('is not needed for a restart, is written again, and is owned and labelled as the volumes are', async () => {
    const { api, startAll, ready, recorded, shutDown } = await install(1);
    await shutDown(1);
    Object.assign(api, { fault: 'silent', record: undefined, whenDeleted: 'Delete' });
    await startAll(0);
    await ready(0);
    api.fault = null;
    await recorded({ namespace: 'shop' });
    expect(api.record?.metadata.ownerReferences).toMatchObject([{ kind: 'StatefulSet', uid: 'uid-of-db' }]);
    expect(api.record?.metadata).toMatchObject({ labels: { app: 'db' } });
  });

  it('lets only a backup replace lost volumes', async () => {
    const { site, api, flags, pod, start, ready, valueAt, shutDown } = await install(1);
    const store = (name: string): string => `--backup-url=file://${join(site.directory, name)}`;
    const before = api.record?.data['clusterId'];
    await shutDown(1);
    flags.push('--backup-restore=if-any', store('backups'));
    await start(0).logs(/made a full backup/);
    await shutDown(1);
    site.wipe('db-0');
    flags.splice(-1, 1, store('none'));
    await start(0).logs(/only a backup replaces it.*--backup-restore/s);
    await waitUntil('the pod exits', () => !pod(0).process.running);
    flags.push(`--backup-restore-url=file://${site.directory}`);
    await start(0).logs(/neither .* has a backup of the lost cluster/);
    await waitUntil('the pod exits', () => !pod(0).process.running);
    flags.splice(-1, 1, `--backup-restore-url=file://${join(site.directory, 'backups')}`);
    start(0);
    await ready(0);
    await waitUntil('the record is taken over', () => api.record?.data['clusterId'] !== before);
    expect(await valueAt(0)).toBe('value');
  });
});

describe.skipIf(lacksNamespaces())('the storage defaults', { timeout: 240_000 }, () => {
  const DEFAULTS = ['--statefulset-auto-compaction-retention=1s', '--statefulset-quota-backend-bytes=50000000'];
  const quotaOf = async ({ metricsUrl }: NamedServer): Promise<number> =>
    Number(/^etcd_server_quota_backend_bytes (.+)/m.exec(await (await fetch(`${metricsUrl}/metrics`)).text())?.[1]);

  it('apply to all pods of a new store, and return to a record that was deleted', async () => {
    const { api, pod, recorded } = await install(3, ...DEFAULTS);
    for (const ordinal of [0, 1, 2]) expect(await quotaOf(pod(ordinal))).toBe(50_000_000);
    api.record = undefined;
    await recorded({ storageDefaults: 'true' });
  });

  it('do not apply to a store that began without them', async () => {
    const { api, flags, pod, startAll, recorded, shutDown } = await install(1);
    await shutDown(1);
    api.record = undefined;
    flags.push(...DEFAULTS);
    await startAll(0);
    await recorded({ storageDefaults: 'false' });
    expect(await quotaOf(pod(0))).toBe(2 ** 31);
  });
});

describe.skipIf(lacksNamespaces())('a voter that the quorum needs', { timeout: 240_000 }, () => {
  it('votes after SIGTERM until the missing one is back, or the StatefulSet is deleted', async () => {
    const { api, pod, startAll, stopAll, recorded } = await install(3, '--leave-timeout=10m');
    await recorded({ failureTolerance: '1' });
    const stopped = stopAll(1, 2);
    await pod(1).logs(/keeps voting/);
    await recorded({ failureTolerance: '0' });
    await pod(1).client().put('key', 'meanwhile');
    await startAll(2);
    await stopped;
    const last = stopAll(0);
    await pod(0).logs(/keeps voting/);
    api.fault = 404;
    await last;
  });

  it('stops when its time is up', async () => {
    const { pod, stopAll } = await install(3, '--leave-timeout=2s');
    await pod(0).process.end('SIGKILL');
    await stopAll(2);
    await pod(2).logs(/stops after 2s, although 2 of 3 voters/);
  });

  it('hands its vote to a standby', async () => {
    const policy = '--policy=failoverAfter=10m';
    const { pod, stopAll, voters } = await install(4, '--leave-timeout=10m', policy);
    await pod(1).process.end('SIGKILL');
    await stopAll(2);
    await voters(0, 1, 3);
    await pod(3).client().put('key', 'after');
  });
});

describe.skipIf(lacksNamespaces())('volumes', { timeout: 240_000 }, () => {
  it('go on under another cluster domain', async () => {
    const { place, startAll, ready, voters, valueAt, shutDown } = await install(3);
    await shutDown(3);
    place.domain = OTHER_DOMAIN;
    await startAll(0, 1, 2);
    await voters(0, 1, 2);
    await ready(0, 1, 2);
    expect(await valueAt(1)).toBe('value');
  });

  it('are refused in another namespace until one is recovered', async () => {
    const { site, api, place, start, startAll, ready, recorded, valueAt, shutDown } = await install(4);
    await shutDown(3);
    api.moveTo('drill');
    await start(0).logs(/names namespace shop, but this pod runs in drill/);
    place.domain = OTHER_NAMESPACE;
    for (const ordinal of [2, 3]) await start(ordinal).logs(/is a copy from namespace shop/);
    await recoverSurvivor(join(site.directory, 'db-2'));
    for (const name of ['db-0', 'db-1']) site.wipe(name);
    await startAll(0, 1, 2);
    await recorded({ namespace: 'drill', voters: '0,1,2' });
    await ready(0, 1, 2);
    expect(await valueAt(0)).toBe('value');
  });
});
