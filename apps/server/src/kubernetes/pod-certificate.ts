/** A certificate is issued for a namespace and a cluster domain, while a pod takes both from where it runs. */
import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { hostOf } from '@understudy/cluster/internal/peers';
import type { StatefulSetConfig } from '../config/pod-options.js';
import type { Logger } from '../telemetry/logger.js';

/** Only logs, since a corrected certificate is used without a restart. The peer port reports one that cannot be read. */
export async function checkCertificateName(logger: Logger, pod: StatefulSetConfig, certFile: string): Promise<void> {
  const host = hostOf(pod.peerUrl);
  const certificate = await readFile(certFile)
    .then((pem) => new X509Certificate(pem))
    .catch(() => null);
  if (certificate === null || certificate.checkHost(host) !== undefined) return;
  logger.error(
    { code: 'certificate-name' },
    `${certFile} is not valid for ${host}, so no other pod can connect to this one. It needs the name ${host.replace(/^[^.]+/, '*')}; with the chart, upgrade the release in this namespace, with the clusterDomain of that name`,
  );
}
