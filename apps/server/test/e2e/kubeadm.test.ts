/**
 * The command line that kubeadm 1.37 writes for etcd, in the order in which it builds a control plane: one member, then
 * another one as a learner that is promoted. Its probes ask the metrics port.
 */
import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Authority, freePorts, type KeyPair, lacks, SERVER_BIN, ServerProcess, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

interface Node {
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  readonly metricsUrl: string;
  readonly process: ServerProcess;
}

/** Stands for the node's own address. macOS has only one IPv4 address on loopback. */
const SECOND_HOST = process.platform === 'darwin' ? '[::1]' : '127.0.0.2';
const GOOD = { '/livez': 200, '/readyz': 200, '/health': 200 };
const ALIVE = { '/livez': 200, '/readyz': 503, '/health': 503 };

describe.skipIf(lacks('openssl'))("a member with kubeadm's command line", { timeout: 180_000 }, () => {
  let directory: string;
  let authority: Authority;
  let shown: KeyPair;
  let first: Node;
  let second: Node;

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'kubeadm-test-'));
    authority = new Authority(directory);
    shown = authority.sign('node');
    const ports = await freePorts(6);
    const node = (name: string, [client, peer, metrics]: readonly number[], others: readonly Node[]): Node => {
      const urls = {
        clientUrl: `https://127.0.0.1:${client}`,
        peerUrl: `https://127.0.0.1:${peer}`,
        metricsUrl: `http://127.0.0.1:${metrics}`,
      };
      const initial = [...others, { name, ...urls }].map((one) => `${one.name}=${one.peerUrl}`);
      const flags = [
        `--advertise-client-urls=${urls.clientUrl}`,
        `--cert-file=${shown.certFile}`,
        '--client-cert-auth=true',
        `--data-dir=${join(directory, name)}`,
        '--feature-gates=InitialCorruptCheck=true',
        `--initial-advertise-peer-urls=${urls.peerUrl}`,
        `--initial-cluster=${initial.join(',')}`,
        ...(others.length === 0 ? [] : ['--initial-cluster-state=existing']),
        `--key-file=${shown.keyFile}`,
        `--listen-client-urls=https://127.0.0.1:${client},https://${SECOND_HOST}:${client}`,
        `--listen-metrics-urls=${urls.metricsUrl}`,
        `--listen-peer-urls=${urls.peerUrl}`,
        `--name=${name}`,
        `--peer-cert-file=${shown.certFile}`,
        '--peer-client-cert-auth=true',
        `--peer-key-file=${shown.keyFile}`,
        `--peer-trusted-ca-file=${authority.caFile}`,
        '--snapshot-count=10000',
        `--trusted-ca-file=${authority.caFile}`,
        '--watch-progress-notify-interval=5s',
      ];
      return { name, ...urls, process: new ServerProcess(process.execPath, [SERVER_BIN, ...flags]) };
    };
    first = node('node-1', ports.slice(0, 3), []);
    second = node('node-2', ports.slice(3), [first]);
    first.process.start();
  });

  afterAll(async () => {
    await Promise.all([first, second].map((node) => node?.process.stop()));
    await rm(directory, { recursive: true, force: true });
  });

  /** The status of each probe; null while no process listens. */
  async function probes({ metricsUrl }: Node): Promise<Record<string, number> | null> {
    try {
      const asked = Object.keys(GOOD).map(async (path) => [path, (await fetch(`${metricsUrl}${path}`)).status]);
      return Object.fromEntries(await Promise.all(asked));
    } catch {
      return null;
    }
  }

  function become(node: Node, expected: Readonly<Record<string, number>>): Promise<unknown> {
    return waitUntil(`${node.name} answers ${JSON.stringify(expected)}`, async () => {
      const found = await probes(node);
      return found !== null && Object.entries(expected).every(([path, status]) => found[path] === status);
    });
  }

  const text = async ({ metricsUrl }: Node, path: string): Promise<string> =>
    (await fetch(`${metricsUrl}${path}`)).text();

  function call({ clientUrl }: Node, path: string, body: object): Promise<Record<string, unknown>> {
    const files = { ca: authority.caFile, cert: shown.certFile, key: shown.keyFile };
    const tls = Object.fromEntries(Object.entries(files).map(([name, file]) => [name, readFileSync(file)]));
    return new Promise((resolve, reject) => {
      const asked = request(`${clientUrl}/v3/${path}`, { method: 'POST', agent: false, ...tls }, async (response) => {
        const pieces = await response.toArray();
        resolve(JSON.parse(Buffer.concat(pieces).toString()));
      });
      asked.on('error', reject);
      asked.end(JSON.stringify(body));
    });
  }

  it('starts, and is live and ready', async () => {
    await become(first, GOOD);
    expect(await call(first, 'kv/put', { key: 'aw==', value: 'dg==' })).toHaveProperty('header');
  });

  it('as a learner is live and not ready, until it is promoted', async () => {
    const added = await call(first, 'cluster/member/add', { peerURLs: [second.peerUrl], isLearner: true });
    second.process.start();
    await become(second, ALIVE);
    await waitUntil('the learner says so', async () =>
      /^\[-\]non_learner failed/m.test(await text(second, '/readyz?verbose')),
    );
    const { ID } = added['member'] as { ID: string };
    await waitUntil('the promotion', async () => 'members' in (await call(first, 'cluster/member/promote', { ID })));
    await become(second, GOOD);
  });

  it('without space is live and ready, and not healthy', async () => {
    const { header } = await call(first, 'maintenance/status', {});
    const alarm = { alarm: 'NOSPACE', memberID: (header as { member_id: string }).member_id };
    await call(first, 'maintenance/alarm', { action: 'ACTIVATE', ...alarm });
    for (const node of [first, second]) await become(node, { '/livez': 200, '/readyz': 200, '/health': 503 });
    await call(first, 'maintenance/alarm', { action: 'DEACTIVATE', ...alarm });
    for (const node of [first, second]) await become(node, GOOD);
  });

  it('without a leader is live and not ready', async () => {
    await first.process.end('SIGKILL');
    await become(second, ALIVE);
    await waitUntil('the reason', async () => /RAFT NO LEADER/.test(await text(second, '/readyz')));
  });

  it('that starts is live and not ready', async () => {
    await second.process.end('SIGKILL');
    second.process.start();
    // For some seconds it looks for the other one, to compare their keys before it serves.
    await become(second, ALIVE);
    expect(await text(second, '/readyz')).toContain('starting');
    first.process.start();
    for (const node of [first, second]) await become(node, GOOD);
  });
});
