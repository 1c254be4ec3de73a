/**
 * A stand-in for the scheduler and for the kubelets of three nodes, one in each of three zones. A real kubelet needs a
 * container runtime and control groups, which a test cannot count on.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { type KeyedObject, ordinalOf, type Pod } from '../kube-objects.js';
import { CLUSTER_DOMAINS, NODE_ADDRESS, RESOLVERS } from '../network.js';
import { PodLife } from './pod-life.js';
import type { SandboxDeps } from './sandbox.js';

export const KUBELET_PORT = 10_250;
const ZONES = ['a', 'b', 'c'];

/** The pods of one namespace, and what a scenario does to them. */
export class Tenant {
  /** Those that the API has, by uid. */
  readonly lives = new Map<string, PodLife>();
  /** Also those that are gone. */
  readonly everLived: PodLife[] = [];
  /** Ordinals of pods that stay Pending. */
  readonly held = new Set<number>();
  /** For pods that are created from now on. */
  resolver: string = RESOLVERS.fresh;
  clusterDomain: string = CLUSTER_DOMAINS.usual;
  /** It has a file for each name of a pod. */
  readonly logFolder: string;

  constructor(logFolder: string) {
    this.logFolder = logFolder;
    mkdirSync(logFolder, { recursive: true });
  }

  find(name: string): PodLife | undefined {
    return [...this.lives.values()].find(({ pod }) => pod.metadata.name === name);
  }
}

export class Kubelet {
  readonly #deps: SandboxDeps;
  readonly #tenants = new Map<string, Tenant>();

  constructor(deps: SandboxDeps) {
    this.#deps = deps;
  }

  async start(): Promise<void> {
    const { api } = this.#deps;
    for (const zone of ZONES) {
      const name = `node-${zone}`;
      await api.call('POST', '/api/v1/nodes', {
        metadata: { name, labels: { 'kubernetes.io/hostname': name, 'topology.kubernetes.io/zone': `zone-${zone}` } },
        status: {
          addresses: [{ type: 'InternalIP', address: NODE_ADDRESS }],
          daemonEndpoints: { kubeletEndpoint: { Port: KUBELET_PORT } },
        },
      });
    }
    void api.follow<Pod>('/api/v1/pods', (pod, isGone) => this.#podChanged(pod, isGone));
    void api.follow<KeyedObject>('/api/v1/secrets', (secret) => {
      for (const { sandbox } of this.tenant(secret.metadata.namespace).lives.values()) sandbox?.volumes.refresh(secret);
    });
  }

  tenant(namespace: string): Tenant {
    const tenant = this.#tenants.get(namespace) ?? new Tenant(join(this.#deps.directory, 'logs', namespace));
    this.#tenants.set(namespace, tenant);
    return tenant;
  }

  #podChanged(pod: Pod, isGone: boolean): void {
    const { namespace, uid, deletionTimestamp, deletionGracePeriodSeconds = 0 } = pod.metadata;
    const tenant = this.tenant(namespace);
    const life = tenant.lives.get(uid) ?? this.#admit(tenant, pod);
    life.pod = pod;
    if (isGone || deletionTimestamp !== undefined) life.end(deletionGracePeriodSeconds);
    if (isGone) tenant.lives.delete(uid);
  }

  #admit(tenant: Tenant, pod: Pod): PodLife {
    const ordinal = ordinalOf(pod);
    const life = new PodLife(this.#deps, pod, {
      node: `node-${ZONES[ordinal % ZONES.length] ?? ZONES[0]}`,
      resolver: tenant.resolver,
      clusterDomain: tenant.clusterDomain,
      logFile: join(tenant.logFolder, `${pod.metadata.name}.log`),
      isHeld: () => tenant.held.has(ordinal),
    });
    tenant.lives.set(pod.metadata.uid, life);
    tenant.everLived.push(life);
    void life.live();
    return life;
  }
}
