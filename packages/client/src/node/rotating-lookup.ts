// Lets the addresses of a name take turns. Node moves on to the next address only if one takes no TCP connection, and a
// frozen server still takes those.
import dns from 'node:dns';
import type { LookupFunction } from 'node:net';
import type { Endpoint } from '../connections/endpoint.js';

/** For each present address, the last attempt in which it came first. */
const attemptsByEndpoint = new WeakMap<Endpoint, ReadonlyMap<string, number>>();

/** Begins with the address whose turn was longest ago, in whatever order the resolver lists them. */
export function rotatingLookup(endpoint: Endpoint, attempt = 0): LookupFunction {
  return (host, options, callback) =>
    dns.lookup(host, { ...options, all: true }, (error, found) => {
      if (error) return callback(error, []);
      const lastOf = ({ address }: dns.LookupAddress): number => attemptsByEndpoint.get(endpoint)?.get(address) ?? 0;
      const rank = (one: dns.LookupAddress): number => (lastOf(one) === attempt ? -1 : lastOf(one));
      const ordered = found.toSorted((a, b) => rank(a) - rank(b));
      const [first] = ordered as [dns.LookupAddress];
      attemptsByEndpoint.set(
        endpoint,
        new Map(found.map((one) => [one.address, one === first ? attempt : lastOf(one)])),
      );
      if (options.all) callback(null, ordered);
      else callback(null, first.address, first.family);
    });
}
