/** How the pods of a StatefulSet bootstrap, scale and restart. */
import { renameSync } from 'node:fs';
import { join } from 'node:path';
import { waitUntil } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import { GrpcPuts } from './grpc-puts.js';
import { lacksNamespaces, type NamedServer } from './named-site.js';
import { hostOf, openSet } from './pod-set.js';

/** Puts by gRPC and by JSON, none of which is repeated. The result stops that, and resolves with the failures. */
function writeTo({ clientUrl }: NamedServer): () => Promise<string[]> {
  const puts = new GrpcPuts([clientUrl], 30);
  const failures: string[] = [];
  let rounds = 0;
  let isStopped = false;
  const written = (async () => {
    for (; !isStopped; rounds++) {
      const { status, text } = await puts.put('load', 'value');
      if (status !== '0') failures.push(text);
      const answer = await fetch(`${clientUrl}/v3/kv/put`, { method: 'POST', body: '{"key":"bG9hZA=="}' });
      const body = await answer.text();
      if (!answer.ok) failures.push(body);
    }
  })().catch((error: unknown) => void failures.push(String(error)));
  return async () => {
    const from = rounds;
    await waitUntil('more puts are answered', () => rounds > from + 3 || failures.length > 0);
    isStopped = true;
    await written;
    puts.close();
    return failures;
  };
}

describe.skipIf(lacksNamespaces())('the pods of a StatefulSet', { timeout: 240_000 }, () => {
  it('found nothing without the API or without one of them, and then one cluster', async () => {
    const { site, api, pod, start, voters } = await openSet(4);
    api.fault = 403;
    for (const ordinal of [0, 1, 2]) start(ordinal);
    await pod(0).waitsFor(
      /only when the API says how many pods there are: the service account may not read it \(403\)/,
    );
    api.fault = 'silent';
    await pod(0).waitsFor(/cannot be asked: no answer within/);
    api.fault = null;
    await pod(0).waitsFor(/never had one: https:\/\/db-3\./);
    await pod(1).waitsFor(/db-0 bootstraps one/);
    expect(site.foundings).toBe(0);
    await start(3).joined();
    await voters(0, 1, 2);
    expect(site.foundings).toBe(1);
  });

  it('start with their data, and join without it, while the API is away', async () => {
    const { site, api, pod, start, startAll, valueAt } = await openSet(3);
    await startAll(0, 1, 2);
    await pod(0).client().put('key', 'value');
    api.fault = 'silent';
    await Promise.all([0, 1, 2].map((ordinal) => pod(ordinal).process.end('SIGKILL')));
    await startAll(0, 1, 2);
    await start(3).joined();
    expect([await valueAt(0), await valueAt(3), site.foundings]).toEqual(['value', 'value', 1]);
  });

  it('found no second cluster if pod 0 comes back first and empty, whatever DNS has cached', async () => {
    const { site, pod, start, startAll, voters, valueAt } = await openSet(3);
    await startAll(0, 1, 2);
    await pod(0).client().put('key', 'value');
    await Promise.all([0, 1, 2].map((ordinal) => pod(ordinal).process.end('SIGKILL')));
    site.wipe('db-0');
    // The cached name of pod 1 leads to pod 0, and that of pod 2 to an empty pod.
    start(0, { address: pod(1).address, isListed: false });
    start(3, { address: pod(2).address, isListed: false });
    await pod(0).waitsFor(/db-1[^ ]* \(its name leads to https:\/\/db-0.*db-2[^ ]* \(its name leads to https:\/\/db-3/);
    await pod(3).process.stop();
    site.records.set(hostOf(0), [pod(0).address]);
    await startAll(1, 2);
    await pod(0).logs(/published this member/);
    await voters(0, 1, 2);
    expect([await valueAt(0), site.foundings]).toEqual(['value', 1]);
  });

  it('found no second cluster if an empty pod 0 is the one replica, while the others are not gone', async () => {
    const { site, api, pod, start, startAll, stopAll, voters, valueAt } = await openSet(5);
    await startAll(0, 1, 2, 3, 4);
    await pod(0).client().put('key', 'value');
    await pod(0).process.end('SIGKILL');
    site.wipe('db-0');
    for (const ordinal of [1, 2, 3, 4]) pod(ordinal).process.signal('SIGSTOP');
    const records = new Map(site.records);
    site.records.clear();
    Object.assign(api, { replicas: 1, pods: 5 });
    await start(0).waitsFor(/pods beyond 1 are gone/);
    for (const ordinal of [1, 2, 3, 4]) site.records.set(hostOf(ordinal), records.get(hostOf(ordinal)) ?? []);
    api.pods = 1;
    await pod(0).waitsFor(/never had one: https:\/\/db-1\./);
    for (const ordinal of [1, 2, 3, 4]) pod(ordinal).process.signal('SIGCONT');
    await stopAll(1, 2, 3, 4);
    await voters(0);
    expect([await valueAt(0), site.foundings]).toEqual(['value', 1]);
  });

  it('follow replicas from 1 to 5, to 1 and to 3, and fail no call to a pod that climbs', async () => {
    const { site, api, pod, startAll, stopAll, voters, valueAt } = await openSet(1);
    await startAll(0);
    api.replicas = 5;
    await startAll(1, 2, 3, 4);
    let writers = [1, 2, 3].map((ordinal) => writeTo(pod(ordinal)));
    await voters(0, 1, 2);
    expect(await Promise.all(writers.map((stop) => stop()))).toEqual([[], [], []]);
    await pod(0).client().put('key', 'value');

    api.replicas = 1;
    await stopAll(1, 2, 3, 4);
    await voters(0);

    site.wipe('db-2');
    api.replicas = 3;
    await startAll(1, 2);
    writers = [1, 2].map((ordinal) => writeTo(pod(ordinal)));
    await voters(0, 1, 2);
    expect(await Promise.all(writers.map((stop) => stop()))).toEqual([[], []]);
    expect([await valueAt(2), site.foundings]).toEqual(['value', 1]);
  });

  it('keep their votes at a restart, also if the API does not answer', async () => {
    const { api, pod, startAll, stopAll } = await openSet(3);
    await startAll(0, 1, 2);
    const ids = async () => (await pod(0).client().cluster.memberList()).members.map(({ id }) => id);
    const before = await ids();
    for (const fault of [null, 'silent'] as const) {
      api.fault = fault;
      await stopAll(2);
      await startAll(2);
    }
    expect(await ids()).toEqual(before);
  });

  it('set a volume aside that the cluster has given up, and vote again', async () => {
    const { site, pod, start, startAll, voters, valueAt } = await openSet(3);
    await startAll(0, 1, 2);
    await pod(0).client().put('key', 'value');
    const [volume, former] = [join(site.directory, 'db-2'), join(site.directory, 'former')];
    await pod(2).process.end('SIGKILL');
    renameSync(volume, former);
    await start(2).logs(/published this member/);
    await voters(0, 1, 2);
    await pod(2).process.end('SIGKILL');
    site.wipe('db-2');
    renameSync(former, volume);
    await start(2).logs(/its data is set aside.*published this member/s);
    await voters(0, 1, 2);
    expect(await valueAt(2)).toBe('value');
  });

  it('spread their votes over the zones that the pods are told', async () => {
    const { startAll, voters } = await openSet(4, 'aabc');
    await startAll(0, 1, 2, 3);
    await voters(0, 2, 3);
  });
});
