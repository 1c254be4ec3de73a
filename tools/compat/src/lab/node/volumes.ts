/** The volumes of one pod as folders, with the owners and modes that a kubelet gives them. */
import { chmodSync, chownSync, mkdirSync, mkdtempSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { KubeApi } from '@understudy/testbed';
import {
  type KeyedObject,
  type KubeObject,
  type Pod,
  type Projection,
  pathOf,
  secretText,
  type Texts,
  type Volume,
} from '../kube-objects.js';
import { fieldOf } from './environment.js';

export class Volumes {
  readonly #api: KubeApi;
  readonly #pod: Pod;
  readonly #directory: string;
  readonly #claims: string;
  /** By the name of the volume. */
  readonly folders = new Map<string, string>();

  /** `directory` ends with the pod. In `claims`, each claim has a folder under its uid, which outlives the pod. */
  constructor(api: KubeApi, pod: Pod, directory: string, claims: string) {
    this.#api = api;
    this.#pod = pod;
    this.#directory = directory;
    this.#claims = claims;
  }

  /** Throws while a secret or a claim is missing; it may be called again then. */
  async make(): Promise<void> {
    for (const volume of this.#pod.spec.volumes ?? []) this.folders.set(volume.name, await this.#folderOf(volume));
  }

  /** Replaces the files of the volumes that show this secret. */
  refresh(changed: KeyedObject): void {
    for (const { name, secret } of this.#pod.spec.volumes ?? []) {
      const folder = this.folders.get(name);
      if (folder === undefined || secret?.secretName !== changed.metadata.name) continue;
      this.#show(folder, filesOf(changed), secret.defaultMode);
    }
  }

  async #folderOf({ name, persistentVolumeClaim, secret, projected, emptyDir }: Volume): Promise<string> {
    if (persistentVolumeClaim !== undefined) {
      const { metadata } = await this.#get('persistentvolumeclaims', persistentVolumeClaim.claimName);
      return this.#makeFolder(join(this.#claims, metadata.uid), 0o2775);
    }
    const folder = this.#makeFolder(join(this.#directory, name), 0o2777);
    if (secret !== undefined) {
      this.#show(folder, filesOf(await this.#get('secrets', secret.secretName)), secret.defaultMode);
    } else if (projected !== undefined) {
      const sources = await Promise.all(projected.sources.map((source) => this.#project(source)));
      this.#show(folder, Object.assign({}, ...sources), projected.defaultMode);
    } else if (emptyDir === undefined) {
      throw new Error(`the lab does not know the kind of the volume ${name}`);
    }
    return folder;
  }

  async #project({ serviceAccountToken, configMap, downwardAPI }: Projection): Promise<Texts> {
    const { metadata, spec } = this.#pod;
    if (configMap !== undefined) return (await this.#get<KeyedObject>('configmaps', configMap.name)).data ?? {};
    if (serviceAccountToken === undefined) {
      return Object.fromEntries((downwardAPI?.items ?? []).map((one) => [one.path, fieldOf(this.#pod, one.fieldRef)]));
    }
    const { path, expirationSeconds } = serviceAccountToken;
    const boundObjectRef = { apiVersion: 'v1', kind: 'Pod', name: metadata.name, uid: metadata.uid };
    const { status } = await this.#api.call<{ status: { token: string } }>(
      'POST',
      `${pathOf('serviceaccounts', metadata.namespace, spec.serviceAccountName)}/token`,
      { spec: { expirationSeconds, boundObjectRef } },
    );
    return { [path]: status.token };
  }

  /** As the kubelet does it: each file is a link through `..data`, and one rename changes all of them. */
  #show(folder: string, files: Texts, mode: number): void {
    const version = this.#makeFolder(mkdtempSync(`${folder}/..version`), 0o2755);
    for (const [name, content] of Object.entries(files)) writeFileSync(join(version, name), content, { mode });
    replaceLink(folder, '..data', basename(version));
    for (const name of Object.keys(files)) replaceLink(folder, name, `..data/${name}`);
  }

  /** It belongs to root and to the pod's fsGroup, and so do files that are made in it. */
  #makeFolder(folder: string, mode: number): string {
    mkdirSync(folder, { recursive: true });
    chownSync(folder, 0, this.#pod.spec.securityContext.fsGroup ?? 0);
    chmodSync(folder, mode);
    return folder;
  }

  #get<T extends KubeObject>(collection: string, name: string): Promise<T> {
    return this.#api.call<T>('GET', pathOf(collection, this.#pod.metadata.namespace, name));
  }
}

function filesOf(secret: KeyedObject): Texts {
  return Object.fromEntries(Object.keys(secret.data ?? {}).map((key) => [key, secretText(secret, key)]));
}

function replaceLink(folder: string, name: string, target: string): void {
  symlinkSync(target, join(folder, '..next'));
  renameSync(join(folder, '..next'), join(folder, name));
}
