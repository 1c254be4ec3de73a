/** `--statefulset`: asks the other pods. A pod needs Kubernetes' API to bootstrap a cluster, but never to join one. */

import { type Dial, destinationsOf, hostOf, reportsIn, withHost } from '@understudy/cluster/internal/peers';
import { podUrls, type StatefulSetConfig } from '../../config/pod-options.js';
import { NOT_READ } from '../../kubernetes/cluster-record.js';
import { surveyPods } from '../../kubernetes/pod-survey.js';
import type { StatefulSet } from '../../kubernetes/stateful-set.js';
import type { Answers } from '../decision.js';

/** Pod 0 asks at least so many names, whatever `replicas` is. */
const PODS_LOOKED_FOR = 16;

/** Asks the pods at `join`. If none knows a cluster, pod 0 reads the scale, and asks all pods that exist or should. */
export async function askPods(
  pod: StatefulSetConfig,
  join: readonly string[],
  set: StatefulSet | null,
  dial: Dial,
): Promise<Answers> {
  const record = (await set?.record.read()) ?? NOT_READ;
  const ask = async (urls: readonly string[]): Promise<Answers> => {
    const machines = await surveyPods(pod, urls, dial);
    return { machines, reports: reportsIn(machines), record };
  };
  const first = await ask(join);
  const knowsCluster = first.machines.some(({ kind }) => kind === 'member' || kind === 'remembers');
  if (knowsCluster || pod.ordinal > 0 || set === null) return first;
  const scale = await set.read();
  const { replicas, pods } = typeof scale === 'string' ? { replicas: 0, pods: 0 } : scale;
  const urls = podUrls(pod, Math.max(replicas, pods, PODS_LOOKED_FOR));
  const exists = await Promise.all(urls.map((url, ordinal) => ordinal < replicas || mayExist(url, dial)));
  return { ...(await ask(urls.filter((_, ordinal) => exists[ordinal]))), scale };
}

/** False only if a name server says that there is no such name. The final dot keeps the search list out of it. */
function mayExist(url: string, dial: Dial): Promise<boolean> {
  return destinationsOf(withHost(url, `${hostOf(url)}.`), dial).then(
    () => true,
    (error: NodeJS.ErrnoException) => error.code !== 'ENOTFOUND',
  );
}
