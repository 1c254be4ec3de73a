import { expect, it } from 'vitest';
import { type AddressFacts, chooseAddress, Reach } from '../../src/config/address-choice.js';

const { unknown, answered, sameSubnet } = Reach;
const WAITS = 'waits';

const here = (reach: (typeof Reach)[keyof typeof Reach], hasMoved = false) => ({
  stored: { host: 'old', isHere: true, hasMoved, reach },
});
const MISSING = { stored: { host: 'old', isHere: false, hasMoved: false, reach: unknown } };
const route = (reach: (typeof Reach)[keyof typeof Reach]) => ({ route: { host: 'new', reach } });

// The last two columns are the choices before and after the time limit.
it.each<[string, Partial<AddressFacts>, string, string]>([
  ['its stored address and no route', here(unknown), 'old', 'old'],
  ['its stored address, and a default route elsewhere', { ...here(unknown), ...route(unknown) }, 'old', 'old'],
  ["two addresses in the peers' subnet", { ...here(sameSubnet), ...route(sameSubnet) }, 'old', 'old'],
  ['the stored address of another interface', { ...here(answered), ...route(sameSubnet) }, 'new', 'new'],
  ['a stored address that reaches no peer, and one that does', { ...here(unknown), ...route(answered) }, 'new', 'new'],
  ['an address to which it has moved, and which reaches no peer', here(unknown, true), WAITS, 'old'],
  ['an address to which it has moved, and which reaches a peer', here(answered, true), 'old', 'old'],
  ['no address', MISSING, WAITS, WAITS],
  ['only a default route elsewhere', { ...MISSING, ...route(unknown) }, WAITS, WAITS],
  ['a new address', { ...MISSING, ...route(answered) }, WAITS, 'new'],
  ['a listed name that does not resolve', { ...MISSING, ...route(sameSubnet), unresolved: ['old'] }, WAITS, WAITS],
  ['no data and no route', {}, WAITS, WAITS],
  ['no data, and a default route elsewhere', route(unknown), WAITS, WAITS],
  ['no data, and a route to a peer', route(answered), 'new', 'new'],
  ['no data, and a listed name that may be its own', { ...route(sameSubnet), unresolved: ['db'] }, WAITS, 'new'],
  ['--join and no route', { rule: 'join', ...MISSING }, WAITS, WAITS],
  ['--join and a default route elsewhere', { rule: 'join', ...MISSING, ...route(unknown) }, WAITS, 'new'],
  ['--join and a new address', { rule: 'join', ...MISSING, ...route(answered) }, 'new', 'new'],
  ['--bootstrap and a new address', { rule: 'any-route', ...MISSING, ...route(unknown) }, 'new', 'new'],
])('a machine with %s makes the right choice', (_title, given, ...expected) => {
  const facts = {
    rule: 'folder',
    peers: ['db'],
    unresolved: [],
    stored: undefined,
    route: undefined,
    ...given,
  } as const;
  const choices = [false, true].map((isOverdue) => chooseAddress(facts, isOverdue));
  expect(choices.map((choice) => ('host' in choice ? choice.host : WAITS))).toEqual(expected);
});
