/**
 * What an empty pod of a StatefulSet does. It joins the cluster that any pod knows, with or without the API. Only pod 0
 * founds one, and only if the API says which pods there are and each of them has answered that it never had a cluster.
 * A pod that is scaled away counts until it is gone: it may have all the data.
 */

import { FIRST_VOTERS } from '../config/bootstrap-flags.js';
import type { Config } from '../config/config.js';
import { podUrls, type StatefulSetConfig } from '../config/pod-options.js';
import { hostOf, withHost } from '../net/address-kinds.js';
import { destinationsOf } from '../net/addresses.js';
import type { Dial } from '../net/dial.js';
import { type Answer, survey } from '../peers/discovery.js';
import type { Reading, StatefulSet } from '../peers/stateful-set.js';
import {
  type FoundingRule,
  foundWith,
  planByAnswers,
  type WaitPlan,
  waitFor,
  waitForAnswers,
} from './founding-plan.js';
import type { StartPlan } from './start-plan.js';

/** Pod 0 asks at least so many names, whatever `replicas` is. */
const PODS_LOOKED_FOR = 16;

export function podFounding(config: Config, pod: StatefulSetConfig, set: StatefulSet, dial: Dial): FoundingRule {
  const ask = async (urls: readonly string[]): Promise<Answer[]> =>
    (
      await survey(
        urls.filter((url) => url !== pod.peerUrl),
        dial,
      )
    ).map(ifOwnAnswer);
  return {
    intervalMs: 1000,
    async plan(registration) {
      const first = planByAnswers(config, registration, await ask(config.join));
      if (first !== null) return first;
      if (pod.ordinal > 0)
        return waitFor(`no pod knows a cluster yet; ${pod.name}-0 founds one, and says what it waits for`);
      const reading = await set.read();
      const { replicas, pods } = typeof reading === 'string' ? { replicas: 0, pods: 0 } : reading;
      const urls = podUrls(pod, Math.max(replicas, pods, PODS_LOOKED_FOR));
      const exists = await Promise.all(urls.map((url, ordinal) => ordinal < replicas || mayExist(url, dial)));
      const answers = await ask(urls.filter((_, ordinal) => exists[ordinal]));
      return planByAnswers(config, registration, answers) ?? planFirstPod(pod, reading, answers);
    },
  };
}

/** For pod 0, if no pod knows a cluster. `answers` are of all other pods that exist or should. Pure, but for the ids. */
export function planFirstPod(
  pod: StatefulSetConfig,
  reading: Reading,
  answers: readonly Answer[],
): StartPlan | WaitPlan {
  if (typeof reading === 'string') {
    return waitFor(`a cluster is founded only when the API says how many pods there are: ${reading}`);
  }
  const { replicas, pods, isObserved, isParallel } = reading;
  if (replicas === 0) return waitFor(`StatefulSet ${pod.name} asks for no replicas`);
  if (pods > replicas || !isObserved) {
    return waitFor(`a cluster is founded only when the pods beyond ${replicas} are gone: they may have one`);
  }
  const missing = answers.filter((answer) => 'cause' in answer);
  if (missing.length > 0) {
    const advice = isParallel
      ? 'the headless Service needs publishNotReadyAddresses'
      : 'the StatefulSet needs podManagementPolicy: Parallel';
    const wait = waitForAnswers(missing);
    return { ...wait, reason: `${wait.reason}. If that lasts: ${advice}` };
  }
  const voters = podUrls(pod, Math.min(replicas, pod.maxVoters) < FIRST_VOTERS ? 1 : FIRST_VOTERS);
  const others = answers.flatMap((answer) =>
    answer.kind === 'none' && voters.includes(answer.url)
      ? [{ peerUrls: [answer.url], registration: answer.registration }]
      : [],
  );
  return foundWith([pod.peerUrl], others);
}

/** An address from a cache may belong to another pod by now, even to one of another cluster. */
export function ifOwnAnswer(answer: Answer): Answer {
  const { url, machine } = answer;
  if ('cause' in answer || machine?.peerUrl === url) return answer;
  return { url, kind: 'unsure', cause: `its name leads to ${machine?.peerUrl ?? 'a machine of an earlier release'}` };
}

/** False only if a name server says that there is no such name. The final dot keeps the search list out of it. */
function mayExist(url: string, dial: Dial): Promise<boolean> {
  return destinationsOf(withHost(url, `${hostOf(url)}.`), dial).then(
    () => true,
    (error: NodeJS.ErrnoException) => error.code !== 'ENOTFOUND',
  );
}
