/**
 * Kubernetes' own programs: the API server on an etcd, the controllers that a StatefulSet needs, kube-proxy and CoreDNS.
 * They end with the process namespace of the lab.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type KeyPair, KubeAccess, type KubeApi, waitUntil } from '@understudy/testbed';
import { API_PORT, API_SERVICE_ADDRESS, CLUSTER_DOMAINS, NODE_ADDRESS, RESOLVERS, SERVICE_RANGE } from './network.js';

const STORE_URL = 'http://127.0.0.1:2379';
const START_MS = 300_000;
const CONTROLLERS = [
  ...['statefulset', 'endpointslice', 'disruption', 'garbagecollector', 'pvc-protection'],
  ...['serviceaccount', 'root-ca-cert-publisher'],
];
const FEATURES = [
  // A pod gets the zone of its node as a label. From Kubernetes 1.35 on, that is the default.
  'PodTopologyLabelsAdmission=true',
  // "kubectl exec" then reaches the stand-in for the kubelet as a WebSocket, not as SPDY.
  'TranslateStreamCloseWebsocketRequests=false',
];

export class ControlPlane {
  readonly api: KubeApi;
  /** For the address of the nodes. */
  readonly certificate: KeyPair;
  readonly #directory: string;
  readonly #access: KubeAccess;
  #apiServer: ChildProcess | null = null;

  constructor(directory: string) {
    this.#directory = directory;
    this.#access = new KubeAccess(directory, [NODE_ADDRESS, API_SERVICE_ADDRESS], API_PORT);
    this.api = this.#access.api;
    this.certificate = this.#access.certificate;
  }

  async start(): Promise<void> {
    const store = [`--listen-client-urls=${STORE_URL}`, `--advertise-client-urls=${STORE_URL}`];
    this.#run('etcd', [`--data-dir=${this.#at('etcd')}`, ...store, '--unsafe-no-fsync']);
    await this.#startApiServer();
    const kubeconfig = this.kubeconfig('default');
    this.#run('kube-controller-manager', [
      ...[`--kubeconfig=${kubeconfig}`, '--secure-port=0', '--leader-elect=false', `--controllers=${CONTROLLERS}`],
      ...[`--root-ca-file=${this.#access.caFile}`, '--kube-api-qps=200', '--kube-api-burst=300'],
    ]);
    // With these zeros it changes no setting of the kernel.
    this.#run('kube-proxy', [
      ...[`--kubeconfig=${kubeconfig}`, '--proxy-mode=nftables', '--hostname-override=node-a', '--oom-score-adj=0'],
      ...[
        '--conntrack-max-per-core=0',
        '--conntrack-tcp-timeout-established=0',
        '--conntrack-tcp-timeout-close-wait=0',
      ],
    ]);
    const domains = Object.values(CLUSTER_DOMAINS).join(' ');
    const zone = (address: string, cache: string): string =>
      `.:53 {\n bind ${address}\n kubernetes ${domains} {\n  kubeconfig ${kubeconfig}\n  ttl 30\n }\n ${cache}\n}\n`;
    writeFileSync(this.#at('Corefile'), zone(RESOLVERS.fresh, '') + zone(RESOLVERS.cached, 'cache 30'));
    this.#run('coredns', ['-conf', this.#at('Corefile')]);
  }

  /** Writes a file for helm and kubectl, in which this is the current namespace. */
  kubeconfig(namespace: string): string {
    return this.#access.kubeconfig(namespace);
  }

  /** Kills the API server, and starts it again after `during`. */
  async withoutApiServer(during: () => Promise<void>): Promise<void> {
    const server = this.#apiServer as ChildProcess;
    server.kill('SIGKILL');
    await once(server, 'exit');
    await during().finally(() => this.#startApiServer());
  }

  async #startApiServer(): Promise<void> {
    this.#apiServer = this.#run('kube-apiserver', [
      ...this.#access.serverFlags,
      ...[`--etcd-servers=${STORE_URL}`, `--feature-gates=${FEATURES}`, `--service-cluster-ip-range=${SERVICE_RANGE}`],
      // OpenShift enables the second one.
      '--enable-admission-plugins=PodTopologyLabels,OwnerReferencesPermissionEnforcement',
    ]);
    await waitUntil('the API server is ready', () => this.api.call('GET', '/readyz'), START_MS, 500);
  }

  #run(program: string, args: readonly string[]): ChildProcess {
    const log = openSync(this.#at(`${program}.log`), 'a');
    return spawn(program, args, { stdio: ['ignore', log, log] });
  }

  #at(name: string): string {
    return join(this.#directory, name);
  }
}
