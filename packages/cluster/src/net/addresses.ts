/**
 * A name in a URL may stand for many machines. This looks it up, anew at each call, and gives a way to dial each of
 * them. The URL keeps the name, so a certificate is checked against that.
 */
import dns, { type LookupAddress } from 'node:dns';
import { isIP, type LookupFunction } from 'node:net';
import type { Dial } from './dial.js';
import { hostOf } from './urls.js';

/** One of the machines behind a URL. */
export interface Destination {
  readonly url: string;
  /** Null if the URL has no name, or if the network resolves names by itself. */
  readonly address: LookupAddress | null;
}

/** Resolves a URL to at least one destination. Rejects with the error of the look-up. */
export async function destinationsOf(url: string, dial: Dial): Promise<Destination[]> {
  const host = hostOf(url);
  const lookup = lookupOf(dial);
  if (isIP(host) !== 0 || lookup === undefined) return [{ url, address: null }];
  const found = await new Promise<LookupAddress[]>((resolve, reject) => {
    lookup(host, { all: true }, (error, all, family = 0) => {
      if (error) reject(error);
      else resolve(typeof all === 'string' ? [{ address: all, family }] : all);
    });
  });
  if (found.length === 0) throw Object.assign(new Error(`${host} has no address`), { code: 'ENOTFOUND' });
  return [...new Map(found.map((address) => [address.address, { url, address }])).values()];
}

/** A dial whose connections to the host of the URL go to that address. Other hosts are looked up as before. */
export function dialTo({ url, address }: Destination, dial: Dial): Dial {
  if (address === null) return dial;
  const lookup: LookupFunction = (host, options, done) => {
    if (host !== hostOf(url)) (dial.lookup ?? dns.lookup)(host, options, done);
    else if (options.all === true) process.nextTick(done, null, [address]);
    else process.nextTick(done, null, address.address, address.family);
  };
  return { ...dial, lookup };
}

function lookupOf({ lookup, connect }: Dial): LookupFunction | undefined {
  return lookup ?? (connect === undefined ? dns.lookup : undefined);
}
