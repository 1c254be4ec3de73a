/** Restores the objects of a release under another namespace, as a backup tool for Kubernetes does. */
import { run } from '../run.js';
import { ordinalOf } from './kube-objects.js';
import { Release } from './release.js';

/** A filter for jq. It drops what the API server assigns. */
const RELOCATE = `.items |= map(
  select(.metadata.name | contains("understudy"))
  | .metadata |= { name, labels, annotations }
  | del(.status)
  | if .subjects then .subjects[].namespace = $namespace else . end
  | if .kind == "Service" and .spec.clusterIP != "None" then del(.spec.clusterIP, .spec.clusterIPs) else . end)`;

/** What is copied besides the chart's objects: nothing, the cluster record, or the record and the volumes. */
export type CopyDepth = 'objects' | 'record' | 'volumes';

/** Resolves when the pods of the copy have started. */
export async function copyNamespace(original: Release, depth: CopyDepth): Promise<Release> {
  const copy = await Release.inNewNamespace(original.lab, `${original.namespace}-copy-${Date.now()}`);
  const restore = (kinds: string) =>
    original.shell(`kubectl get ${kinds} -o json | jq --arg namespace ${copy.namespace} '${RELOCATE}' |
      kubectl create --namespace=${copy.namespace} --validate=false -f -`);
  await restore(`secret,serviceaccount,role,rolebinding,service,pvc${depth === 'objects' ? '' : ',configmap'}`);
  const ordinals = original.pods.map(ordinalOf);
  if (depth === 'volumes') for (const ordinal of ordinals) await copyVolume(original, copy, ordinal);
  await restore('statefulset');
  await copy.started(...ordinals);
  return copy;
}

/** The server is frozen meanwhile, so the copy is of one instant, like a volume snapshot. */
async function copyVolume(original: Release, copy: Release, ordinal: number): Promise<void> {
  const [from, to] = await Promise.all([original.volumeFolder(ordinal), copy.volumeFolder(ordinal)]);
  const life = original.lifeOf(ordinal);
  await life?.signal('SIGSTOP');
  await run(['cp', '--archive', from, to], '/').finally(() => life?.signal('SIGCONT'));
}
