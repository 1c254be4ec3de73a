import { expect, it } from 'vitest';
import { guessAddress, listedAddresses, routeTargets } from '../src/member/own-host.js';

const OWN = ['127.0.0.1', '::1', 'fe80::1', 'fd00::1', '10.0.0.1'];
const peersAt = (lists: string[][]) => lists.map((addresses) => ({ port: 7380, addresses }));

it.each<[string, string[][], string[]]>([
  ['both families: IPv4 first', [['fd00::1', '10.0.0.2', '10.0.0.1']], ['10.0.0.1', 'fd00::1']],
  ['its name on loopback beside other machines: none', [['127.0.0.1'], ['10.0.0.2']], []],
  ['its name on loopback beside names that do not resolve: none', [['127.0.1.1'], []], []],
  ['only its name on loopback: that address', [['127.0.1.1']], ['127.0.1.1']],
  ['several on loopback: that of the interface', [['127.0.0.2'], ['127.0.0.1']], ['127.0.0.1']],
])('the own address among peers with %s', (_what, lists, expected) => {
  expect(listedAddresses(peersAt(lists), 7380, OWN)).toEqual(expected);
});

it('an entry with another port is another copy', () => {
  expect(listedAddresses(peersAt([['10.0.0.1']]), 7381, OWN)).toEqual([]);
});

it('the route to loopback counts only if all peers are there', () => {
  expect(routeTargets(peersAt([['127.0.1.1'], ['10.0.0.2']]))).toEqual(['10.0.0.2']);
  expect(routeTargets(peersAt([['127.0.0.1']]))).toEqual(['127.0.0.1']);
});

it('a machine without IPv4 guesses an IPv6 address that is not link-local', () => {
  expect([guessAddress(OWN), guessAddress(OWN.slice(0, -1))]).toEqual(['10.0.0.1', 'fd00::1']);
});
