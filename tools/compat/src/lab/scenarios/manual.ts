/** Scenarios that run the commands of `docs/kubernetes.md` as they are printed there. */
import { strict as assert } from 'node:assert';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { ROOT } from '../../deploy-files.js';
import { isReady } from '../kube-objects.js';
import { CHART, type Release } from '../release.js';
import { deleteClaims, deletePods } from '../steps.js';
import type { Scenario } from './scenario.js';

/** Runs the shell blocks under a heading, and resolves to their output. */
function follow(release: Release, heading: string): Promise<string> {
  const sections = readFileSync(join(ROOT, 'docs/kubernetes.md'), 'utf8').split(/^##+ /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`)) ?? '';
  const blocks = [...section.matchAll(/^```sh\n(.*?)^```/gms)].map(([, script]) => script);
  assert.notDeepEqual(blocks, [], `the page has no commands under "${heading}"`);
  return release.shell(blocks.join(''));
}

/** The pods show the certificate that their secret has now. */
async function showNewCertificate(release: Release): Promise<void> {
  const ca = await release.secret('understudy-tls', 'ca.crt');
  const { serialNumber } = new X509Certificate(await release.secret('understudy-tls', 'tls.crt'));
  for (const host of [0, 1, 2].map((ordinal) => release.host(ordinal))) {
    await release.until(`${host} shows the new certificate`, async () => {
      const socket = connect({ host, port: 2379, ca });
      await once(socket, 'secureConnect');
      const shown = socket.getPeerX509Certificate()?.serialNumber;
      socket.destroy();
      return shown === serialNumber;
    });
  }
}

export const MANUAL_SCENARIOS: readonly Scenario[] = [
  {
    name: 'page-operate',
    async run(trial) {
      const { release } = trial;
      assert.match(await follow(release, 'Install'), /3 of 3 voters/);
      await trial.startWriter();
      await trial.step('users', async () => assert.match(await follow(release, 'Users'), /^hello$/m));
      await trial.step('renewal', async () => {
        const before = await release.secret('understudy-tls', 'tls.crt');
        await follow(release, 'TLS');
        assert.notEqual(await release.secret('understudy-tls', 'tls.crt'), before);
        await showNewCertificate(release);
      });
      await trial.step('scale', () => follow(release, 'Scale'));
      assert.equal(release.tenant.everLived.length, 5, 'neither a renewal nor a new size restarts a pod');
      await assert.rejects(
        release.shell(`helm upgrade understudy ${CHART} --reuse-values --set tls.enabled=false`),
        /tls.enabled and clusterDomain cannot change/,
      );
      await trial.step('upgrade', () => follow(release, 'Upgrade'));
      const reinstall = async (): Promise<void> => {
        await follow(release, 'Uninstall');
        await release.until('the pods are gone', () => release.pods.length === 0);
        await release.shell(`helm install understudy ${CHART}`);
      };
      await trial.step('uninstall, and install again', reinstall, { isOutage: true });
    },
  },
  {
    name: 'page-recover',
    expected: { clusters: 2, personSteps: 1 },
    async run(trial) {
      const { release } = trial;
      await trial.install();
      await trial.writer.stop();
      const recover = async (): Promise<void> => {
        await deleteClaims(release, [0, 1]);
        await deletePods(release, [0, 1]);
        const waits = async () => (await release.shell('kubectl logs understudy-0 --tail=1')).includes('waiting');
        await release.until('pod 0 says what it waits for', waits);
        await release.until('no pod is ready', () => !release.pods.some(isReady));
        assert.match(await follow(release, 'What the pods show'), /NO QUORUM/);
        await follow(release, 'Recover from a survivor');
      };
      await trial.step('two volumes lost at once', recover, { isOutage: true, byPerson: true });
    },
  },
  {
    name: 'page-restore',
    expected: { clusters: 2, personSteps: 1 },
    async run(trial) {
      const { release } = trial;
      await release.createClaim('backups');
      await trial.install();
      await trial.step('backups on', () => follow(release, 'Backups'));
      await trial.writer.stop();
      await release.shell('kubectl exec understudy-0 -- ctl backup now');
      const restore = () => follow(release, 'Start again from the newest backup');
      await trial.step('all volumes deleted', restore, { isOutage: true, byPerson: true });
    },
  },
];
