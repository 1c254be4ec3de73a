/**
 * What `--statefulset` stands for: name, URLs and peers of a pod. They follow from what the kubelet gives the pod, and
 * never from the API, so that a pod starts while the API is unavailable.
 */
import type { LookupAddress } from 'node:dns';
import { isIPv6 } from 'node:net';
import { hostname } from 'node:os';
import { withHost } from '@understudy/cluster/internal/peers';
import { ConfigError } from '@understudy/data-dir';
import { systemNames } from '../net/dns/names.js';
import type { AutoCompaction } from './auto-compaction.js';
import { withDefaults } from './defaults.js';
import { CombinationError, conflictError } from './flag-errors.js';
import { CLIENT_PORT, PEER_PORT } from './flags/member-flags.js';
import type { ServerOptions } from './server-options.js';
import { urlsOf } from './url-flags.js';

export interface StatefulSetConfig {
  /** The StatefulSet's name. Its pods are called NAME-ORDINAL. */
  readonly name: string;
  /** This pod's ordinal. */
  readonly ordinal: number;
  /** The peer URL of this pod. The others differ in the ordinal. */
  readonly peerUrl: string;
  readonly maxVoters: number;
  /** https://HOST:PORT */
  readonly apiUrl: string;
  /** The folder with `token`, `ca.crt` and `namespace`. */
  readonly accountDir: string;
  /** Settings for a cluster that began with them. Those that another option overrides are left out. */
  readonly storageDefaults?: { readonly autoCompaction?: AutoCompaction; readonly quotaBackendBytes?: number };
}

/** What the kubelet gives a pod. */
export interface PodFacts {
  readonly hostname: string;
  /** What /etc/hosts lists. */
  readonly hosts: ReadonlyMap<string, readonly LookupAddress[]>;
  readonly env: NodeJS.ProcessEnv;
}

/** Votes move to low ordinals, and a standby knows the members. So these pods lead to the cluster. */
export const JOINED_PODS = 5;

const POD_NAME = /^([a-z0-9][a-z0-9-]*)-(0|[1-9]\d{0,8})$/;

/** The options with those that `--statefulset` stands for. Without that flag, the same ones. Throws ConfigError. */
export function podOptions(
  given: ServerOptions,
  readFacts: () => PodFacts = systemFacts,
): { readonly options: ServerOptions; readonly statefulSet: StatefulSetConfig | null } {
  if (given.statefulset !== true) {
    refusePodFlags(given);
    return { options: given, statefulSet: null };
  }
  refuseConflicts(given);
  const facts = readFacts();
  const pod = given.name ?? facts.hostname.replace(/\..*/, '');
  const [, name, ordinal] = POD_NAME.exec(pod) ?? [];
  if (name === undefined) {
    const source = given.name === undefined ? 'the host name' : '--name';
    throw new CombinationError(
      'statefulset',
      ['name'],
      `${source} is ${JSON.stringify(pod)}, but a pod of a StatefulSet is called SET-ORDINAL`,
    );
  }
  const { hosts } = facts;
  const host = hostOfPod(pod, given.statefulsetDomain, [...hosts.keys()]);
  const everywhere = hosts.get(host)?.some(({ family }) => family === 6) ? '[::]' : '0.0.0.0';
  const scheme = (certFile?: string, isAuto?: boolean): string => (certFile !== undefined || isAuto ? 'https' : 'http');
  const {
    listenPeerUrls = [`${scheme(given.peerCertFile, given.peerAutoTls)}://${everywhere}:${PEER_PORT}`],
    listenClientUrls = [`${scheme(given.certFile, given.autoTls)}://${everywhere}:${CLIENT_PORT}`],
  } = given;
  const { statefulsetVoters, statefulsetAccountDir } = withDefaults(given);
  const statefulSet: StatefulSetConfig = {
    name,
    ordinal: Number(ordinal),
    peerUrl: urlAt(host, listenPeerUrls, 'listen-peer-urls'),
    maxVoters: checkedVoters(statefulsetVoters),
    apiUrl: apiUrlIn(facts.env),
    accountDir: statefulsetAccountDir,
    ...storageDefaultsIn(given),
  };
  const options: ServerOptions = {
    ...given,
    name: pod,
    listenPeerUrls,
    listenClientUrls,
    initialAdvertisePeerUrls: [statefulSet.peerUrl],
    advertiseClientUrls: given.advertiseClientUrls ?? [urlAt(host, listenClientUrls, 'listen-client-urls')],
    // A client of a Service may not reach the pod that a redirect names. A certificate cannot be forwarded.
    standbyMode: given.standbyMode ?? (given.clientCertAuth === true ? 'auto' : 'forward'),
    join: podUrls(statefulSet, JOINED_PODS),
  };
  return { options, statefulSet };
}

/** The peer URLs of the first `count` pods. */
export function podUrls({ name, peerUrl }: StatefulSetConfig, count: number): string[] {
  return Array.from({ length: count }, (_, ordinal) => peerUrl.replace(/\/\/[^.]+/, `//${name}-${ordinal}`));
}

/** Null if it is not the peer URL of a pod of this StatefulSet. */
export function ordinalIn({ name, peerUrl }: StatefulSetConfig, url: string): number | null {
  const [, pod = '', domain] = /\/\/([^.]+)\.(.*):\d+$/.exec(url) ?? [];
  const [, set, ordinal] = POD_NAME.exec(pod) ?? [];
  return set === name && peerUrl.replace(/^[^.]+\.|:\d+$/g, '') === domain ? Number(ordinal) : null;
}

function storageDefaultsIn(given: ServerOptions): Pick<StatefulSetConfig, 'storageDefaults'> {
  const { statefulsetAutoCompactionRetentionMs: retentionMs = 0, statefulsetQuotaBackendBytes: bytes = 0 } = given;
  if (retentionMs === 0 && bytes === 0) return {};
  const setsCompaction = given.autoCompactionRetention !== undefined || given.autoCompactionMode !== undefined;
  return {
    storageDefaults: {
      ...(retentionMs > 0 && !setsCompaction && { autoCompaction: { mode: 'periodic', retentionMs } }),
      ...(bytes > 0 && given.quotaBackendBytes === undefined && { quotaBackendBytes: bytes }),
    },
  };
}

function refuseConflicts(given: ServerOptions): void {
  const conflicts: readonly (readonly [flag: string, actual: unknown, onlyValue?: string])[] = [
    ['join', given.join],
    ['bootstrap', given.bootstrap],
    ['bootstrap-expect', given.bootstrapExpect],
    ['initial-cluster', given.initialCluster],
    ['initial-advertise-peer-urls', given.initialAdvertisePeerUrls],
    ['discovery-srv', given.discoverySrv],
    ['discovery-token', given.discoveryToken],
    ['initial-cluster-state', given.initialClusterState, 'existing'],
    ['role', given.role, 'standby-only'],
    ['on-removal', given.onRemoval, 'exit'],
  ];
  for (const [flag, actual, value] of conflicts) {
    const isConflict = value === undefined ? actual !== undefined && actual !== false : actual === value;
    if (isConflict) throw conflictError('statefulset', flag, { value, reason: 'the StatefulSet decides that' });
  }
}

function refusePodFlags(given: ServerOptions): void {
  const values = {
    'statefulset-domain': given.statefulsetDomain,
    'statefulset-voters': given.statefulsetVoters,
    'statefulset-account-dir': given.statefulsetAccountDir,
    'statefulset-auto-compaction-retention': given.statefulsetAutoCompactionRetentionMs,
    'statefulset-quota-backend-bytes': given.statefulsetQuotaBackendBytes,
  };
  for (const [flag, value] of Object.entries(values)) {
    if (value !== undefined) throw ConfigError.forFlag(flag, 'needs --statefulset');
  }
}

/** POD.SERVICE.NAMESPACE.svc.CLUSTER-DOMAIN */
function hostOfPod(pod: string, domain: string | undefined, knownHosts: readonly string[]): string {
  if (domain !== undefined) {
    if (/^[a-z\d-]+(\.[a-z\d-]+)*\.?$/i.test(domain)) return `${pod}.${domain.toLowerCase().replace(/\.$/, '')}`;
    throw ConfigError.forFlag('statefulset-domain', `${JSON.stringify(domain)} is not a domain`);
  }
  const host = knownHosts.find((known) => known.startsWith(`${pod}.`));
  if (host !== undefined) return host.replace(/\.$/, '');
  throw ConfigError.forFlag(
    'statefulset',
    `/etc/hosts has no fully qualified name for ${pod}; set serviceName in the StatefulSet, or give --statefulset-domain`,
  );
}

/** The URL of `host`, with the scheme and port of the first listen URL. */
function urlAt(host: string, listened: readonly string[], flag: string): string {
  const url = urlsOf(listened, flag, { anyPort: true, sockets: true })?.find((each) => each.startsWith('http'));
  if (url === undefined || url.endsWith(':0')) {
    throw ConfigError.forFlag(flag, 'with --statefulset it needs a fixed port, the same on all pods');
  }
  return withHost(url, host);
}

function checkedVoters(count: number): number {
  if (count % 2 === 1) return count;
  throw ConfigError.forFlag(
    'statefulset-voters',
    `${count} voters tolerate no more failures than ${count - 1}; give an odd number`,
  );
}

function apiUrlIn({ KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port = '443' }: NodeJS.ProcessEnv) {
  const url = `https://${isIPv6(host) ? `[${host}]` : host}:${port}`;
  if (URL.canParse(url)) return url;
  throw ConfigError.forFlag(
    'statefulset',
    'KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT name no API server; the flag is for a pod',
  );
}

function systemFacts(): PodFacts {
  return { hostname: hostname(), hosts: systemNames.listedHosts(), env: process.env };
}
