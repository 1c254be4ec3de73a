/**
 * The cluster record: a ConfigMap that says which cluster the volumes of a StatefulSet hold, also while no pod runs. The
 * pods create it, so that neither Helm nor a GitOps tool resets it.
 */
import { parseBoolean } from '../config/flags/flag.js';
import type { StatefulSetConfig } from '../config/pod-options.js';
import type { ApiAnswer, KubernetesApi, Patch } from './api.js';
import { Denial } from './denial.js';

/** Argo CD may take an object with the label `app.kubernetes.io/instance` for one that was removed from its manifests. */
const ANNOTATIONS = {
  'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
  'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
} as const;

export type Labels = Readonly<Record<string, string>>;

export interface ClusterRecord {
  readonly clusterId: string;
  /** The ordinals of the pods that vote, ascending. */
  readonly voters: readonly number[];
  readonly failureTolerance: number;
  /** The uid of the StatefulSet, if the record is to be deleted with it, as the volumes are. */
  readonly ownerUid: string | undefined;
  /** Those of the volume claims, so that one selector finds all that is left of a store. */
  readonly labels?: Labels | undefined;
  /** Whether the store uses its `StorageDefaults`. It outlasts a recovery and a restore. */
  readonly storageDefaults?: boolean | undefined;
}

export type RecordReading =
  | FoundRecord
  /** With `version`, the ConfigMap exists and names no cluster. */
  | { readonly kind: 'absent'; readonly version?: string; readonly storageDefaults?: boolean | undefined }
  /** The Role has no rule for it. Such pods work without a record. */
  | { readonly kind: 'forbidden' }
  | { readonly kind: 'unknown'; readonly cause: string };

export interface FoundRecord extends ClusterRecord {
  readonly kind: 'found';
  /** `metadata.resourceVersion` */
  readonly version: string;
  /** The namespace in which it was written, if that is not the pod's. */
  readonly copiedFrom: string | null;
}

interface ConfigMap {
  readonly metadata?: {
    readonly resourceVersion?: string;
    readonly labels?: Labels;
    readonly ownerReferences?: readonly { uid: string }[];
  };
  readonly data?: Readonly<Record<string, string>>;
}

export const NOT_READ: RecordReading = { kind: 'unknown', cause: 'it has not been asked yet' };

export function recordName({ name }: StatefulSetConfig): string {
  return `${name}-cluster`;
}

/** The command that gives up the recorded cluster, for messages. */
export function deleteCommand(pod: StatefulSetConfig): string {
  return `"kubectl delete configmap ${recordName(pod)}"`;
}

export function isUpToDate(reading: RecordReading, record: ClusterRecord): boolean {
  return (
    reading.kind === 'found' &&
    reading.copiedFrom === null &&
    reading.clusterId === record.clusterId &&
    reading.voters.join() === record.voters.join() &&
    reading.failureTolerance === record.failureTolerance &&
    reading.ownerUid === record.ownerUid &&
    reading.storageDefaults === record.storageDefaults &&
    Object.entries(record.labels ?? {}).every(([name, value]) => reading.labels?.[name] === value)
  );
}

export class RecordStore {
  readonly #api: KubernetesApi;
  readonly #pod: StatefulSetConfig;
  readonly #denial = new Denial();

  constructor(api: KubernetesApi, pod: StatefulSetConfig) {
    this.#api = api;
    this.#pod = pod;
  }

  /** Never rejects. */
  read(): Promise<RecordReading> {
    return this.#denial
      .observe(this.#api.request('configmaps', recordName(this.#pod)))
      .then((answer) => readingIn(answer, this.#denial))
      .catch((error: Error) => ({ kind: 'unknown', cause: error.message }));
  }

  /**
   * Replaces `version` of the record, or creates it if that is undefined. Resolves with false if another pod has written
   * first. Rejects with a message for the operator.
   */
  async write(record: ClusterRecord, version: string | undefined): Promise<boolean> {
    return this.#patch(patchOf(this.#pod, await this.#api.namespace(), record, version));
  }

  /** Sets `storageDefaults` alone, unless it has a value. Rejects with a message for the operator. */
  async markStorageDefaults(): Promise<void> {
    const metadata = { name: recordName(this.#pod) };
    const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { storageDefaults: 'true' } };
    await this.#patch({ type: 'apply-patch+yaml', fieldManager: 'understudy', body });
  }

  async #patch(patch: Patch): Promise<boolean> {
    const { status } = await this.#api.request('configmaps', recordName(this.#pod), patch);
    if (status === 200 || status === 201) return true;
    if (status === 404 || status === 409) return false;
    const advice =
      status === 403
        ? '; the service account needs the verbs "create" and "patch" on it, and "delete" to change its owner'
        : '';
    throw new Error(`the API answers with status ${status}${advice}`);
  }
}

/**
 * A Role can limit `create` to one name only for a server-side apply. Each cluster is a field manager of its own, so the
 * second of two clusters that both found no record gets a conflict.
 */
function patchOf(pod: StatefulSetConfig, namespace: string, record: ClusterRecord, version: string | undefined): Patch {
  const { clusterId, voters, failureTolerance, ownerUid: uid, labels, storageDefaults } = record;
  const ownerReferences =
    uid === undefined ? [] : [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: pod.name, uid }];
  return {
    type: version === undefined ? 'apply-patch+yaml' : 'merge-patch+json',
    fieldManager: `understudy-${clusterId}`,
    body: {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: recordName(pod), resourceVersion: version, ownerReferences, labels, annotations: ANNOTATIONS },
      data: {
        clusterId,
        namespace,
        voters: voters.join(),
        failureTolerance: String(failureTolerance),
        storageDefaults: storageDefaults?.toString(),
      },
    },
  };
}

function readingIn({ status, json, namespace: own }: ApiAnswer, denial: Denial): RecordReading {
  if (status === 404) return { kind: 'absent' };
  if (status === 403 && denial.isLasting) return { kind: 'forbidden' };
  if (status !== 200) return { kind: 'unknown', cause: `the API answers with status ${status}` };
  const { metadata, data } = (json ?? {}) as ConfigMap;
  const version = metadata?.resourceVersion ?? '';
  const { clusterId = '', namespace = own, voters = '', failureTolerance } = data ?? {};
  const storageDefaults = parseBoolean(data?.['storageDefaults'] ?? '') ?? undefined;
  if (clusterId === '') return { kind: 'absent', version, storageDefaults };
  return {
    kind: 'found',
    version,
    clusterId,
    copiedFrom: namespace === own ? null : namespace,
    voters: /^\d{1,4}(,\d{1,4})*$/.test(voters) ? voters.split(',').map(Number) : [],
    failureTolerance: Number(failureTolerance),
    ownerUid: metadata?.ownerReferences?.[0]?.uid,
    labels: metadata?.labels,
    storageDefaults,
  };
}
