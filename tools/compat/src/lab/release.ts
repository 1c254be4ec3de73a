/** One release of the chart in a namespace of its own: the commands of a person, and what can be seen of the release. */
import { execFile } from 'node:child_process';
import { appendFileSync, readFileSync, symlinkSync } from 'node:fs';
import type { Agent } from 'node:https';
import { join } from 'node:path';
import { waitUntil } from '@understudy/testbed';
import { ROOT } from '../deploy-files.js';
import {
  isReady,
  type KeyedObject,
  type KubeObject,
  ordinalOf,
  type Pod,
  pathOf,
  type StatefulSet,
  secretText,
} from './kube-objects.js';
import type { Lab } from './lab.js';
import type { Tenant } from './node/kubelet.js';
import type { PodLife } from './node/pod-life.js';
import { askPeerPort, type PeerReport } from './peer-port.js';

/** From the root of the repository. */
export const CHART = 'deploy/helm/understudy';
/** Longer than the grace period. What has not happened by then would need a person. */
export const PATIENCE_MS = 200_000;

function setFlags(settings: readonly string[]): string {
  return settings.map((one) => `--set ${one}`).join(' ');
}

export class Release {
  readonly lab: Lab;
  readonly namespace: string;
  readonly tenant: Tenant;
  readonly #env: NodeJS.ProcessEnv;

  /** Its namespace admits only pods that keep to the strictest of Kubernetes' security standards. */
  static async inNewNamespace(lab: Lab, name: string): Promise<Release> {
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    await lab.plane.api.call('POST', '/api/v1/namespaces', { metadata: { name, labels } });
    return new Release(lab, name);
  }

  private constructor(lab: Lab, namespace: string) {
    this.lab = lab;
    this.namespace = namespace;
    this.tenant = lab.kubelet.tenant(namespace);
    this.#env = lab.environment(namespace);
    symlinkSync(join(ROOT, 'deploy'), join(this.tenant.logFolder, 'deploy'));
  }

  /** Runs commands in the log folder, which links to `deploy/`, and resolves to their output. Both are also in `commands.log`. */
  shell(script: string, timeout = 2 * PATIENCE_MS): Promise<string> {
    this.note(`$ ${script}`);
    const options = { cwd: this.tenant.logFolder, env: this.#env, timeout };
    return new Promise((resolve, reject) => {
      execFile('bash', ['--norc', '-euo', 'pipefail', '-c', script], options, (error, stdout, stderr) => {
        this.note(`${stdout}${stderr}`);
        if (error === null) resolve(stdout);
        else reject(new Error(`${script}: ${stderr}`));
      });
    });
  }

  /** Runs `ctl` in pod 0. */
  ctl(args: string): Promise<string> {
    return this.shell(`kubectl exec understudy-0 -- ctl ${args}`);
  }

  async scale(replicas: number): Promise<void> {
    await this.shell(`kubectl scale statefulset/understudy --replicas=${replicas}`);
  }

  /** Each setting as `--set` takes it. */
  async install(...settings: string[]): Promise<void> {
    await this.shell(`helm install understudy ${CHART} ${setFlags(settings)}`);
  }

  async upgrade(...settings: string[]): Promise<void> {
    await this.shell(
      `helm upgrade understudy ${CHART} --reset-then-reuse-values --force-conflicts ${setFlags(settings)}`,
    );
  }

  async discard(): Promise<void> {
    await this.shell('kubectl delete statefulset,service,pod --all --grace-period=1 --wait=false --ignore-not-found');
  }

  note(text: string): void {
    appendFileSync(join(this.tenant.logFolder, 'commands.log'), `${new Date().toISOString()} ${text.trim()}\n`);
  }

  /** In the order of their ordinals, with those that are being deleted. */
  get pods(): Pod[] {
    const pods = [...this.tenant.lives.values()].map(({ pod }) => pod).filter((pod) => ordinalOf(pod) >= 0);
    return pods.sort((one, other) => ordinalOf(one) - ordinalOf(other));
  }

  lifeOf(ordinal: number): PodLife | undefined {
    return this.tenant.find(`understudy-${ordinal}`);
  }

  /** Of the clients' service, or of one pod. */
  host(ordinal?: number): string {
    const name = ordinal === undefined ? 'understudy' : `understudy-${ordinal}.understudy-peers`;
    return `${name}.${this.namespace}.svc.${this.tenant.clusterDomain}`;
  }

  /** The client URL of the service, or of one pod. */
  endpoint(ordinal?: number): string {
    return `https://${this.host(ordinal)}:2379`;
  }

  /** Creates a claim that all pods can mount. It has the release's instance label, as under a parent chart. */
  async createClaim(name: string): Promise<void> {
    await this.lab.plane.api.call('POST', `/api/v1/namespaces/${this.namespace}/persistentvolumeclaims`, {
      metadata: { name, labels: { 'app.kubernetes.io/instance': 'understudy' } },
      spec: { accessModes: ['ReadWriteMany'], resources: { requests: { storage: '8Gi' } } },
    });
  }

  async volumeFolder(ordinal: number): Promise<string> {
    const path = pathOf('persistentvolumeclaims', this.namespace, `data-understudy-${ordinal}`);
    const { metadata } = await this.lab.plane.api.call<KubeObject>('GET', path);
    return join(this.lab.directory, 'claims', metadata.uid);
  }

  statefulSet(): Promise<StatefulSet> {
    return this.lab.plane.api.call('GET', `/apis/apps/v1/namespaces/${this.namespace}/statefulsets/understudy`);
  }

  /** A field of the cluster record. */
  recorded(field: string): Promise<string> {
    return this.shell(`kubectl get configmap understudy-cluster -o jsonpath={.data.${field}}`);
  }

  async secret(name: string, key: string): Promise<string> {
    return secretText(await this.lab.plane.api.call<KeyedObject>('GET', pathOf('secrets', this.namespace, name)), key);
  }

  /** Throws with the state of the pods if it takes too long. */
  async until(what: string, probe: () => Promise<boolean> | boolean): Promise<void> {
    await waitUntil(what, probe, PATIENCE_MS, 500).catch(({ message, cause }: Error) => {
      const pods = this.pods.map((pod) => `${ordinalOf(pod)} ${isReady(pod) ? 'ready' : 'not ready'}`);
      throw new Error(`${message}; pods: ${pods.join(', ')}${cause === undefined ? '' : `; ${cause}`}`);
    });
  }

  started(...ordinals: number[]): Promise<void> {
    return this.until(`pods ${ordinals} have started`, () => ordinals.every((one) => this.lifeOf(one)?.hasStarted));
  }

  stopped(): Promise<void> {
    return this.until('all pods are gone', () => this.pods.length === 0);
  }

  /** Resolves when the pod's log, or its answer to a probe, matches. Earlier pods of that name count too. */
  says(ordinal: number, pattern: RegExp): Promise<void> {
    const file = join(this.tenant.logFolder, `understudy-${ordinal}.log`);
    return this.until(`pod ${ordinal} says ${pattern}`, () => pattern.test(readFileSync(file, 'utf8')));
  }

  /** All that a person sees: there are as many pods as wanted, and each is of the newest template and ready. */
  rolledOut(): Promise<void> {
    return this.until('all pods are ready', async () => {
      if (!this.pods.every(isReady)) return false;
      const { metadata, spec, status } = await this.statefulSet();
      const isDone = (pod: Pod): boolean =>
        isReady(pod) && pod.metadata.labels?.['controller-revision-hash'] === status.updateRevision;
      const { pods } = this;
      return status.observedGeneration === metadata.generation && pods.length === spec.replicas && pods.every(isDone);
    });
  }

  /** Resolves when pod 0 knows exactly these pods as voters. */
  voters(...ordinals: number[]): Promise<void> {
    return this.until(`the voters are ${ordinals}`, async () => {
      const voters = (await this.report(0)).members.filter(({ isLearner }) => !isLearner);
      const found = voters.map(({ peerUrls }) => /-(\d+)\./.exec(String(peerUrls))?.[1]).sort();
      if (String(found) !== String(ordinals)) throw new Error(`they are ${found}`);
      return true;
    });
  }

  async report(ordinal: number, agent: Agent | false = false): Promise<PeerReport> {
    const sandbox = this.lifeOf(ordinal)?.sandbox;
    if (sandbox == null) throw new Error(`pod ${ordinal} has not started`);
    return askPeerPort(sandbox, this.host(ordinal), agent);
  }
}
