/** Scaling, restarts and lost volumes, with TLS and authentication as in the defaults. */
import { strict as assert } from 'node:assert';
import { setTimeout as sleep } from 'node:timers/promises';
import { RESOLVERS } from '../network.js';
import { seconds } from '../outcome.js';
import * as steps from '../steps.js';
import type { Trial } from '../trial.js';
import type { Scenario } from './scenario.js';

/** After an outage of the API server, kube-proxy may send clients to the address of a deleted pod for a minute. */
async function replaceWhileServiceLags(trial: Trial): Promise<void> {
  const { release } = trial;
  const { network } = release.lab;
  const address = (): string => release.lifeOf(1)?.sandbox?.address ?? '';
  const recordLag = async (former: string): Promise<void> => {
    await release.until('pod 1 is gone', () => address() !== former);
    const goneMs = Date.now();
    await release.until('the service drops the deleted pod', async () => !(await network.isEndpoint(former)));
    trial.record(`the service kept the address of the deleted pod for ${seconds(Date.now() - goneMs)}`);
  };
  await Promise.all([recordLag(address()), steps.cutOffFromApi(trial, 1, 10_000)]);
  await trial.step('kube-proxy catches up', () =>
    release.until('the service has pod 1', () => network.isEndpoint(address())),
  );
}

async function upAndDown(trial: Trial, whenScaled: string): Promise<void> {
  await trial.install('replicas=1', `persistence.whenScaled=${whenScaled}`);
  for (const replicas of [3, 5, 3, 1, 3]) await steps.scale(trial, replicas);
  if (whenScaled === 'Delete') await assert.rejects(trial.release.scale(0), /would delete all data/);
}

export const SCALING_AND_RESTARTS: readonly Scenario[] = [
  { name: 'scale-keeping-volumes', run: (trial) => upAndDown(trial, 'Retain') },
  { name: 'scale-deleting-volumes', run: (trial) => upAndDown(trial, 'Delete') },
  {
    name: 'cached-dns',
    async run(trial) {
      trial.release.tenant.resolver = RESOLVERS.cached;
      await trial.install();
      await steps.restart(trial);
      await steps.scale(trial, 5);
      await steps.deleteAllPods(trial);
      await steps.scale(trial, 1);
    },
  },
  {
    name: 'slow-pod',
    async run(trial) {
      await trial.install('replicas=4');
      // Longer than failoverAfter, so pod 3 takes its vote meanwhile.
      await steps.restartWithSlowPod(trial, 1, 80_000);
    },
  },
  {
    name: 'seven-to-one',
    async run(trial) {
      await trial.install('replicas=7');
      await trial.step('three vote', () => trial.release.voters(0, 1, 2));
      await steps.scale(trial, 1);
    },
  },
  {
    name: 'high-pods-vote',
    async run(trial) {
      const { release } = trial;
      await trial.install('replicas=1');
      await trial.step('1 → 5 without pods 1 and 2, then 5 → 3', () =>
        steps.holding(release, [1, 2], async () => {
          await release.scale(5);
          await release.voters(0, 3, 4);
          await release.scale(3);
        }),
      );
    },
  },
  {
    name: 'two-replicas',
    async run(trial) {
      await trial.install('replicas=2');
      await steps.restart(trial);
      await steps.scale(trial, 3);
      await steps.scale(trial, 2);
    },
  },
  {
    name: 'two-replicas-cached-dns',
    async run(trial) {
      trial.release.tenant.resolver = RESOLVERS.cached;
      await trial.install('replicas=2');
      // Pod 0 hands its vote to a pod whose former address is still in the cache.
      await steps.restartWithSlowPod(trial, 0, 10_000);
    },
  },
  {
    name: 'five-voters',
    mostVoters: 5,
    async run(trial) {
      await trial.install('replicas=5', 'voters=5');
      await trial.step('five vote', () => trial.release.voters(0, 1, 2, 3, 4));
      await steps.scale(trial, 3);
    },
  },
  { name: 'rolling-restart', run: (trial) => trial.install().then(() => steps.restart(trial)) },
  { name: 'image-upgrade', run: (trial) => trial.install().then(() => steps.upgradeImage(trial)) },
  { name: 'nodes-drained', run: (trial) => trial.install().then(() => steps.evictAllPods(trial)) },
  { name: 'all-pods-deleted', run: (trial) => trial.install().then(() => steps.deleteAllPods(trial)) },
  { name: 'empty-pod-0-first', run: (trial) => trial.install().then(() => steps.podZeroFirstAndEmpty(trial, 20_000)) },
  {
    name: 'two-volumes-in-turn',
    async run(trial) {
      await trial.install();
      await steps.loseVolume(trial, 0);
      await steps.loseVolume(trial, 1);
    },
  },
  {
    name: 'api-server-away',
    alone: true,
    expected: { crashes: 1 },
    async run(trial) {
      const { release } = trial;
      await trial.install();
      await steps.cutOffFromApi(trial, 1, 10_000);
      await trial.step('no API server for 20 s, and pod 0 is killed', () =>
        release.lab.plane.withoutApiServer(async () => {
          await sleep(5000);
          await release.lifeOf(0)?.signal('SIGKILL');
          await sleep(15_000);
        }),
      );
      await trial.writingToPod(2, () => replaceWhileServiceLags(trial));
      await steps.scale(trial, 1);
    },
  },
];
