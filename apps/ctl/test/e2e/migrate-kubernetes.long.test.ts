/** A real API server and its controllers are moved from three members of etcd, without a restart. */
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts, lacks, ServerProcess, waitUntil } from '@understudy/testbed';
import { expect, onTestFinished, test } from 'vitest';
import { type Side, says, sideOfTest, startMigrate } from './live-move.js';
import { runProgram } from './processes.js';

const START_MS = 300_000;
const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';

interface Item {
  readonly metadata: { readonly name: string; readonly resourceVersion: string };
}

class ControlPlane {
  readonly #folder: string;
  readonly #files: NonNullable<Side['files']>;
  readonly #url: string;

  constructor(etcd: Side, port: number) {
    this.#folder = etcd.cluster.directory;
    this.#files = etcd.files as NonNullable<Side['files']>;
    this.#url = `https://127.0.0.1:${port}`;
  }

  async startApiServer(endpoints: readonly string[]): Promise<ServerProcess> {
    const { caFile, certFile, keyFile } = this.#files;
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const accountKey = this.#file('accounts.key', String(privateKey.export({ type: 'pkcs1', format: 'pem' })));
    const server = run('kube-apiserver', {
      ...{ 'etcd-servers': endpoints.join(','), 'etcd-compaction-interval': '15s' },
      ...{ 'etcd-cafile': caFile, 'etcd-certfile': certFile, 'etcd-keyfile': keyFile },
      ...{ 'bind-address': '127.0.0.1', 'advertise-address': '127.0.0.1', 'endpoint-reconciler-type': 'none' },
      ...{ 'secure-port': new URL(this.#url).port, 'tls-cert-file': certFile, 'tls-private-key-file': keyFile },
      'token-auth-file': this.#file('tokens.csv', 'secret,admin,1,"system:masters"\n'),
      ...{ 'service-account-key-file': accountKey, 'service-account-signing-key-file': accountKey },
      ...{ 'service-account-issuer': this.#url, 'service-cluster-ip-range': '10.96.0.0/24' },
    });
    await waitUntil(
      'the API server is ready',
      async () => !server.running || (await this.ask('/readyz')),
      START_MS,
      500,
    );
    expect(server.running, server.output).toBe(true);
    return server;
  }

  startControllers(): ServerProcess {
    const config = {
      ...{ apiVersion: 'v1', kind: 'Config', 'current-context': 'test' },
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
      clusters: [{ name: 'test', cluster: { server: this.#url, 'certificate-authority': this.#files.caFile } }],
      users: [{ name: 'test', user: { token: 'secret' } }],
    };
    return run('kube-controller-manager', {
      ...{ kubeconfig: this.#file('kubeconfig', JSON.stringify(config)), 'secure-port': '0' },
      controllers: 'deployment,replicaset,serviceaccount,garbagecollector,namespace',
      'flex-volume-plugin-dir': join(this.#folder, 'plugins'),
    });
  }

  async open(path: string, body?: object): Promise<IncomingMessage> {
    const headers = { authorization: 'Bearer secret', 'content-type': 'application/json' };
    const options = { method: body === undefined ? 'GET' : 'POST', headers, ca: readFileSync(this.#files.caFile) };
    const [answer] = await once(request(this.#url + path, options).end(JSON.stringify(body)), 'response');
    if (answer.statusCode >= 300) throw new Error(`${answer.statusCode}: ${await text(answer)}`);
    return answer;
  }

  async ask(path: string, body?: object): Promise<string> {
    return text(await this.open(path, body));
  }

  /** How often the watch caches, one for each resource, have listed the store. */
  async lists(): Promise<number> {
    const counts = (await this.ask('/metrics')).matchAll(/^apiserver_watch_cache_initializations_total\S* (\d+)/gm);
    return [...counts].reduce((sum, [, count]) => sum + Number(count), 0);
  }

  /** Resolves when the controllers have made its pods. */
  async deploy(name: string): Promise<void> {
    const labels = { name };
    const template = { metadata: { labels }, spec: { containers: [{ name, image: 'none' }] } };
    const spec = { replicas: 10, selector: { matchLabels: labels }, template };
    await this.ask('/apis/apps/v1/namespaces/default/deployments', { metadata: { name }, spec });
    const pods = async () => JSON.parse(await this.ask(`/api/v1/pods?labelSelector=name%3D${name}`)).items.length;
    await waitUntil(`the pods of ${name}`, async () => (await pods()) === spec.replicas, START_MS, 500);
  }

  #file(name: string, content: string): string {
    writeFileSync(join(this.#folder, name), content);
    return join(this.#folder, name);
  }
}

function run(program: string, flags: Record<string, string>): ServerProcess {
  const started = new ServerProcess(
    program,
    Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
  );
  started.start();
  onTestFinished(async () => void (await started.end('SIGKILL')));
  return started;
}

/** Creates one object after the other, and notes the longest time in which none was created. */
function keepCreating(plane: ControlPlane) {
  const load = { created: [] as string[], failures: [] as string[], longestMs: 0, isOver: false };
  const running = (async () => {
    for (let at = 0, lastMs = performance.now(); !load.isOver; at++) {
      try {
        await plane.ask(CONFIG_MAPS, { metadata: { name: `map-${at}` } });
        load.created.push(`map-${at}`);
        [load.longestMs, lastMs] = [Math.max(load.longestMs, performance.now() - lastMs), performance.now()];
      } catch (error) {
        load.failures.push(String(error));
      }
      await sleep(50);
    }
  })();
  const stop = async (): Promise<void> => {
    load.isOver = true;
    await running;
  };
  onTestFinished(stop);
  return { load, stop };
}

test.skipIf(lacks('etcd', 'openssl', 'kube-apiserver', 'kube-controller-manager'))(
  'Kubernetes is moved without a new list, and a watch misses no event',
  { timeout: 900_000 },
  async () => {
    // As kubeadm sets it. Without it, the watch of a quiet resource is behind the compaction whenever it reconnects.
    const isOld = /Version: 3\.[45]\./.test((await runProgram('etcd', ['--version'])).stdout);
    const flags = [`--${isOld ? 'experimental-' : ''}watch-progress-notify-interval=5s`];
    const etcd = await sideOfTest('etcd', { voters: 3, tls: true, flags });
    const ours = await sideOfTest('understudy', { voters: 3, tls: etcd.files ?? true, flags: ['--await-migration'] });
    await Promise.all([etcd.start(), ours.start()]);
    await says(startMigrate(etcd, ours), /In step/);
    const plane = new ControlPlane(etcd, (await freePorts(1))[0] as number);
    await plane.startApiServer([...etcd.cluster.endpoints, ...ours.cluster.endpoints]);
    const controllers = plane.startControllers();
    await plane.deploy('before');

    const events: { type: string; object: Item }[] = [];
    const watch = await plane.open(`${CONFIG_MAPS}?watch=1`);
    // It fails when the test ends the API server.
    createInterface({ input: watch })
      .on('line', (line) => events.push(JSON.parse(line)))
      .on('error', () => undefined);
    const { load, stop } = keepCreating(plane);
    await waitUntil('objects are created', () => load.created.length >= 100 || load.failures.length > 0, START_MS);
    const lists = await plane.lists();
    expect([lists > 40, load.failures]).toEqual([true, []]);

    const cutover = startMigrate(etcd, ours, 'cutover', etcd.stopFlag());
    const [, pause] = await says(cutover, /writes paused for (.* s)/, START_MS);
    const createdInEtcd = load.created.length;
    await plane.deploy('after');
    // Longer than the interval of compactions, after which a cache that was left behind would have to list.
    await waitUntil('objects are created again', () => load.created.length >= createdInEtcd + 300, START_MS);
    await stop();

    const stored: Item[] = JSON.parse(await plane.ask(CONFIG_MAPS)).items;
    const line = ({ metadata }: Item): string => `${metadata.name}@${metadata.resourceVersion}`;
    await expect
      .poll(() => events.map(({ type, object }) => `${type} ${line(object)}`).sort(), { timeout: 30_000 })
      .toEqual(stored.map((item) => `ADDED ${line(item)}`).sort());
    expect(stored.map(({ metadata }) => metadata.name)).toEqual(expect.arrayContaining(load.created));
    expect({ lists: await plane.lists(), watching: !watch.complete, controllers: controllers.running }).toEqual({
      lists,
      watching: true,
      controllers: true,
    });
    const longest = `${(load.longestMs / 1000).toFixed(1)} s`;
    console.log(
      `${events.length} events, ${lists} caches; writes paused for ${pause}, and for ${longest} at the API server`,
    );
  },
);
