import { delimiter } from 'node:path';
import { etcdTools, lacks, type ServerKind, TestCluster, waitUntil } from '@understudy/testbed';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { base64, jsonCall } from '../json-call.js';
import { absentMetrics } from '../telemetry/absent-metrics.js';

interface Metric {
  type: string;
  readonly labels: Set<string>;
}

/** Of the libraries that a Go program has. */
const OF_GO = /^(?:go|promhttp|process)_/;
/** Of the text form itself. */
const FORM = new Set(['le', 'quantile']);

function parse(text: string, into: Map<string, Metric>): void {
  let current: Metric = { type: '', labels: new Set() };
  for (const line of text.split('\n')) {
    const [, name, type] = /^# TYPE (\S+) (\S+)/.exec(line) ?? [];
    if (name !== undefined && type !== undefined) {
      current = into.get(name) ?? { type, labels: new Set() };
      into.set(name, current);
    } else if (!line.startsWith('#')) {
      for (const [, label] of line.matchAll(/(\w+)="/g))
        if (!FORM.has(label as string)) current.labels.add(label as string);
    }
  }
}

async function post(url: string, path: string, body: object): Promise<Record<string, unknown>> {
  const { status, body: answer } = await jsonCall(url, `/v3/${path}`, body);
  expect(status, path).toBe(200);
  return answer;
}

/** Something of everything that clients do. */
async function use(cluster: TestCluster): Promise<void> {
  const [first, ...others] = cluster.endpoints as [string, ...string[]];
  const key = base64('key');
  const { ID: lease } = await post(first, 'lease/grant', { TTL: '100' });
  for (let i = 0; i < 5; i++) await post(first, 'kv/put', { key, value: base64(String(i)), lease });
  for (const url of [first, ...others]) await post(url, 'kv/range', { key });
  await post(first, 'kv/txn', { success: [{ request_put: { key, value: key } }] });
  await post(first, 'kv/compaction', { revision: '4', physical: true });
  await post(first, 'maintenance/hashkv', {});
  await post(first, 'lease/revoke', { ID: lease });
  for (const probe of ['health', 'livez', 'readyz']) await fetch(`${first}/${probe}`);
}

let cluster: TestCluster | null = null;

afterEach(async () => {
  vi.unstubAllEnvs();
  await cluster?.stop();
});

/** Of all members together. */
async function metricsOf(kind: ServerKind): Promise<Map<string, Metric>> {
  cluster = await TestCluster.start({ kind, flags: ['--metrics=extensive'] });
  const { endpoints } = cluster;
  await use(cluster);
  const metrics = new Map<string, Metric>();
  await waitUntil('a measured round trip to a peer', async () => {
    for (const url of endpoints) parse(await (await fetch(`${url}/metrics`)).text(), metrics);
    return metrics.get('etcd_network_peer_round_trip_time_seconds')?.labels.has('To');
  });
  await cluster.stop();
  cluster = null;
  return metrics;
}

describe.skipIf(lacks('go'))('beside etcd 3.7', () => {
  it('each metric is here with its type and labels, or is left out for a reason', { timeout: 900_000 }, async () => {
    vi.stubEnv('PATH', `${await etcdTools()}${delimiter}${process.env['PATH']}`);
    const theirs = await metricsOf('etcd');
    const ours = await metricsOf('understudy');
    const absent = new Set(await absentMetrics());
    const differences: string[] = [];
    for (const [name, { type, labels }] of theirs) {
      if (OF_GO.test(name) || absent.has(name)) continue;
      const own = ours.get(name);
      const missing = [...labels].filter((label) => own?.labels.has(label) !== true);
      if (own === undefined) differences.push(`${name} is missing`);
      else if (own.type !== type) differences.push(`${name} is a ${own.type}, in etcd a ${type}`);
      else if (missing.length > 0) differences.push(`${name} lacks ${missing}`);
    }
    expect(differences).toEqual([]);
    expect(theirs.size).toBeGreaterThan(100);
  });
});
