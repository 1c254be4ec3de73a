/** Asks the data directory, DNS and the system's routes what `chooseAddress` needs to know. */

import { isIP } from 'node:net';
import { hostOf } from '@understudy/cluster/internal/peers';
import { ownHostsAmong } from '@understudy/data-dir/internal/cluster-dir';
import { inUrl, isLocalOnly, isOfThisMachine } from '../net/address-kinds.js';
import { systemNames } from '../net/dns/names.js';
import { answersFrom, canBind, type Destination, sharesSubnet, sourceFor } from '../net/routes.js';
import { type AddressFacts, type Candidate, Reach } from './address-choice.js';

export interface AddressQuestion {
  readonly rule: AddressFacts['rule'];
  /** The entries of a folder's list; else empty. */
  readonly machines: readonly string[];
  /** The URLs through which this machine finds its cluster. */
  readonly peerUrls: readonly string[];
  /** The peer URLs at which the data directory has run. */
  readonly addresses: Readonly<Record<'present' | 'former', readonly string[]>>;
}

/** Never rejects. */
export async function addressFacts(question: AddressQuestion): Promise<AddressFacts> {
  const { rule, machines, peerUrls } = question;
  const [found, listed] = await Promise.all([
    Promise.all(peerUrls.map(destinationOf)),
    Promise.all(machines.map((host) => destinationOf(`https://${host}`))),
  ]);
  const destinations = found.filter((one) => one !== null);
  const [stored, route] = await Promise.all([storedAddress(question, destinations), routeTo(destinations)]);
  const peers = [...new Set(peerUrls.map(hostOf))];
  return { rule, peers, unresolved: machines.filter((_, at) => listed[at] === null), stored, route };
}

/** Those of the hosts that mean this machine, and at which it can listen now. */
export async function usableHostsAmong(hosts: readonly string[]): Promise<string[]> {
  // A sandbox may hide the interfaces from a server that has no list.
  if (hosts.length === 0) return [];
  const own = await ownHostsAmong(hosts, (name) => systemNames.addresses(name));
  const addresses = own.map((host) => hostOf(`https://${host}`));
  const isUsable = await Promise.all(addresses.map((address) => isIP(address) === 0 || canBind(address)));
  return own.filter((_, at) => isUsable[at]);
}

/** The local address from which the system would send to `url`, as it is written in URLs. Null if there is no route. */
export async function localAddressFor(url: string): Promise<string | null> {
  const destination = await destinationOf(url);
  const source = destination && (await sourceFor(destination));
  return source && inUrl(source);
}

async function storedAddress(
  { rule, addresses }: AddressQuestion,
  destinations: readonly Destination[],
): Promise<AddressFacts['stored']> {
  const url = addresses.present.find((one) => !isLocalOnly(one));
  if (url === undefined) return undefined;
  const [host, address] = [new URL(url).hostname, hostOf(url)];
  if (isIP(address) === 0) {
    // Without a folder, a name has come from a flag that is gone.
    if (rule !== 'folder') return undefined;
    // A machine with a name listens on all its interfaces.
    return { host, isHere: (await usableHostsAmong([host])).length > 0, hasMoved: false, reach: Reach.sameSubnet };
  }
  const isHere = isOfThisMachine(url) && (await canBind(address));
  const hasMoved = addresses.former.some((one) => !isLocalOnly(one) && hostOf(one) !== address);
  return { host, isHere, hasMoved, reach: isHere ? await reachFrom(address, destinations) : Reach.unknown };
}

/** The route to the first peer, unless only that to another one is known to work. */
async function routeTo(destinations: readonly Destination[]): Promise<Candidate | undefined> {
  const sources = new Set((await Promise.all(destinations.map(sourceFor))).filter((one) => one !== null));
  const routes = await Promise.all(
    [...sources].map(async (source) => ({ host: inUrl(source), reach: await reachFrom(source, destinations) })),
  );
  return routes.find(({ reach }) => reach > Reach.unknown) ?? routes[0];
}

async function reachFrom(own: string, destinations: readonly Destination[]): Promise<Candidate['reach']> {
  if (destinations.some(({ address }) => sharesSubnet(own, address))) return Reach.sameSubnet;
  const answers = destinations.map(async (one) => ((await answersFrom(own, one)) ? Reach.answered : Promise.reject()));
  return Promise.any(answers).catch(() => Reach.unknown);
}

/** Null if the name does not resolve. */
async function destinationOf(url: string): Promise<Destination | null> {
  const [first] = await systemNames.addresses(hostOf(url)).catch(() => []);
  const { port, protocol } = new URL(url);
  return first ? { address: first.address, port: Number(port || (protocol === 'https:' ? 443 : 80)) } : null;
}
