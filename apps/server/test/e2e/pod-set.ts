/** Pods with `--statefulset`, as real processes. The test is the API, DNS, the controller and the kubelet. */
import { Authority } from '@understudy/testbed';
import { expect, onTestFinished } from 'vitest';
import { ApiServer } from '../kubernetes/api-server.js';
import { type NamedServer, NamedSite, votersAre } from './named-site.js';

const DOMAIN = 'peers.shop.svc.cluster.local';
export const OTHER_DOMAIN = 'peers.shop.svc.corp.test';
export const OTHER_NAMESPACE = 'peers.drill.svc.cluster.local';
export const hostOf = (ordinal: number, domain = DOMAIN): string => `db-${ordinal}.${domain}`;

/** `zones` has a letter for each ordinal. */
export async function openSet(replicas: number, zones = '') {
  const site = await NamedSite.open();
  const api = await ApiServer.start(site.directory);
  onTestFinished(() => api.close());
  api.replicas = replicas;
  const authority = new Authority(site.directory);
  const names = [DOMAIN, OTHER_DOMAIN, OTHER_NAMESPACE].map((domain) => `DNS:*.${domain}`);
  const { certFile, keyFile } = authority.sign('db', 'db', { extensions: [`subjectAltName=${names}`] });
  const flags = [
    ...['--statefulset', `--statefulset-account-dir=${api.accountDir}`],
    ...[`--peer-cert-file=${certFile}`, `--peer-key-file=${keyFile}`, `--peer-trusted-ca-file=${authority.caFile}`],
  ];
  /** Where pods run from now on. */
  const place = { domain: DOMAIN };
  const pods: NamedServer[] = [];
  const pod = (ordinal: number): NamedServer => pods[ordinal] as NamedServer;
  /** `isListed` is false while DNS has an older answer. */
  const start = (ordinal: number, { isListed = true, address = site.newAddress() } = {}): NamedServer => {
    const env = { ...api.env, UNDERSTUDY_ZONE: zones.charAt(ordinal) };
    const settings = { fullName: hostOf(ordinal, place.domain), env, peerScheme: 'https', address } as const;
    pods[ordinal] = site.start(`db-${ordinal}`, flags, settings);
    if (isListed) site.records.set(hostOf(ordinal, place.domain), [address]);
    return pod(ordinal);
  };
  return {
    ...{ site, api, pod, start, flags, place },
    ready: (...ordinals: number[]) => Promise.all(ordinals.map((ordinal) => pod(ordinal).waitsFor(/^ok/))),
    startAll: (...ordinals: number[]) => Promise.all(ordinals.map((ordinal) => start(ordinal).joined())),
    /** SIGTERM for all at once; each must end well. */
    stopAll: async (...ordinals: number[]) => {
      const exits = await Promise.all(ordinals.map((ordinal) => pod(ordinal).process.end('SIGTERM')));
      expect(exits.map(({ code }) => code)).toEqual(ordinals.map(() => 0));
    },
    voters: (...ordinals: number[]) =>
      votersAre(
        pod(0).client(),
        ordinals.map((ordinal) => hostOf(ordinal, place.domain)),
      ),
    valueAt: async (ordinal: number) => (await pod(ordinal).client().get('key')).kv?.text(),
  };
}
