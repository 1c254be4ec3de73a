/** Runs `helm template`, either offline or against a read-only API on loopback that answers the chart's lookups. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { devNull } from 'node:os';
import { promisify } from 'node:util';
import { parseAllDocuments } from 'yaml';
import { deployPath } from '../src/deploy-files.js';

// biome-ignore lint/suspicious/noExplicitAny: the tests reach into objects of many kinds
export type Manifest = any;

export interface RenderOptions {
  readonly release?: string;
  readonly chart?: string;
  readonly flags?: readonly string[];
  /** What `lookup` finds. Without it, there is no `lookup`. */
  readonly installed?: readonly Manifest[];
}

export const CHART = deployPath('helm/understudy');

const KINDS: Readonly<Record<string, readonly string[]>> = {
  v1: ['ConfigMap', 'PersistentVolumeClaim', 'Pod', 'Secret', 'Service', 'ServiceAccount'],
  'apps/v1': ['StatefulSet'],
  'policy/v1': ['PodDisruptionBudget'],
  'rbac.authorization.k8s.io/v1': ['Role', 'RoleBinding'],
};

const DISCOVERY: Readonly<Record<string, object>> = {
  '/version': { major: '1', minor: '34', gitVersion: 'v1.34.0' },
  '/api': { versions: ['v1'] },
  '/apis': {
    groups: ['apps', 'policy', 'rbac.authorization.k8s.io'].map((name) => ({
      name,
      versions: [{ groupVersion: `${name}/v1`, version: 'v1' }],
    })),
  },
};

const SERVER_MODE = ['--dry-run=server', '--disable-openapi-validation', '--take-ownership'];

/** Rejects with Helm's error output. */
export async function helm(...args: string[]): Promise<string> {
  const run = promisify(execFile)('helm', args, {
    env: { ...process.env, KUBECONFIG: devNull, KUBECACHEDIR: devNull },
  });
  return (await run.catch(({ stdout, stderr }) => Promise.reject(new Error(stdout + stderr)))).stdout;
}

export async function render(settings = '', options: RenderOptions = {}): Promise<Manifest[]> {
  const { release = 'understudy', chart = CHART, flags = [], installed } = options;
  const api = createServer(({ url = '' }, response) => {
    const body = answer(url.replace(/\?.*/, ''), installed ?? []);
    response.writeHead(body === undefined ? 404 : 200, { 'content-type': 'application/json' });
    response.end(JSON.stringify(body));
  });
  await once(api.listen(0, '127.0.0.1'), 'listening');
  try {
    const server = `--kube-apiserver=http://127.0.0.1:${(api.address() as AddressInfo).port}`;
    const mode = installed === undefined ? [] : SERVER_MODE;
    const text = await helm('template', release, chart, server, ...mode, `--set=${settings}`, ...flags);
    return parseAllDocuments(text).map((document) => document.toJS());
  } finally {
    api.close();
  }
}

function answer(path: string, objects: readonly Manifest[]): object | undefined {
  const plural = (kind: string): string => `${kind.toLowerCase()}s`;
  if (path in DISCOVERY) return DISCOVERY[path];
  const groupVersion = path.replace(/^\/apis?\//, '');
  const kinds = KINDS[groupVersion];
  if (kinds !== undefined)
    return { groupVersion, resources: kinds.map((kind) => ({ kind, name: plural(kind), namespaced: true })) };
  const [, collection, name] = /\/namespaces\/default\/(\w+)(?:\/(.+))?$/.exec(path) ?? [];
  const items = objects.filter(({ kind }) => plural(kind) === collection);
  if (name === undefined) return { apiVersion: 'v1', kind: 'List', items };
  return items.find(({ metadata }) => metadata.name === name);
}
