/** Scaling to zero, upgrades in bad conditions, copies, and the upgrade from the last release and back. */
import { strict as assert } from 'node:assert';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { LAST_RELEASE } from '@understudy/testbed';
import { follow, syncWithoutLookup } from '../follow-manual.js';
import { ordinalOf } from '../kube-objects.js';
import { RELEASED_TAG } from '../lab.js';
import { CLUSTER_DOMAINS } from '../network.js';
import { CHART, type Release } from '../release.js';
import * as releaseSteps from '../release-steps.js';
import * as steps from '../steps.js';
import type { Trial } from '../trial.js';
import type { Scenario } from './scenario.js';

const NO_VERSION_DELAY = ['extraEnv[0].name=UNDERSTUDY_CLUSTER_VERSION_DELAY', 'extraEnv[0].value=0s'];

/** Resolves when no pod's log has the format of the last release any more. */
async function raisedVersion(release: Release): Promise<void> {
  for (const ordinal of release.pods.map(ordinalOf)) {
    const marks = join(await release.volumeFolder(ordinal), 'data/member/wal/identity');
    const isRaised = () => String(readdirSync(marks)) === `format-${LAST_RELEASE.version + 1}`;
    await release.until(`pod ${ordinal} has the next format`, isRaised);
  }
}

async function keepsStorageDefaults(trial: Trial, upgrade: () => Promise<unknown>): Promise<void> {
  const { release } = trial;
  await release.until('the cluster record exists', () => release.recorded('clusterId').then(Boolean));
  const before = await release.recorded('storageDefaults');
  await trial.step('upgrade of chart and server', upgrade);
  assert.equal(await release.recorded('storageDefaults'), before);
}

export const WHOLE_RELEASE_SCENARIOS: readonly Scenario[] = [
  {
    name: 'upgrade-from-release',
    usesReleased: true,
    async run(trial) {
      const { release } = trial;
      await release.shell(`helm install understudy ${release.lab.released?.chart} --set image.tag=${RELEASED_TAG}`);
      await trial.startWriter();
      await keepsStorageDefaults(trial, () => follow(release, 'Upgrade'));
      await steps.loseVolume(trial, 0);
    },
  },
  {
    name: 'roll-back-to-release',
    usesReleased: true,
    async run(trial) {
      const { release } = trial;
      await release.shell(`helm install understudy ${release.lab.released?.chart} --set image.tag=${RELEASED_TAG}`);
      await trial.startWriter();
      await trial.step('upgrade', () => follow(release, 'Upgrade'));
      await trial.step('rollback', () => follow(release, 'Roll back'));
      for (const { spec } of release.pods) assert.match(spec.containers[0].image, new RegExp(`:${RELEASED_TAG}$`));
      await trial.step('upgrade without the delay', () => release.upgrade('image.tag=next', ...NO_VERSION_DELAY));
      await trial.step('the cluster version rises', () => raisedVersion(release));
    },
  },
  {
    name: 'sync-from-release',
    usesReleased: true,
    async run(trial) {
      const { release } = trial;
      await follow(release, 'GitOps');
      await syncWithoutLookup(release, `${release.lab.released?.chart} --set image.tag=${RELEASED_TAG}`);
      await trial.startWriter();
      await keepsStorageDefaults(trial, () => syncWithoutLookup(release, CHART));
    },
  },
  {
    name: 'scale-to-zero',
    async run(trial) {
      await trial.install();
      await releaseSteps.scaleToZero(trial, [0]);
      await trial.release.says(0, /scale to 3/);
      await releaseSteps.reinstall(trial, [1]);
    },
  },
  { name: 'scale-while-paused', run: (trial) => trial.install().then(() => releaseSteps.scaleWhilePaused(trial, 1)) },
  {
    name: 'upgrade-while-pending',
    async run(trial) {
      const { release } = trial;
      await trial.install();
      await trial.step('Helm refuses a rollout while pod 0 is Pending', () =>
        steps.holding(release, [0], async () => {
          await steps.deletePods(release, [0]);
          await assert.rejects(release.upgrade('image.tag=next'), /tolerates no failure/);
        }),
      );
      await releaseSteps.restartWhilePending(trial, 0);
    },
  },
  {
    name: 'repair-of-an-upgrade',
    async run(trial) {
      const { release } = trial;
      await trial.install();
      await trial.step('an upgrade names a missing secret, and the next one repairs that', async () => {
        await release.upgrade('backup.credentialsSecret=missing');
        await release.says(2, /secrets\/missing: 404/);
        await release.upgrade('backup.credentialsSecret=', 'image.tag=next');
      });
      await releaseSteps.rollBack(trial);
    },
  },
  {
    name: 'copied-namespace',
    async run(trial) {
      await trial.install();
      await releaseSteps.runBesideCopy(trial, 'objects', []);
      await releaseSteps.runBesideCopy(trial, 'volumes', [2], 35_000);
    },
  },
  {
    name: 'other-cluster-domain',
    async run(trial) {
      const { release } = trial;
      release.tenant.clusterDomain = CLUSTER_DOMAINS.other;
      await release.install();
      await release.says(0, /"level":"error".*corp\.example/);
      await release.upgrade(`clusterDomain=${CLUSTER_DOMAINS.other}`);
      await release.shell('kubectl delete pod --all --wait=false');
      await trial.startWriter();
    },
  },
];
