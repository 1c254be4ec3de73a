/** Kubernetes' API server, controllers and scheduler on loopback, with a cluster as their store. */
import { join } from 'node:path';
import { freePorts, KubeAccess, type KubeApi, ServerProcess, type TestCluster, waitUntil } from '@understudy/testbed';
import { urlOf } from '../measure.js';
import type { Defer } from '../together/spans.js';

export const PROGRAMS = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;
type Program = (typeof PROGRAMS)[number];

const STEP_TIMEOUT_MS = 300_000;
const POLL_MS = 250;
const CLIENT_FLAGS = [
  ...['--secure-port=0', '--kube-api-qps=200', '--kube-api-burst=300'],
  // Renewed as often as usual, but not lost on a saturated machine.
  ...['--leader-elect-lease-duration=120s', '--leader-elect-renew-deadline=90s'],
];

export class ControlPlane {
  readonly api: KubeApi;
  readonly #defer: Defer;
  readonly #processes = new Map<Program, ServerProcess>();

  /** The cluster must have TLS. Resolves when pods can be created. */
  static async start({ ca, directory, members }: TestCluster, defer: Defer): Promise<ControlPlane> {
    if (ca === null) throw new Error('the store of a control plane needs TLS');
    const [port] = (await freePorts(1)) as [number];
    const access = new KubeAccess(directory, ['127.0.0.1'], port);
    const plane = new ControlPlane(access.api, defer);
    plane.#run('kube-apiserver', [
      ...access.serverFlags,
      ...[`--etcd-servers=${members.map(urlOf)}`, `--etcd-cafile=${ca.caFile}`, '--etcd-compaction-interval=60s'],
      '--service-cluster-ip-range=10.96.0.0/16',
      // A loopback address cannot be the endpoint of a service.
      ...['--advertise-address=127.0.0.1', '--endpoint-reconciler-type=none'],
    ]);
    await plane.until('the API server is ready', () => plane.api.call('GET', '/readyz'));
    const flags = [`--kubeconfig=${access.kubeconfig('default')}`, ...CLIENT_FLAGS];
    plane.#run('kube-scheduler', flags);
    plane.#run('kube-controller-manager', [
      ...flags,
      ...[`--root-ca-file=${access.caFile}`, `--flex-volume-plugin-dir=${join(directory, 'volume-plugins')}`],
      '--node-monitor-grace-period=15m',
    ]);
    const account = '/api/v1/namespaces/default/serviceaccounts/default';
    await plane.until('the controllers run', () => plane.api.call('GET', account));
    return plane;
  }

  private constructor(api: KubeApi, defer: Defer) {
    this.api = api;
    this.#defer = defer;
  }

  /** Like `waitUntil`, but throws at once if a program has exited. */
  async until(what: string, probe: () => unknown): Promise<void> {
    const anyExited = (): boolean => [...this.#processes.values()].some(({ running }) => !running);
    await waitUntil(what, () => anyExited() || probe(), STEP_TIMEOUT_MS, POLL_MS);
    this.check();
  }

  /** Throws if a program has exited. */
  check(): void {
    for (const [program, { running, output }] of this.#processes) {
      if (!running) throw new Error(`${program} has exited\n${output}`);
    }
  }

  #run(program: Program, flags: readonly string[]): void {
    const process = new ServerProcess(program, flags);
    process.start();
    this.#processes.set(program, process);
    this.#defer(() => process.end('SIGKILL'));
  }
}
