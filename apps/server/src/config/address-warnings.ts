/**
 * Finds published URLs that other machines cannot use. They are not refused, since a proxy or a translated address can
 * make almost any of them right.
 */
import { isIP } from 'node:net';
import { hostOf, isWildcard, withHost } from '@understudy/cluster/internal/peers';
import { inUrl, isLocalOnly, isLoopback, isOfThisMachine } from '../net/address-kinds.js';
import { systemNames } from '../net/dns/names.js';
import type { Config } from './config.js';

/** The addresses of a name. */
type Resolver = (name: string) => Promise<readonly string[]>;

interface AddressWarning {
  readonly code: 'unusable-peer-url' | 'unusable-client-url';
  readonly text: string;
}

interface Port {
  readonly code: AddressWarning['code'];
  readonly callers: 'members' | 'clients';
  readonly listenFlag: string;
  readonly advertiseFlag: string;
  readonly listened: readonly string[];
  readonly advertised: readonly string[];
}

/** One line for each such URL, with the flag that fixes it. Never rejects. */
export async function addressWarnings(config: Config, resolve: Resolver = systemResolver): Promise<AddressWarning[]> {
  const ports: Port[] = [
    {
      code: 'unusable-peer-url',
      callers: 'members',
      listenFlag: '--listen-peer-urls',
      advertiseFlag: '--initial-advertise-peer-urls',
      listened: config.listenPeerUrls,
      advertised: config.advertisePeerUrls,
    },
    {
      code: 'unusable-client-url',
      callers: 'clients',
      listenFlag: '--listen-client-urls',
      advertiseFlag: '--advertise-client-urls',
      listened: config.listenClientUrls,
      advertised: config.advertiseClientUrls,
    },
  ];
  const peers = [...config.initialCluster.flatMap(({ peerUrls }) => peerUrls), ...config.join];
  const remote = [...peers, ...config.advertisePeerUrls].find((url) => !isLocalOnly(url));
  const warnings = ports.flatMap((port) =>
    port.advertised.map(async (url) => {
      const text = await warningOf(url, port, remote, resolve);
      return text === null ? [] : [{ code: port.code, text }];
    }),
  );
  return (await Promise.all(warnings)).flat();
}

/** @param remote a URL that shows that the cluster is not confined to this machine */
async function warningOf(
  url: string,
  { callers, listenFlag, advertiseFlag, listened }: Port,
  remote: string | undefined,
  resolve: Resolver,
): Promise<string | null> {
  const publishes = `this machine publishes ${url} to ${callers}`;
  const giveAddress = `give ${advertiseFlag} an address of this machine`;
  if (isWildcard(url)) return `${publishes}, which no other machine can dial; ${giveAddress}`;
  const local = `which other machines, such as ${hostOf(remote ?? '')}, cannot reach`;
  if (isLocalOnly(url) && remote !== undefined) return `${publishes}, ${local}; give ${listenFlag} a network address`;
  if (hostOf(url) === '') return null;
  const elsewhere = `${publishes}, but listens at ${listened.join(',')}; unless a proxy forwards connections, correct ${listenFlag} or ${advertiseFlag}`;
  const atPort = listened.filter((each) => withHost(each, '') === withHost(url, ''));
  if (atPort.length === 0) return elsewhere;
  if (atPort.some(isWildcard)) {
    // A name may be that of a balancer, or exist only once this machine is ready.
    if (isIP(hostOf(url)) === 0 || isOfThisMachine(url)) return null;
    return `${publishes}, which is not one of its addresses; unless the address is translated, ${giveAddress}`;
  }
  const bound = (await Promise.all(atPort.map((each) => byAddress(each, resolve)))).flat();
  const dialled = await byAddress(url, resolve);
  if (!isLoopback(url) && bound.length > 0 && bound.every(isLoopback)) {
    if (!atPort.includes(url)) return elsewhere;
    const everywhere = withHost(url, '0.0.0.0');
    return `${publishes}, but here that name means ${hostOf(bound[0] as string)}, so only this machine reaches it; set ${listenFlag} to ${everywhere}`;
  }
  // A name that does not resolve proves nothing.
  const isServed = dialled.length === 0 || bound.length === 0 || dialled.some((each) => bound.includes(each));
  return isServed ? null : elsewhere;
}

/** The URL with each address of its host; none if that is not known. */
async function byAddress(url: string, resolve: Resolver): Promise<string[]> {
  const host = hostOf(url);
  if (isIP(host) !== 0) return [url];
  const addresses = host === 'localhost' ? ['127.0.0.1', '::1'] : await resolve(host).catch(() => []);
  return addresses.map((address) => withHost(url, inUrl(address)));
}

async function systemResolver(name: string): Promise<string[]> {
  return (await systemNames.addresses(name)).map(({ address }) => address);
}
