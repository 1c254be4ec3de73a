// The URLs of members: checks of those that an operator types, and which of them other machines cannot use.

import { memberArgument } from '@understudy/membership/internal';
import type { Member } from '@understudy/protocol';
import { badArgs } from './exit-code.js';
import { hexId } from './output/byte-text.js';

/** @throws CtlError if one of them is not http(s)://host:port */
export function urlList(flag: string, text = ''): string[] {
  const urls = text
    .split(',')
    .map((url) => url.trim())
    .filter((url) => url !== '');
  const wrong = urls.find((url) => !/^https?:\/\/[^/?#@\s]+\/?$/i.test(url) || !URL.canParse(url) || portOf(url) === 0);
  if (wrong === undefined) return urls;
  throw badArgs(`--${flag}: ${JSON.stringify(wrong)} is not the URL of a member; write it as http://HOST:PORT`);
}

/** Without the brackets of an IPv6 address; empty for a unix socket. */
export function hostOf(url: string): string {
  return /^http/i.test(url) && URL.canParse(url) ? new URL(url).hostname.replace(/^\[|\]$/g, '') : '';
}

/** NaN for a unix socket. */
export function portOf(url: string): number {
  if (hostOf(url) === '') return Number.NaN;
  const { port, protocol } = new URL(url);
  return port === '' ? (protocol === 'https:' ? 443 : 80) : Number(port);
}

/** On another machine, this URL leads somewhere else: loopback, 0.0.0.0, or a socket. */
export function isLocalOnly(url: string): boolean {
  return /^(|127\.[\d.]+|0\.0\.0\.0|::1?|(.+\.)?localhost\.?)$/.test(hostOf(url));
}

/** One sentence for each member with URLs that only its own machine can use, if there are other machines. */
export function addressProblems(members: readonly Pick<Member, 'id' | 'name' | 'peerUrls' | 'clientUrls'>[]): string[] {
  const isSpread = members.some(({ peerUrls }) => !peerUrls.every(isLocalOnly));
  const isUseless = (urls: readonly string[]): boolean =>
    urls.length > 0 && urls.every((url) => (isSpread ? isLocalOnly(url) : ['0.0.0.0', '::'].includes(hostOf(url))));
  return members.flatMap(({ id, name, peerUrls, clientUrls }) => {
    const who = name === '' ? hexId(id) : name;
    const cannot = (urls: readonly string[]): string => `${urls.join(',')}, which no other machine can reach`;
    const update = `"ctl member update ${memberArgument({ id, name }, members)} --peer-urls=http://HOST:PORT"`;
    const peers = `${who} has the peer URL ${cannot(peerUrls)}; run ${update}, and start it with that as --listen-peer-urls`;
    const clients = `${who} has the client URL ${cannot(clientUrls)}; see its --listen-client-urls and --advertise-client-urls`;
    return [...(isUseless(peerUrls) ? [peers] : []), ...(isUseless(clientUrls) ? [clients] : [])];
  });
}
