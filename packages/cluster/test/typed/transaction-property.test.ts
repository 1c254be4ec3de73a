// Random commands run as transactions, and on plain data. Both must see the same, and leave the same.
import { hash } from 'node:crypto';
import { inspect } from 'node:util';
import { sized } from '@understudy/testbed';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { defineState } from '../../src/index.js';
import { unwrapResult } from '../../src/state/typed/command-result.js';
import { MIN_VIEWED_BYTES } from '../../src/state/typed/transaction/bytes-view.js';

type Fields = Record<string, unknown>;

/** Each number chooses among what is possible at that moment. */
type Step = readonly [target: number, action: number, first: number, second: number];

interface Script {
  readonly steps: readonly Step[];
  readonly throws: boolean;
}

/** The arguments of an action: two small numbers, and two values that may be objects of the state. */
interface Given {
  readonly n: number;
  readonly m: number;
  readonly value: unknown;
  readonly other: unknown;
}

type Action<Target> = (target: Target, given: Given) => unknown;

const KEYS = ['a', 'b', 'c', '1', '0', 'k7', 'k20', 'length', 'toJSON'];
const keyOf = (n: number) => KEYS[n % KEYS.length] as string;
const rank = (value: unknown) => (typeof value === 'number' ? value : String(typeof value).length);

const ON_RECORD: Action<Fields>[] = [
  (record, { n }) => record[keyOf(n)],
  (record, { n, value }) => (record[keyOf(n)] = value),
  (record, { n, value }) => (record[keyOf(n)] ??= value),
  (record, { n }) => delete record[keyOf(n)],
  (record, { n }) => delete record[Object.keys(record)[n] ?? ''],
  (record, { n }) => [keyOf(n) in record, Object.hasOwn(record, keyOf(n))],
  (record) => Object.entries(record),
  (record) => ({ ...record }),
  (record, { value, other }) => Object.assign(record, { b: value, d: other }),
];

const ON_ARRAY: Action<unknown[]>[] = [
  (list, { n }) => list[n],
  (list, { n, value }) => (list[n] = value),
  (list, { n }) => delete list[n],
  (list, { n }) => (list.length = n),
  (list, { value, other }) => list.push(value, other),
  (list, { value }) => list.unshift(value),
  (list) => list.pop(),
  (list) => list.shift(),
  (list, { n }) => list.splice(n - 4),
  (list, { n, m, value }) => list.splice(n - 4, m - 2, value),
  (list) => list.sort((one, other) => rank(one) - rank(other)),
  (list) => list.reverse(),
  (list, { n, value }) => list.fill(value, n),
  (list, { n, m }) => list.copyWithin(n, m),
  (list, { n, value }) => [list.indexOf(value), list.lastIndexOf(value), list.includes(value, n)],
  (list, { value }) => list.filter((item) => item !== value),
  (list, { value }) => list.concat(value),
  (list) => [Object.keys(list), [...list], list.toReversed(), list.at(-1)],
];

const ON_MAP: Action<Map<unknown, unknown>>[] = [
  (map, { n }) => map.get(n),
  (map, { value }) => [map.has(value), map.get(value), map.size],
  (map, { n, value }) => map.set(n, value),
  (map, { value, other }) => map.set(value, other),
  (map, { n }) => map.delete(n),
  (map, { n }) => map.delete([...map.keys()][n]),
  (map, { n }) => n === 0 && map.clear(),
  (map) => new Map(map),
  (map, { n }) => map.values().drop(n).next().value,
  (map, { n, value }) => {
    const visited: unknown[] = [];
    map.forEach((_, key) => {
      if (visited.push(key) === n && map.delete(key)) map.set(key, value);
    });
    return visited;
  },
];

const ON_SET: Action<Set<unknown>>[] = [
  (set, { value }) => [set.has(value), set.size],
  (set, { value }) => set.add(value),
  (set, { n }) => set.add(n),
  (set, { n }) => set.delete(n),
  (set, { value }) => set.delete(value),
  (set, { n }) => n === 0 && set.clear(),
  (set) => [...set.entries()],
  (set, { n, value, other }) => {
    const second = other instanceof Set ? other : new Set([value, n]);
    const pairs = [set, second].map((one, at) => [one, at === 0 ? second : set] as const);
    return pairs.flatMap(([one, two]) => [
      [one.union(two), one.intersection(two), one.difference(two), one.symmetricDifference(two)],
      [one.isSubsetOf(two), one.isSupersetOf(two), one.isDisjointFrom(two)],
    ]);
  },
];

const ON_DATE: Action<Date>[] = [(date, { n }) => date.setUTCMilliseconds(n), (date) => new Date(date)];

const ON_BYTES: Action<Uint8Array>[] = [
  (bytes, { n, m }) => (bytes[n] = m),
  (bytes, { n }) => void bytes.subarray(1).fill(n),
  (bytes, { n, m }) => n + 2 <= bytes.length && bytes.set([m, n], n),
  (bytes, { n }) => [bytes[n], bytes.length],
  (bytes) => hash('sha1', bytes),
];

const ON_ANY: Action<object>[] = [
  (target) => structuredClone(target),
  (target, { value }) => target === value,
  (target) => {
    try {
      return hash(
        'sha1',
        JSON.stringify(target, (_, part) => (Object(part) === part && isBytes(part) ? part[0] : part)),
      );
    } catch {
      return 'a cycle';
    }
  },
];

const NEW_VALUES: ((part: unknown, n: number) => unknown)[] = [
  (_, n) => n,
  (_, n) => keyOf(n),
  () => undefined,
  (part) => ({ a: part }),
  (part, n) => [part, n],
  (part, n) => new Map([[part, n] as const, [n, part] as const]),
  (part) => new Set([part]),
  (_, n) => new Date(n),
  (_, n) => Uint8Array.of(n, 1, 2),
];

/** Any other test would end the attempt that has a view of the bitmap. */
const isBytes = (object: object): object is Uint8Array => typeof Reflect.get(object, 'byteLength') === 'number';

function actionsOf(target: object): Action<never>[] {
  if (isBytes(target)) return ON_BYTES;
  if (Array.isArray(target)) return ON_ARRAY;
  if (target instanceof Map) return ON_MAP;
  if (target instanceof Set) return ON_SET;
  return target instanceof Date ? ON_DATE : ON_RECORD;
}

function partsOf(object: object): unknown[] {
  if (isBytes(object)) return [];
  if (object instanceof Map) return [...object].flat();
  return object instanceof Set ? [...object] : Object.values(object);
}

/** Shows types, order, holes, and which references are to the same object. */
function describeGraph(root: unknown): string {
  const numbers = new Map<unknown, number>();
  const nameOf = (value: unknown): string => {
    if (typeof value !== 'object' || value === null) return inspect(value);
    if (!numbers.has(value)) numbers.set(value, numbers.size);
    return `#${numbers.get(value)}`;
  };
  const lines = [nameOf(root)];
  for (const object of numbers.keys() as Iterable<object>) {
    if (isBytes(object)) {
      lines.push(hash('sha1', object.subarray()));
      continue;
    }
    const own = object instanceof Date ? object.getTime() : Object.keys(object);
    const length = Array.isArray(object) ? object.length : '';
    lines.push(`${object.constructor.name}${length} ${own}: ${partsOf(object).map(nameOf)}`);
  }
  return lines.join('\n');
}

/** Returns what the steps have seen, and the objects that they have held. */
function execute(state: object, { steps, throws }: Script): unknown[] {
  const held = new Set<object>([state]);
  const hold = (value: unknown): void => void (typeof value === 'object' && value !== null && held.add(value));
  const pick = (n: number) => [...held][n % held.size] as object;
  const valueFor = (n: number) =>
    n % 3 === 0 ? pick(n / 3) : NEW_VALUES[(n >> 2) % NEW_VALUES.length]?.(pick(n), n % 8);
  partsOf(state).forEach(hold);
  const seen = steps.map(([at, action, first, second]) => {
    const target = pick(at);
    const actions = [...actionsOf(target), ...ON_ANY];
    const given = { n: first % 9, m: second % 9, value: valueFor(second), other: valueFor(first) };
    const result = actions[action % actions.length]?.(target as never, given);
    for (const value of [given.value, result, ...partsOf(target).slice(0, 3)]) hold(value);
    return describeGraph(result);
  });
  if (throws) throw new Error('refused');
  return [seen, [...held]];
}

/** The large collections keep the order of their keys between commands. */
function createInitial(): Fields {
  const shared = { a: 1, b: [2, { c: 3 }] };
  const many = Array.from({ length: 40 }, (_, n) => n);
  return {
    shared,
    list: [shared, 3, 1, { a: 2 }, shared],
    map: new Map<unknown, unknown>([[shared, shared.b], ...many.map((n) => [n, n % 9 === 0 ? { n } : n] as const)]),
    set: new Set([shared, ...many]),
    dictionary: Object.fromEntries(many.map((n) => [`k${n}`, n])),
    at: new Date(1001),
    bytes: Uint8Array.of(1, 2, 3, 4),
    bitmap: new Uint8Array(MIN_VIEWED_BYTES),
  };
}

const number = fc.noBias(fc.nat(9999));
const script = fc.record({
  steps: fc.array(fc.tuple(number, number, number, number), { maxLength: 20, size: 'max' }),
  throws: fc.boolean(),
});

it('a command does what it does on plain data, or nothing if it throws', async () => {
  const app = defineState({ initial: createInitial(), commands: { execute } });
  await fc.assert(
    fc.property(fc.array(script, { maxLength: 10, size: 'max' }), (scripts) => {
      const state = app();
      const plain = createInitial();
      for (const one of scripts) {
        const run = () => unwrapResult(state.apply({ index: 1, data: app.encode('execute', one) }));
        if (one.throws) expect(run).toThrow('refused');
        else expect(describeGraph(run())).toBe(describeGraph(execute(plain, one)));
        expect(describeGraph(state.data)).toBe(describeGraph(plain));
      }
      expect(describeGraph(structuredClone(state.data))).toBe(describeGraph(plain));
    }),
    { numRuns: sized({ smallest: 60, full: 600 }) },
  );
});
