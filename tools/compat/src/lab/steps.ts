/** What people and failures do to a release. Scenarios and random sequences are made of these. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ordinalOf } from './kube-objects.js';
import type { Release } from './release.js';
import type { Trial } from './trial.js';

const RESTART = 'kubectl rollout restart statefulset/understudy';

export function scale(trial: Trial, replicas: number): Promise<void> {
  const { release } = trial;
  const name = `${release.pods.length} → ${replicas}`;
  return trial.step(name, () => release.scale(replicas));
}

export function restart(trial: Trial): Promise<void> {
  return trial.step('rolling restart', () => trial.release.shell(RESTART), ofRollout(trial));
}

export function restartWithSlowPod(trial: Trial, ordinal: number, delayMs: number): Promise<void> {
  const { release } = trial;
  const action = () =>
    holding(release, [ordinal], async () => {
      await replacing(release, [ordinal], RESTART);
      await sleep(delayMs);
    });
  return trial.step(`rolling restart, pod ${ordinal} is ${delayMs / 1000} s late`, action, ofRollout(trial));
}

export function upgradeImage(trial: Trial): Promise<void> {
  return trial.step('upgrade of the image', () => newImage(trial.release), ofRollout(trial));
}

export function newImage(release: Release): Promise<void> {
  return release.upgrade(`image.tag=v${Date.now()}`, `replicas=${release.pods.length}`);
}

export function deleteAllPods(trial: Trial): Promise<void> {
  const { release } = trial;
  return trial.step('all pods deleted', () => deletePods(release, release.pods.map(ordinalOf)), { isOutage: true });
}

/** All pods are killed. Pod 0 has lost its volume, and is alone for a while. */
export function podZeroFirstAndEmpty(trial: Trial, aloneMs: number): Promise<void> {
  const { release } = trial;
  const all = release.pods.map(ordinalOf);
  const action = () =>
    holding(release, all.slice(1), async () => {
      await deleteClaims(release, [0]);
      await killPods(release, all);
      await release.started(0);
      await sleep(aloneMs);
    });
  return trial.step('pod 0 first and without its volume', action, { isOutage: true });
}

export function loseVolume(trial: Trial, ordinal: number): Promise<void> {
  return trial.step(`pod ${ordinal} loses its volume`, async () => {
    await deleteClaims(trial.release, [ordinal]);
    await deletePods(trial.release, [ordinal]);
  });
}

/** The pods do not reach the API server, and one of them is replaced meanwhile. */
export function cutOffFromApi(trial: Trial, ordinal: number, durationMs: number): Promise<void> {
  const { release } = trial;
  const action = () =>
    release.lab.network.withoutApi(release.namespace, async () => {
      await deletePods(release, [ordinal]);
      await sleep(durationMs);
    });
  return trial.step(`no API for the pods, pod ${ordinal} deleted`, action);
}

/** Evicts each pod as soon as the disruption budget allows it, as draining all nodes at once does. */
export function evictAllPods(trial: Trial): Promise<void> {
  const { release } = trial;
  const evict = async ({ name, namespace, uid }: { name: string; namespace: string; uid: string }): Promise<void> => {
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace } };
    const path = `/api/v1/namespaces/${namespace}/pods/${name}/eviction`;
    await release.until(`${name} is evicted`, () => release.lab.plane.api.call('POST', path, eviction).then(Boolean));
    await release.until(`${name} is gone`, () => !release.tenant.lives.has(uid));
  };
  return trial.step('all nodes drained', () => Promise.all(release.pods.map(({ metadata }) => evict(metadata))));
}

/** These pods do not start until `during` has ended. */
export async function holding(release: Release, ordinals: number[], during: () => Promise<void>): Promise<void> {
  for (const ordinal of ordinals) release.tenant.held.add(ordinal);
  await during().finally(() => release.tenant.held.clear());
}

/** A claim is gone as soon as its pod is. */
export async function deleteClaims(release: Release, ordinals: number[]): Promise<void> {
  await release.shell(`kubectl delete pvc --wait=false ${ordinals.map((one) => `data-understudy-${one}`).join(' ')}`);
}

export function deletePods(release: Release, ordinals: number[], flags = ''): Promise<void> {
  const names = ordinals.map((one) => `understudy-${one}`);
  return replacing(release, ordinals, `kubectl delete pod --wait=false ${flags} ${names.join(' ')}`);
}

/** As when their nodes fail: the pods get no time to hand anything over. */
export function killPods(release: Release, ordinals: number[]): Promise<void> {
  return deletePods(release, ordinals, '--grace-period=1');
}

/** Resolves when the pods that have these ordinals before the command are gone. */
async function replacing(release: Release, ordinals: number[], command: string): Promise<void> {
  const uids = ordinals.map((one) => release.lifeOf(one)?.pod.metadata.uid ?? '');
  await release.shell(command);
  await release.until(`pods ${ordinals} are gone`, () => !uids.some((uid) => release.tenant.lives.has(uid)));
}

function ofRollout({ release }: Trial): { isOutage: boolean } {
  return { isOutage: release.pods.length === 1 };
}
