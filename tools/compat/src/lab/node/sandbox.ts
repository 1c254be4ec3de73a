/** What the containers of a pod share: address, names, volumes, variables and the image. It starts commands in them. */
import { type ChildProcess, type StdioOptions, spawn } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { join } from 'node:path';
import type { KubeApi } from '@understudy/testbed';
import { type Container, prepareContainer } from '../../container-command.js';
import type { Image } from '../../container-image.js';
import type { Pod } from '../kube-objects.js';
import type { Network, PodDns, PodNetwork } from '../network.js';
import { environmentOf, expand } from './environment.js';
import { Volumes } from './volumes.js';

export interface SandboxDeps {
  readonly api: KubeApi;
  readonly network: Network;
  readonly pull: (name: string) => Image;
  readonly directory: string;
}

const UNITS: Readonly<Record<string, number>> = { '': 1, M: 1e6, Mi: 2 ** 20, G: 1e9, Gi: 2 ** 30 };

export class Sandbox {
  readonly volumes: Volumes;
  readonly #network: PodNetwork;
  readonly #container: Container;
  readonly #directory: string;

  /** Throws while a secret or a claim is missing. */
  static async make({ api, network, pull, directory }: SandboxDeps, pod: Pod, dns: PodDns): Promise<Sandbox> {
    const { metadata, spec } = pod;
    const image = pull(spec.containers[0].image);
    const [{ command = image.config.Entrypoint, args = [], volumeMounts = [], resources }] = spec.containers;
    const own = join(directory, 'pods', metadata.uid);
    mkdirSync(own, { recursive: true });
    const volumes = new Volumes(api, pod, own, join(directory, 'claims'));
    await volumes.make();
    const variables = await environmentOf(api, pod);
    const connected = await network.connect(metadata.namespace);
    const [user = 0, group = 0] = image.config.User.split(':').map(Number);
    const { runAsUser = user, runAsGroup, fsGroup, supplementalGroups = [] } = spec.securityContext;
    return new Sandbox(volumes, connected, own, {
      ...{ root: image.root, hostname: metadata.name, workingDir: image.config.WorkingDir },
      user: runAsUser,
      // A user whom the image does not know is in group 0, as on OpenShift.
      group: runAsGroup ?? (runAsUser === user ? group : 0),
      supplementaryGroups: supplementalGroups.concat(fsGroup ?? []),
      memoryBytes: bytesOf(resources.limits?.['memory']),
      environment: [...image.config.Env, ...Object.entries(variables).map((pair) => pair.join('='))],
      command: [...command, ...args].map((word) => expand(word, variables)),
      mounts: [
        ...Object.entries(nameFiles(pod, connected.address, dns)).map(([name, content]) => {
          writeFileSync(join(own, name), content);
          return { source: join(own, name), target: `/etc/${name}` };
        }),
        ...volumeMounts.map(({ name, mountPath, readOnly = false }) => {
          return { source: volumes.folders.get(name) as string, target: mountPath, readOnly };
        }),
      ],
    });
  }

  private constructor(volumes: Volumes, network: PodNetwork, directory: string, container: Container) {
    this.volumes = volumes;
    this.#network = network;
    this.#directory = directory;
    this.#container = container;
  }

  get address(): string {
    return this.#network.address;
  }

  get memoryBytes(): number {
    return this.#container.memoryBytes;
  }

  /** By default the container's own command. The only child of the result is process 1. */
  start(stdio: StdioOptions, command = this.#container.command): ChildProcess {
    return spawn('nsenter', prepareContainer(this.#network.file, { ...this.#container, command }), { stdio });
  }

  async remove(): Promise<void> {
    await this.#network.remove();
    rmSync(this.#directory, { recursive: true });
  }
}

function nameFiles({ metadata: { name, namespace }, spec }: Pod, address: string, { resolver, clusterDomain }: PodDns) {
  const domain = `${namespace}.svc.${clusterDomain}`;
  const names = spec.subdomain === undefined ? name : `${name}.${spec.subdomain}.${domain}\t${name}`;
  return {
    hosts: `127.0.0.1\tlocalhost\n${address}\t${names}\n`,
    'resolv.conf': `search ${domain} svc.${clusterDomain} ${clusterDomain}\nnameserver ${resolver}\noptions ndots:5\n`,
  };
}

function bytesOf(quantity = String(totalmem())): number {
  return Number.parseFloat(quantity) * (UNITS[quantity.replace(/^[\d.]+/, '')] as number);
}
