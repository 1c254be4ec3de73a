/** What a pod takes from its StatefulSet. Whole pods are in `e2e/pods.long.test.ts`. */
import { copyFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Authority, lacks } from '@understudy/testbed';
import pino from 'pino';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { ordinalIn, type PodFacts, podOptions, type StatefulSetConfig } from '../../src/config/pod-options.js';
import type { ServerOptions } from '../../src/config/server-options.js';
import { systemEnvironment } from '../../src/environment.js';
import { StatefulSet } from '../../src/kubernetes/stateful-set.js';
import { parseHosts } from '../../src/net/dns/system-files.js';
import { ApiServer } from './api-server.js';

const DOMAIN = 'peers.shop.svc.cluster.local';
const urlOf = (ordinal: number): string => `http://db-${ordinal}.${DOMAIN}:2380`;

function pod(options: ServerOptions = {}, facts: Partial<PodFacts> = {}) {
  const hosts = parseHosts(`127.0.0.1 localhost\n10.1.2.3\tdb-0.${DOMAIN}\tdb-0\n`);
  const env = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: '1' };
  const resolved = podOptions({ statefulset: true, ...options }, () => ({ hostname: 'db-0', hosts, env, ...facts }));
  return { options: resolved.options, set: resolved.statefulSet as StatefulSetConfig };
}

describe('the options of a pod', () => {
  it('follow from its host name and its file of hosts', () => {
    expect(pod().options).toMatchObject({
      name: 'db-0',
      listenPeerUrls: ['http://0.0.0.0:2380'],
      listenClientUrls: ['http://0.0.0.0:2379'],
      initialAdvertisePeerUrls: [urlOf(0)],
      advertiseClientUrls: [`http://db-0.${DOMAIN}:2379`],
      join: [0, 1, 2, 3, 4].map(urlOf),
    });
  });

  it('have https on each side that has a certificate, and the ports that are listened on', () => {
    expect(pod({ peerCertFile: 'peer.crt', listenClientUrls: ['unix://s', 'http://0.0.0.0:7'] }).options).toMatchObject(
      {
        initialAdvertisePeerUrls: [`https://db-0.${DOMAIN}:2380`],
        advertiseClientUrls: [`http://db-0.${DOMAIN}:7`],
      },
    );
    expect(pod({ autoTls: true }).options.listenClientUrls).toEqual(['https://0.0.0.0:2379']);
  });

  it('let a standby forward HTTP too, unless clients are known by their certificates', () => {
    const modes = [{}, { clientCertAuth: true }, { standbyMode: 'redirect' } as const];
    expect(modes.map((options) => pod(options).options.standbyMode)).toEqual(['forward', 'auto', 'redirect']);
  });

  it('are for IPv6 if the pod has that', () => {
    const facts = { hosts: parseHosts(`fd00::5 db-0.${DOMAIN} db-0`), env: { KUBERNETES_SERVICE_HOST: '::1' } };
    const { options, set } = pod({}, facts);
    expect([options.listenPeerUrls, set.apiUrl]).toEqual([['http://[::]:2380'], 'https://[::1]:443']);
  });

  it('take name and domain from flags, as a pod in the network of its node must', () => {
    const { set } = pod({ name: 'my-db-12', statefulsetDomain: 'Peers.Shop.svc.k8s.' }, { hostname: 'node7' });
    expect(set).toMatchObject({ name: 'my-db', ordinal: 12, peerUrl: 'http://my-db-12.peers.shop.svc.k8s:2380' });
  });

  it.each<[ServerOptions, Partial<PodFacts>, RegExp]>([
    [{}, { hostname: 'laptop' }, /the host name is "laptop", but a pod/],
    [{ name: 'db-01' }, {}, /--name is "db-01"/],
    [{}, { hosts: new Map() }, /no fully qualified name for db-0/],
    [{}, { env: {} }, /KUBERNETES_SERVICE_HOST/],
    [{ statefulsetDomain: 'a/b' }, {}, /"a\/b" is not a domain/],
    [{ statefulsetVoters: 4 }, {}, /odd number/],
    [{ listenPeerUrls: ['http://0.0.0.0:0'] }, {}, /needs a fixed port/],
    [{ join: ['http://a:1'] }, {}, /cannot be combined with --join/],
    [{ onRemoval: 'exit' }, {}, /cannot be combined with --on-removal=exit/],
    [{ statefulset: false, statefulsetVoters: 5 }, {}, /--statefulset-voters: needs --statefulset/],
  ])('are refused for %j and %j', (options, facts, error) => {
    expect(() => pod(options, facts)).toThrow(error);
  });

  it('tell the pods of the set from all other machines', () => {
    const others = [
      'http://db-1.peers.test.svc.cluster.local:2380',
      `http://db-x-1.${DOMAIN}:2380`,
      'http://10.0.0.1:1',
    ];
    expect([urlOf(11), ...others].map((url) => ordinalIn(pod().set, url))).toEqual([11, null, null, null]);
  });
});

describe.skipIf(lacks('openssl'))('the replicas', () => {
  async function open() {
    const directory = mkdtempSync(join(tmpdir(), 'understudy-api-'));
    const api = await ApiServer.start(directory);
    const log: string[] = [];
    const logger = pino({}, { write: (line) => void log.push(JSON.parse(line).msg) });
    const config = pod({ statefulsetAccountDir: api.accountDir }, { env: api.env }).set;
    const set = new StatefulSet({ environment: systemEnvironment, logger }, config);
    onTestFinished(() => {
      vi.restoreAllMocks();
      set.stop();
      api.close();
      rmSync(directory, { recursive: true });
    });
    await vi.waitFor(() => expect(set.wanted()).toBe(3), 30_000);
    return { directory, api, set, log };
  }

  it('are read from the one object, with the token of the moment', async () => {
    const { api, set } = await open();
    api.rotateToken();
    api.replicas = 5;
    await set.refresh();
    expect(set.wanted()).toBe(5);
    expect(new Set(api.requests)).toEqual(new Set(['GET /apis/apps/v1/namespaces/shop/statefulsets/db']));
  });

  it('are asked for again at a stop, if the first request fails', async () => {
    const { api, set, log } = await open();
    Object.assign(api, { fault: 503, replicas: 1 });
    const refreshed = set.refresh();
    await vi.waitFor(() => expect(log.at(-1)).toMatch(/status 503/), 30_000);
    api.fault = null;
    await refreshed;
    expect(set.wanted()).toBe(1);
  });

  it('are not asked for again at a stop, if the StatefulSet is gone', async () => {
    const { api, set } = await open();
    set.stop();
    api.fault = 404;
    const before = api.requests.length;
    await set.refresh();
    // One request of the periodic reading may have been on its way.
    expect(api.requests.length - before).toBeLessThanOrEqual(2);
  });

  it.each([401, 403])('count as deleted after status %i only if it lasts', async (status) => {
    const { api, set } = await open();
    set.stop();
    const after = async (seconds: number, fault: number | null) => {
      const nowMs = performance.now() + seconds * 1000;
      vi.spyOn(performance, 'now').mockReturnValue(nowMs);
      api.fault = fault;
      await set.read();
      return [set.isStopping, (await set.record.read()).kind];
    };
    for (const fault of [status, status, 503, status, status])
      expect(await after(10, fault)).toEqual([false, 'unknown']);
    expect(await after(10, status)).toEqual([true, status === 403 ? 'forbidden' : 'unknown']);
    expect(await after(1, null)).toEqual([false, 'absent']);
  });

  it('are unknown soon after the last answer, and the log says once why', async () => {
    const { directory, api, set, log } = await open();
    const faults = { 401: /token/, 403: /Role in namespace shop.*"get".*"db"/, 404: /shop has no StatefulSet db/ };
    for (const [status, text] of Object.entries(faults)) {
      api.fault = Number(status);
      await set.read();
      await set.read();
      expect(log.filter((line) => text.test(line))).toHaveLength(1);
    }
    api.fault = null;
    copyFileSync(new Authority(directory, 'stranger').caFile, join(api.accountDir, 'ca.crt'));
    expect(await set.read()).toMatch(/cannot be asked: .*certificate/);
    rmSync(join(api.accountDir, 'token'));
    expect(await set.read()).toMatch(/token is missing or empty/);
    vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 15_000);
    expect(set.wanted()).toBeNull();
  });
});
