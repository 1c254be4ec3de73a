import { expect, it } from 'vitest';
import { defineState } from '../src/index.js';
import { canonicalText } from '../src/state/typed/legacy/canonical-text.js';
import { copyValue } from '../src/state/values.js';

it('a copy equals its value, and shares nothing with it', () => {
  class Account {
    owners = ['a'];
  }
  const create = () => ({
    account: new Account(),
    bytes: Buffer.from('b'),
    map: new Map([['k', { n: 1 }]]),
    set: new Set([[1]]),
    at: new Date(5),
    error: Object.assign(new RangeError('no'), { code: 'E' }),
    parsed: JSON.parse('{"__proto__": {"n": 1}}'),
  });
  const value = create();
  const copy = copyValue(value);
  value.account.owners.pop();
  value.bytes.fill(0);
  for (const item of value.map.values()) item.n = 2;
  for (const item of value.set) item.pop();
  value.at.setTime(6);
  expect(copy).toStrictEqual(create());
});

it('a cycle is copied, but has no canonical text', () => {
  const list: unknown[] = [];
  list.push(list);
  const copy = copyValue(list);
  expect(copy[0]).toBe(copy);
  expect(() => canonicalText(list)).toThrow('cycle');
});

it('a canonical text ignores the order of keys, and nothing else', () => {
  const filled = (pairs: [string, number][]) => [Object.fromEntries(pairs), new Map(pairs), new Set(pairs)];
  expect(canonicalText(filled(Object.entries({ a: 1, b: 2 })))).toBe(
    canonicalText(filled(Object.entries({ b: 2, a: 1 }))),
  );
  const long = 'x'.repeat(1000);
  const values = [
    1,
    '1',
    1n,
    null,
    undefined,
    [1, 2],
    [2, 1],
    ['1,2'],
    {},
    new Map(),
    new Set(),
    { a: 1 },
    { a: 2 },
    new Date(1),
    new Date(2),
    Buffer.of(1),
    Buffer.of(2),
    [long, 1],
    [long, 2],
  ];
  expect(new Set(values.map((value) => canonicalText(value))).size).toBe(values.length);
});

it('a command gets exactly its input, whether JSON can hold it or not', () => {
  const echo = defineState({ initial: {}, commands: { echo: (_state, input: unknown) => input } });
  const inputs = [
    undefined,
    null,
    1.5,
    -0,
    Infinity,
    2n,
    'é\ud800',
    { a: [true] },
    { a: undefined },
    new Array(1),
    [new Date(1)],
    new Set([1]),
    Buffer.of(1),
  ];
  expect(inputs.map((input) => echo().apply({ index: 1, data: echo.encode('echo', input) }))).toStrictEqual(inputs);
});

it('a copy has any depth, and keeps the objects that it cannot copy', () => {
  let chain: object = { url: new URL('https://shop.example/') };
  for (let level = 0; level < 50_000; level++) chain = { previous: chain };
  let copy = copyValue(chain);
  while ('previous' in copy) copy = copy.previous as object;
  expect(String(Reflect.get(copy, 'url'))).toBe('https://shop.example/');
});

it.each([
  [{ initial: 0, commands: { a() {} } }, 'initial: must be an object'],
  [{ initial: { a: new (class Own {})() }, commands: { a() {} } }, 'your own classes'],
  [{ initial: { a() {} }, commands: { a() {} } }, 'initial: must be plain data'],
  [{ initial: {}, commands: { async a() {} } }, 'a must be a synchronous function'],
  [{ initial: {} }, 'commands: must be an object'],
])('defineState refuses %j', (definition, message) => {
  expect(() => defineState(definition as never)).toThrow(message);
});

it('a copy of an array has its named properties', () => {
  const match = /(?<letter>\w)/.exec('a') as RegExpExecArray;
  const copy = copyValue(match);
  expect([copy.index, copy.groups?.['letter'], copy.groups === match.groups]).toEqual([0, 'a', false]);
});
