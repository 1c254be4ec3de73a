/** Asks the other pods of the StatefulSet which cluster they belong to. */

import { type Answer, type Dial, survey } from '@understudy/cluster/internal/peers';
import type { StatefulSetConfig } from '../config/pod-options.js';

/** One answer for each of `urls` but this pod's own. Never rejects. */
export async function surveyPods(pod: StatefulSetConfig, urls: readonly string[], dial: Dial): Promise<Answer[]> {
  const others = urls.filter((url) => url !== pod.peerUrl);
  return (await survey(others, dial)).map(ifOwnAnswer);
}

/** An address from a cache may belong to another pod by now, even to one of another cluster. */
export function ifOwnAnswer(answer: Answer): Answer {
  const { url, machine } = answer;
  if ('cause' in answer || machine?.peerUrl === url) return answer;
  return { url, kind: 'unsure', cause: `its name leads to ${machine?.peerUrl ?? 'an unknown machine'}` };
}

/** Null if the answer names no cluster. */
export function clusterIdIn(answer: Answer): string | null {
  if (answer.kind === 'member') return answer.report.clusterId;
  return answer.kind === 'remembers' ? answer.clusterId : null;
}

/** The fewest replicas that include all of these pods. */
export function replicasFor(ordinals: readonly number[]): number {
  return Math.max(-1, ...ordinals) + 1;
}
