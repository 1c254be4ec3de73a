import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { defineState } from '../../src/index.js';
import { unwrapResult } from '../../src/state/typed/command-result.js';
import { inOwnRealm } from '../../src/state/typed/encoding.js';
import { findFlaw } from '../../src/state/typed/plain-data.js';
import { copyValue } from '../../src/state/values.js';

class Order {
  seats = 2;
  double(): number {
    return 2 * this.seats;
  }
}

class Money {
  currency = 'EUR';
  readonly #cents = 5;
  cents(): number {
    return this.#cents;
  }
}

const app = defineState({
  initial: {},
  commands: { echo: (_, input: unknown) => input, late: () => Promise.reject(new Error('late')) },
});
const run = (name: 'echo' | 'late', input?: unknown) =>
  unwrapResult(app().apply({ index: 1, data: app.encode(name, input) }));

it.each<[string, unknown]>([
  ['an instance of URL', new URL('https://shop.example')],
  ['an instance of URLSearchParams', new URLSearchParams('a=1')],
  ['an instance of Headers', new Headers({ a: '1' })],
  ['an instance of Money', new Money()],
  ['an instance of WeakMap', new WeakMap()],
  ['an instance of Promise', Promise.resolve()],
  ['an instance of Error with the field code', Object.assign(new Error(), { code: 1 })],
  ['an instance of Object', Object.create({ inherited: 1 })],
  ['an object with the key Symbol(id)', { [Symbol('id')]: 1 }],
  ['a function', () => 0],
  ['an instance of TypeError with the field cause', new TypeError('fetch failed', { cause: 1 })],
  ['an instance of AggregateError with the field errors', new AggregateError([1])],
])('an input with %s is refused with its path', (what, value) => {
  expect(() => run('echo', { list: [value] })).toThrow(`input.list[0] is ${what}, which`);
});

it.skipIf(!('Float16Array' in globalThis)).for(['new Float16Array(1)', '/(?i:a)b/', '/(?<n>a)|(?<n>b)/'])(
  'an input with %s is refused, since Node 22 does not read it',
  (source) => {
    expect(() => run('echo', runInNewContext(source))).toThrow('cannot be saved or sent');
  },
);

it('a regular expression that only looks like newer syntax is accepted', () => {
  const pattern = /\(?i:[(?i:](?:a)(?<n>b)(?<=b)(?<=b)/;
  expect(run('echo', pattern)).toEqual(pattern);
});

it('an input may have 500 levels', () => {
  const nested = (levels: number) => JSON.parse(`${'['.repeat(levels)}${']'.repeat(levels)}`);
  expect(run('echo', nested(500))).toHaveLength(1);
  expect(() => run('echo', nested(501))).toThrow('input: must be plain data: it has more than 500 levels');
});

it('an input whose fields all arrive is accepted, whatever its class', () => {
  const inputs = [new Order(), Object.assign(Object.create(null), { seats: 2 }), new Proxy({ seats: 2 }, {})];
  for (const input of inputs) expect(run('echo', input)).toStrictEqual({ seats: 2 });
  expect(run('echo', new (class Ping {})())).toStrictEqual({});
});

it('the worst value of a state is found, also in a cycle', () => {
  const state = { a: Object.create(null), shows: new Map([['friday', { order: new Order() }]]) };
  state.a.state = state;
  expect(findFlaw(state, 'state')).toEqual({
    loss: 'methods',
    text: "state.shows.get('friday').order is an instance of Order, which loses its methods when it is saved",
  });
});

it('data of another realm, as under Jest, is plain, is copied, and has the same digest', () => {
  const create = () => ({ map: new Map([[1, [new Date(2)]]]), set: new Set([3]), bytes: Uint8Array.of(4) });
  const foreign = runInNewContext(`(${create})()`);
  const state = defineState({ initial: foreign, commands: app.commands })();
  const digest = state.digest?.();
  Object.assign(state.data, foreign);
  expect(state.digest?.()).toBe(digest);
  expect(copyValue(foreign).map.get(1)).toHaveLength(1);
  expect(inOwnRealm(foreign)).toStrictEqual(create());
});

it.each([Buffer.alloc(8), new Uint8Array(8), new Float64Array(1)])(
  'bytes of an input do not keep its command alive: %o',
  (bytes) => {
    const kept = (run('echo', { text: 'x'.repeat(10_000), bytes }) as { bytes: Uint8Array }).bytes;
    expect([kept, kept.buffer.byteLength]).toStrictEqual([bytes, 8]);
  },
);

it('a command that returns a promise is refused, and no result is taken for a throw', () => {
  expect(() => run('late')).toThrow('late must be synchronous');
  const result = { 'understudy.thrown': { message: 'no' } };
  expect(run('echo', result)).toEqual(result);
});
