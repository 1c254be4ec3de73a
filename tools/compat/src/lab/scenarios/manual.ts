/** The manual's everyday tasks, run from its text. */
import { strict as assert } from 'node:assert';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:tls';
import { Authority } from '@understudy/testbed';
import { follow, syncWithoutLookup } from '../follow-manual.js';
import { CHART, type Release } from '../release.js';
import type { Scenario } from './scenario.js';

/** The pods show the certificate that the secret has now. */
async function showCertificateOf(release: Release, secret: string): Promise<void> {
  const ca = await release.secret(secret, 'ca.crt');
  const { serialNumber } = new X509Certificate(await release.secret(secret, 'tls.crt'));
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
        await showCertificateOf(release, 'understudy-tls');
      });
      await trial.step('scale', () => follow(release, 'Scale'));
      assert.equal(release.tenant.everLived.length, 5, 'neither a renewal nor a new size restarts a pod');
      await assert.rejects(
        release.shell(`helm upgrade understudy ${CHART} --reuse-values --set tls.enabled=false`),
        /tls.enabled cannot change/,
      );
      await trial.step('upgrade', () => follow(release, 'Upgrade'));
      const reinstall = async (): Promise<void> => {
        await follow(release, 'Uninstall');
        await release.stopped();
        await release.install();
      };
      await trial.step('uninstall, and install again', reinstall, { isOutage: true });
    },
  },
  {
    name: 'page-gitops',
    async run(trial) {
      const { release } = trial;
      const sync = () => syncWithoutLookup(release, CHART);
      await follow(release, 'GitOps');
      await sync();
      await trial.startWriter();
      const clusterId = await release.recorded('clusterId');
      await trial.step('second sync', sync);
      assert.equal(await release.recorded('clusterId'), clusterId);
      assert.equal(release.tenant.everLived.length, 3, 'a sync restarts no pod');
    },
  },
  {
    name: 'page-own-ca',
    async run(trial) {
      const { release } = trial;
      const ca = new Authority(release.tenant.logFolder);
      const names = `DNS:${release.host()},DNS:${release.host(0).replace('understudy-0', '*')}`;
      const { certFile, keyFile } = ca.sign('own', 'own', { extensions: [`subjectAltName=${names}`] });
      await release.shell(`cp ${ca.caFile} own-ca.crt
        kubectl create secret generic own-tls --from-file=ca.crt=own-ca.crt,tls.crt=${certFile},tls.key=${keyFile}`);
      await release.install();
      await trial.startWriter(readFileSync(ca.caFile, 'utf8'));
      await assert.rejects(release.upgrade('tls.existingSecret=own-tls'), /caBundle/);
      await trial.step('switch of the CA', () => follow(release, 'Switch to your own CA'));
      await showCertificateOf(release, 'own-tls');
      await release.ctl('status');
    },
  },
  {
    name: 'page-root-password',
    async run(trial) {
      const { release } = trial;
      await release.install('auth.enabled=false');
      await release.rolledOut();
      await release.ctl('user add app:secret');
      await release.upgrade('auth.enabled=true');
      await trial.startWriter();
      await assert.rejects(release.ctl('--user app --password secret put key value'), /permission denied/);
      await trial.writer.stop();
      await release.shell('kubectl delete secret understudy-root');
      await trial.step('the password is lost', () => follow(release, 'Reset the root password'), { isOutage: true });
    },
  },
];
