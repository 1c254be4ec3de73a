/**
 * What a machine that is not a member remembers of a cluster. Its peer port answers 404, with this in the headers, so
 * that a machine with an empty disk does not bootstrap a cluster that exists already.
 */
import type { IncomingHttpHeaders } from 'node:http';
import type { ClusterReport } from '../records/member-view.js';

export type ClusterMemory =
  /** It never had a cluster. `registration` is empty unless it waits to bootstrap; for `view`, see `Wait`. */
  | { readonly kind: 'none'; readonly registration: string; readonly view?: string | undefined }
  /** `peerUrls` are of the members that it knew last. */
  | { readonly kind: 'remembers'; readonly clusterId: string; readonly peerUrls: readonly string[] };

/** Who answers. An address may lead to another machine than the one that was meant. */
export interface Responder {
  /** The first peer URL that the machine advertises. */
  readonly peerUrl: string;
  /** The machine's member id; absent unless it is a member. */
  readonly memberId?: string | undefined;
}

const CLUSTER = 'understudy-cluster';
const PEERS = 'understudy-peers';
const INITIAL_MEMBER = 'understudy-founder';
const VIEW = 'understudy-view';
const MACHINE = 'understudy-machine';
const MEMBER = 'understudy-member';
/** Headers are limited in size. */
const MAX_PEERS = 16;
const ID = /^[0-9a-f]{16}$/;

export function standbyMemory(cluster: ClusterReport | null): ClusterMemory {
  if (cluster === null) return { kind: 'none', registration: '' };
  const peerUrls = cluster.members.flatMap((member) => member.peerUrls);
  return { kind: 'remembers', clusterId: cluster.clusterId, peerUrls };
}

/** The report of a machine that knows that the cluster exists, and nothing else about it. */
export function bareReport(clusterId: string): ClusterReport {
  return { clusterId, members: [], leaderId: '', appliedIndex: 0 };
}

export function memoryHeaders(memory: ClusterMemory): Record<string, string> {
  if (memory.kind === 'none') {
    return { [CLUSTER]: 'none', [INITIAL_MEMBER]: memory.registration, ...(memory.view && { [VIEW]: memory.view }) };
  }
  const peers = new URLSearchParams(memory.peerUrls.slice(0, MAX_PEERS).map((url): [string, string] => ['url', url]));
  return { [CLUSTER]: memory.clusterId, [PEERS]: peers.toString() };
}

/** Null if the headers do not say it. */
export function memoryInHeaders(headers: IncomingHttpHeaders): ClusterMemory | null {
  const [cluster = '', peers = '', registration = ''] = [CLUSTER, PEERS, INITIAL_MEMBER].map((name) =>
    headers[name]?.toString(),
  );
  if (cluster === 'none')
    return { kind: 'none', registration: ID.test(registration) ? registration : '', view: idIn(headers[VIEW]) };
  if (!ID.test(cluster)) return null;
  const peerUrls = new URLSearchParams(peers).getAll('url').filter((url) => URL.canParse(url));
  return { kind: 'remembers', clusterId: cluster, peerUrls: peerUrls.slice(0, MAX_PEERS) };
}

export function machineHeaders({ peerUrl, memberId }: Responder): Record<string, string> {
  return { [MACHINE]: peerUrl, ...(memberId && { [MEMBER]: memberId }) };
}

/** Undefined if the headers do not name the machine. */
export function machineInHeaders(headers: IncomingHttpHeaders): Responder | undefined {
  const peerUrl = peerUrlIn(headers[MACHINE]);
  return peerUrl === undefined ? undefined : { peerUrl, memberId: idIn(headers[MEMBER]) };
}

export function peerUrlIn(header: unknown): string | undefined {
  const isPeerUrl = typeof header === 'string' && /^https?:\/\/[^/?#@\s]+:\d+$/.test(header) && URL.canParse(header);
  return isPeerUrl ? header : undefined;
}

function idIn(header: unknown): string | undefined {
  return typeof header === 'string' && ID.test(header) ? header : undefined;
}
