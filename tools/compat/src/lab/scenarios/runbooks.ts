/** The manual's runbooks for lost volumes, run from its text. */
import { strict as assert } from 'node:assert';
import { follow } from '../follow-manual.js';
import { isReady } from '../kube-objects.js';
import { CHART, type Release } from '../release.js';
import { deleteClaims, holding, killPods } from '../steps.js';
import type { Scenario } from './scenario.js';

/** As on OpenShift: a user whom the image does not know, with access to the volumes through fsGroup alone. */
const OTHER_USER = ['runAsUser=100123', 'runAsGroup=null', 'fsGroup=100456'].map((one) => `podSecurityContext.${one}`);
const DISASTER = { isOutage: true, byPerson: true };
const NEW_CLUSTER = { clusters: 2, personSteps: 1 };

async function loseVolumes(release: Release, ordinals: number[]): Promise<void> {
  await deleteClaims(release, ordinals);
  await killPods(release, ordinals);
  await release.until('no pod is ready', () => !release.pods.some(isReady));
}

async function revisionOf(release: Release): Promise<number> {
  return JSON.parse(await release.ctl('get key -w json')).header.revision;
}

export const RUNBOOK_SCENARIOS: readonly Scenario[] = [
  {
    name: 'page-recover',
    expected: NEW_CLUSTER,
    async run(trial) {
      const { release } = trial;
      await trial.install(...OTHER_USER);
      await assert.rejects(follow(release, 'Recover from a survivor'), /has a quorum/);
      await release.ctl('pause');
      await trial.writer.stop();
      const recover = async (): Promise<void> => {
        await loseVolumes(release, [0, 1]);
        const waits = async () => (await release.shell('kubectl logs understudy-0 --tail=1')).includes('waiting');
        await release.until('pod 0 says what it waits for', waits);
        assert.match(await follow(release, 'What the pods show'), /NO QUORUM/);
        await follow(release, 'Recover from a survivor');
      };
      await trial.step('two volumes lost at once', recover, DISASTER);
    },
  },
  {
    name: 'page-recover-from-pod-3',
    expected: NEW_CLUSTER,
    async run(trial) {
      const { release } = trial;
      await trial.install('replicas=4', 'policy.failoverAfter=5s');
      await release.voters(0, 1, 2);
      const recover = async (): Promise<void> => {
        await holding(release, [2], async () => {
          await killPods(release, [2]);
          await release.voters(0, 1, 3);
          await trial.writer.stop();
          await loseVolumes(release, [0, 1]);
        });
        await follow(release, 'Recover from a survivor');
      };
      await trial.step('two volumes lost, and that of pod 2 is outdated', recover, DISASTER);
    },
  },
  {
    name: 'page-recover-beside-lost-disks',
    expected: NEW_CLUSTER,
    async run(trial) {
      const { release } = trial;
      const runbook = (flags: string) =>
        release.shell(`${CHART}/runbook.sh recover understudy --yes --attach-timeout=5s ${flags}`);
      await trial.install();
      await trial.writer.stop();
      const recover = async (): Promise<void> => {
        for (const ordinal of [0, 1]) {
          // The lab cannot mount a file, so a pod with this claim stays Pending.
          const folder = await release.volumeFolder(ordinal);
          await release.shell(`mv ${folder} ${folder}.lost && touch ${folder}`);
        }
        await killPods(release, [0, 1]);
        await release.until('no pod is ready', () => !release.pods.some(isReady));
        await assert.rejects(runbook(''), /choose another with --survivor/);
        await assert.rejects(runbook('--survivor=1'), /choose another with --survivor/);
        await assert.rejects(runbook('--survivor=2 -- --salvag'), /has no flag/);
        assert.equal((await release.statefulSet()).spec.replicas, 3, 'a refusal stops no pod');
        await runbook('--survivor=2');
      };
      await trial.step('two disks lost, and their claims are left', recover, DISASTER);
      assert.ok((await revisionOf(release)) > 1e9, 'lost revisions are issued again');
    },
  },
  {
    name: 'page-restore',
    expected: NEW_CLUSTER,
    async run(trial) {
      const { release } = trial;
      const restore = () => follow(release, 'Start again from the newest backup');
      const others = ['backups', 'data-postgresql-0'];
      for (const name of others) await release.createClaim(name);
      await trial.install(...OTHER_USER);
      await trial.step('without a backup, nothing is deleted', () => assert.rejects(restore()));
      await trial.step('backups on', () => follow(release, 'Backups'));
      await trial.writer.stop();
      await release.ctl('pause');
      await release.ctl('backup now');
      await trial.step('all volumes lost', () => loseVolumes(release, [0, 1, 2]).then(restore), DISASTER);
      assert.equal(await release.recorded('storageDefaults'), 'true');
      await release.shell(`kubectl get pvc ${others.join(' ')}`);
      await release.ctl('backup now');
    },
  },
  {
    name: 'page-snapshot',
    expected: NEW_CLUSTER,
    async run(trial) {
      const { release } = trial;
      await trial.install();
      await trial.writer.stop();
      await release.ctl('snapshot save /var/lib/understudy/snapshot.db');
      await release.shell(`mv ${await release.volumeFolder(0)}/snapshot.db .`);
      await release.ctl('del "" --prefix');
      const restore = async (): Promise<void> => {
        const before = await revisionOf(release);
        await follow(release, 'Start from a snapshot file');
        assert.ok((await revisionOf(release)) > before, 'the revision has gone back, so watches miss the restore');
      };
      await trial.step('all keys deleted', restore, DISASTER);
    },
  },
  {
    name: 'page-start-empty',
    expected: { clusters: 3 },
    async run(trial) {
      const { release } = trial;
      const isEmptyAfter = async (action: () => Promise<unknown>): Promise<void> => {
        await release.ctl('put earlier value');
        await action();
        await release.rolledOut();
        assert.equal(await release.ctl('get earlier'), '');
      };
      await release.createClaim('backups');
      await release.install(
        'replicas=1',
        'backup.url=file:///backups',
        'backup.existingClaim=backups',
        'backup.allowUnencrypted=true',
      );
      await release.rolledOut();
      await isEmptyAfter(async () => assert.match(await follow(release, 'Start empty', 'understudy'), /no backups/));
      await release.ctl('backup reset');
      await release.ctl('backup now');
      await isEmptyAfter(async () => {
        await loseVolumes(release, [0]);
        await release.says(0, /delete configmap understudy-cluster/);
        await release.shell('kubectl delete configmap understudy-cluster');
      });
      await trial.startWriter();
    },
  },
];
