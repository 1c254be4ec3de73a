/** The variables of a container: from its pod's fields, from secrets, and the address of the API. */
import type { KubeApi } from '@understudy/testbed';
import { type FieldRef, type KeyedObject, type Pod, pathOf, secretText, type Texts } from '../kube-objects.js';
import { API_SERVICE_ADDRESS } from '../network.js';

export async function environmentOf(api: KubeApi, pod: Pod): Promise<Texts> {
  const [{ env = [], envFrom = [] }] = pod.spec.containers;
  const secret = (name: string) => api.call<KeyedObject>('GET', pathOf('secrets', pod.metadata.namespace, name));
  const all: Record<string, string> = { KUBERNETES_SERVICE_HOST: API_SERVICE_ADDRESS, KUBERNETES_SERVICE_PORT: '443' };
  for (const { secretRef } of envFrom) {
    const found = await secret(secretRef.name);
    for (const key of Object.keys(found.data ?? {})) all[key] = secretText(found, key);
  }
  for (const { name, value = '', valueFrom: { fieldRef, secretKeyRef } = {} } of env) {
    if (fieldRef !== undefined) all[name] = fieldOf(pod, fieldRef);
    else if (secretKeyRef !== undefined) all[name] = secretText(await secret(secretKeyRef.name), secretKeyRef.key);
    else all[name] = expand(value, all);
  }
  return all;
}

/** Replaces each `$(NAME)` whose variable is known. */
export function expand(text: string, variables: Texts): string {
  return text.replace(/\$\((\w+)\)/g, (whole, name: string) => variables[name] ?? whole);
}

/** The downward API. A label that the pod does not have is empty. */
export function fieldOf({ metadata }: Pod, { fieldPath }: FieldRef): string {
  if (fieldPath === 'metadata.name') return metadata.name;
  if (fieldPath === 'metadata.namespace') return metadata.namespace;
  const [, label] = /^metadata\.labels\['(.+)'\]$/.exec(fieldPath) ?? [];
  if (label === undefined) throw new Error(`the lab does not know the field ${fieldPath}`);
  return metadata.labels?.[label] ?? '';
}
