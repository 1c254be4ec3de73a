// The environment with which a member that was just added is started. A shell, systemd and `docker --env-file` read
// these lines, so they have nothing but assignments, and no value can end its quotes.
import { isIP } from 'node:net';
import type { Member, MemberAddResponse, PolicyField } from '@understudy/protocol';
import { hostOf, isLocalOnly, portOf } from '../member-urls.js';
import { hexId } from './byte-text.js';
import { visible } from './visible-text.js';

const USUAL_CLIENT_PORT = 2379;

/** The machine that is to be the new member. */
export interface Newcomer {
  readonly name: string;
  /** None: as those of the other members. */
  readonly clientUrls?: readonly string[];
  /** The flags that it shares with the other machines. */
  readonly flags?: readonly PolicyField[];
  /** It runs etcd, and gets only etcdctl's four lines. */
  readonly isEtcd?: boolean;
  /** It runs from a copy of this folder, and gets a command in place of an environment. */
  readonly clusterDir?: string | undefined;
}

/**
 * etcdctl's four lines, where to listen for clients, and the shared flags. The server listens for members at the URLs
 * that it advertises, and publishes the client URLs that other machines can use.
 */
export function joinEnvironment(
  { name, clientUrls = [], flags = [], isEtcd, clusterDir }: Newcomer,
  { member, members }: MemberAddResponse,
): string[] {
  const own = member?.peerUrls ?? [];
  if (clusterDir !== undefined) return startCommand(clusterDir, name, own, clientUrls);
  const others = members.filter(({ id }) => id !== member?.id);
  const names = [name, ...others.map((other) => other.name)];
  // Only the URLs of the others count, but those of one name would be taken for one member.
  const label = ({ id, name: text }: Member): string =>
    text === '' || (visible(text) === text && names.indexOf(text) === names.lastIndexOf(text)) ? text : hexId(id);
  const cluster = [
    ...own.map((url) => `${name}=${url}`),
    ...others.flatMap((other) => other.peerUrls.map((url) => `${label(other)}=${url}`)),
  ];
  const served = clientUrls.length > 0 ? clientUrls : own.slice(0, 1).map((url) => likelyClientUrl(url, others));
  const identity = {
    NAME: name,
    INITIAL_CLUSTER: cluster.join(','),
    INITIAL_ADVERTISE_PEER_URLS: own.join(','),
    INITIAL_CLUSTER_STATE: 'existing',
  };
  if (isEtcd) return assignments('ETCD', identity);
  return assignments('UNDERSTUDY', {
    ...identity,
    LISTEN_CLIENT_URLS: [...new Set(served.flatMap(listenedFor))].join(','),
    ...(clientUrls.length > 0 ? { ADVERTISE_CLIENT_URLS: clientUrls.join(',') } : {}),
    ...Object.fromEntries(flags.map((flag) => [flag.name.toUpperCase().replace(/\W/g, '_'), visible(flag.value)])),
  });
}

/** A machine finds its own IP address, but it must be told a name or another port. */
function startCommand(
  folder: string,
  name: string,
  peerUrls: readonly string[],
  clientUrls: readonly string[],
): string[] {
  const isFound = peerUrls.length === 1 && peerUrls.every((url) => isIP(hostOf(url)) !== 0 && portOf(url) === 2380);
  const words = [
    ...['understudy', '--cluster-dir', folder, '--name', name],
    ...(isFound ? [] : ['--initial-advertise-peer-urls', peerUrls.join()]),
    ...(clientUrls.length === 0
      ? []
      : ['--listen-client-urls', clientUrls.flatMap(listenedFor).join(), '--advertise-client-urls', clientUrls.join()]),
  ];
  const install = `"sudo ctl --cluster-dir ${shellArgument(folder)} service install"`;
  const variables = isFound && clientUrls.length === 0 ? '' : ', with the URLs below as variables of the service';
  return [
    `Unless the machine already runs as a standby, copy the folder to it, and run ${install} there${variables}. Without systemd, run:`,
    words.map(shellArgument).join(' '),
  ];
}

function assignments(prefix: string, variables: Readonly<Record<string, string>>): string[] {
  return Object.entries(variables).map(([variable, value]) => `${prefix}_${variable}=${shellWord(value)}`);
}

/** With TLS if a member serves its clients with it. On the host of the peer URL, unless no voter serves other hosts. */
function likelyClientUrl(peerUrl: string, others: readonly Member[]): string {
  const published = others.flatMap(({ clientUrls }) => clientUrls).filter((url) => url.startsWith('http'));
  const scheme = published.some((url) => url.startsWith('https:')) ? 'https' : 'http';
  const isForOtherHosts = (url: string): boolean => !isLocalOnly(url) || ['0.0.0.0', '::'].includes(hostOf(url));
  const isOpen = others.some(({ isLearner, clientUrls }) => !isLearner && clientUrls.some(isForOtherHosts));
  const hostname = isOpen || isLocalOnly(peerUrl) ? new URL(peerUrl).hostname : '127.0.0.1';
  const isHere = (url: string): boolean =>
    hostOf(url) === hostOf(peerUrl) || (isLocalOnly(url) && isLocalOnly(peerUrl));
  const neighbours = others.filter(({ peerUrls }) => peerUrls.some(isHere));
  const taken = new Set([peerUrl, ...neighbours.flatMap((each) => [...each.peerUrls, ...each.clientUrls])].map(portOf));
  // Members of one machine tend to keep a distance between their two ports.
  const atDistance = neighbours.flatMap(({ peerUrls, clientUrls }) =>
    clientUrls.map((url) => portOf(peerUrl) + portOf(url) - portOf(peerUrls[0] as string)),
  );
  const wanted = [...atDistance.filter((port) => port > 1024 && port < 65_536), ...published.map(portOf)];
  let port = wanted.find((each) => !taken.has(each)) ?? USUAL_CLIENT_PORT;
  while (taken.has(port)) port += 1;
  return `${scheme}://${hostname}:${port}`;
}

/** With loopback, for `ctl` on that machine. A name may mean loopback there, so all interfaces are served for it. */
function listenedFor(url: string): string[] {
  if (isLocalOnly(url)) return [url];
  const at = (host: string): string => `${new URL(url).protocol}//${host}:${portOf(url)}`;
  return isIP(hostOf(url)) === 0 ? [at('0.0.0.0')] : [url, at('127.0.0.1')];
}

/** In etcdctl's double quotes, unless a shell would act on something between them. */
function shellWord(text: string): string {
  return /[$`"\\!]/.test(text) ? `'${text.replaceAll("'", "'\\''")}'` : `"${text}"`;
}

/** Quoted only if a shell needs it. */
export function shellArgument(text: string): string {
  return /^[\w./:,@-]+$/.test(text) ? text : shellWord(text);
}
