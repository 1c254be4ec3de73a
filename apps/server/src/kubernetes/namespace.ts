/**
 * Keeps a release that was copied to another namespace away from its original. The copy has the same secrets, and its
 * flags and volumes may have the original's addresses and ids, so no handshake would tell the two apart.
 */
import dns from 'node:dns';
import type { LookupFunction } from 'node:net';
import { dataDirectoryOf, readKnownMembers, readStandbyInfo } from '@understudy/cluster/internal/directory';
import { hostOf } from '@understudy/cluster/internal/peers';
import { ConfigError } from '@understudy/data-dir';
import type { Disk } from '@understudy/store';
import { ordinalIn, type StatefulSetConfig } from '../config/pod-options.js';
import type { Environment } from '../environment.js';
import { KubernetesApi } from './api.js';

/** SET-ORDINAL.SERVICE.NAMESPACE.svc, with or without a cluster domain. */
const POD_HOST = /^([^.]+)-\d+\.([^.]+)\.([^.]+)\.svc(?:\.|$)/;

/** The same environment, in which the names of this StatefulSet's pods in other namespaces have no address. */
export function confineToNamespace(environment: Environment, pod: StatefulSetConfig): Environment {
  const { network } = environment;
  const lookup: LookupFunction = (host, options, done) => {
    if (otherNamespaceOf(pod, host) === null) return (network.lookup ?? dns.lookup)(host, options, done);
    process.nextTick(done, Object.assign(new Error(`${host} is a pod of another namespace`), { code: 'ENOTFOUND' }));
  };
  return { ...environment, network: { ...network, lookup } };
}

/** Throws ConfigError if the pod's domain or its volume is of another namespace. Changes nothing. */
export async function refuseCopy(environment: Environment, pod: StatefulSetConfig, dataDir: string): Promise<void> {
  const [, , , named] = POD_HOST.exec(hostOf(pod.peerUrl)) ?? [];
  const actual = await new KubernetesApi(environment, pod).namespace().catch(() => named);
  if (named !== undefined && named !== actual) {
    throw ConfigError.forFlag(
      'statefulset-domain',
      `it names namespace ${named}, but this pod runs in ${actual}; remove the flag, or render the chart for this namespace`,
    );
  }
  const urls = await storedPeerUrls(dataDir, environment.disk);
  const [origin] = urls.flatMap((url) => otherNamespaceOf(pod, hostOf(url)) ?? []);
  if (origin === undefined || urls.some((url) => ordinalIn(pod, url) !== null)) return;
  throw ConfigError.forFlag(
    'data-dir',
    `${dataDir} is a copy from namespace ${origin}, and has the ids of the cluster there. To make it a cluster of its own in ${actual}: scale to 0, give the release its own backup URL and certificate if it has any, run "ctl recover --discard-backed-up-writes" on the volume of one voter, delete the other volume claims, and scale up`,
  );
}

/** Null unless `host` is a pod of an equally named StatefulSet and Service in another namespace. */
function otherNamespaceOf(pod: StatefulSetConfig, host: string): string | null {
  const [, , ownService, ownNamespace] = POD_HOST.exec(hostOf(pod.peerUrl)) ?? [];
  const [, set, service, namespace = null] = POD_HOST.exec(host) ?? [];
  return set === pod.name && service === ownService && namespace !== ownNamespace ? namespace : null;
}

/** Where the volume's cluster has last run. Empty if it has not run yet. */
async function storedPeerUrls(dataDir: string, disk: Disk): Promise<string[]> {
  const known = await readKnownMembers(dataDirectoryOf(dataDir).member, disk);
  // A running member writes `founders`. A recovery, which makes a new cluster, does not.
  if (known !== null) return known.founders === undefined ? [] : known.members.flatMap(({ peerUrls }) => peerUrls);
  const standby = await readStandbyInfo(dataDir, disk);
  return standby?.cluster?.members.flatMap(({ peerUrls }) => peerUrls) ?? [];
}
