/** The fields of Kubernetes' objects that the lab reads, and their paths. */

export type Texts = Readonly<Record<string, string>>;

export interface KubeObject {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly uid: string;
    readonly resourceVersion: string;
    readonly generation?: number;
    readonly labels?: Texts;
    readonly deletionTimestamp?: string;
    readonly deletionGracePeriodSeconds?: number;
  };
}

/** A secret, whose values are in base64, or a config map. */
export interface KeyedObject extends KubeObject {
  readonly data?: Texts;
}

export interface StatefulSet extends KubeObject {
  readonly spec: { readonly replicas: number };
  readonly status: { readonly observedGeneration?: number; readonly updateRevision?: string };
}

export interface Pod extends KubeObject {
  readonly spec: {
    readonly containers: readonly [ContainerSpec];
    readonly volumes?: readonly Volume[];
    readonly restartPolicy: 'Always' | 'OnFailure' | 'Never';
    readonly subdomain?: string;
    readonly serviceAccountName: string;
    readonly terminationGracePeriodSeconds: number;
    readonly securityContext: {
      readonly runAsUser?: number;
      readonly runAsGroup?: number;
      readonly fsGroup?: number;
      readonly supplementalGroups?: readonly number[];
    };
  };
  readonly status: {
    readonly podIP?: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
}

export interface ContainerSpec {
  readonly name: string;
  readonly image: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly env?: readonly Variable[];
  readonly envFrom?: readonly { readonly secretRef: { readonly name: string } }[];
  readonly ports?: readonly { readonly name: string; readonly containerPort: number }[];
  readonly resources: { readonly limits?: Texts };
  readonly volumeMounts?: readonly { readonly name: string; readonly mountPath: string; readonly readOnly?: boolean }[];
  readonly startupProbe?: Probe;
  readonly livenessProbe?: Probe;
  readonly readinessProbe?: Probe;
}

export interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: {
    readonly fieldRef?: FieldRef;
    readonly secretKeyRef?: { readonly name: string; readonly key: string };
  };
}

export interface FieldRef {
  readonly fieldPath: string;
}

export interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string | number };
  readonly periodSeconds: number;
  readonly timeoutSeconds: number;
  readonly failureThreshold: number;
}

export interface Volume {
  readonly name: string;
  readonly emptyDir?: object;
  readonly persistentVolumeClaim?: { readonly claimName: string };
  readonly secret?: { readonly secretName: string; readonly defaultMode: number };
  readonly projected?: { readonly defaultMode: number; readonly sources: readonly Projection[] };
}

export interface Projection {
  readonly serviceAccountToken?: { readonly path: string; readonly expirationSeconds: number };
  readonly configMap?: { readonly name: string };
  readonly downwardAPI?: { readonly items: readonly { readonly path: string; readonly fieldRef: FieldRef }[] };
}

/** NaN for a pod that is not of a StatefulSet. */
export function ordinalOf({ metadata }: Pod): number {
  return Number(metadata.labels?.['apps.kubernetes.io/pod-index']);
}

export function isReady({ metadata, status }: Pod): boolean {
  const condition = status.conditions?.find(({ type }) => type === 'Ready');
  return metadata.deletionTimestamp === undefined && condition?.status === 'True';
}

export function secretText(secret: KeyedObject, key: string): string {
  const value = secret.data?.[key];
  if (value === undefined) throw new Error(`the secret ${secret.metadata.name} has no key ${key}`);
  return Buffer.from(value, 'base64').toString();
}

export function pathOf(collection: string, namespace: string, name: string): string {
  return `/api/v1/namespaces/${namespace}/${collection}/${name}`;
}
