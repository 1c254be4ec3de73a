import { createHash } from 'node:crypto';
import { inspect, isDeepStrictEqual } from 'node:util';
import { deserialize, serialize } from 'node:v8';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type CommandContext, defineState } from '../../src/index.js';
import { unwrapResult } from '../../src/state/typed/command-result.js';
import type { DefinedState } from '../../src/state/typed/defined-state.js';

/** A state whose one command runs the function that `run` is given. */
function open<Data extends object>(initial: Data) {
  let work: (state: Data, context: CommandContext) => unknown;
  const app = defineState({ initial, commands: { run: (state, _: undefined, context) => work(state, context) } });
  const state = app() as DefinedState<Data>;
  const run = <Result>(next: (state: Data, context: CommandContext) => Result, index = 1): Result => {
    work = next;
    return unwrapResult(state.apply({ index, data: app.encode('run', undefined) })) as Result;
  };
  return { state, run };
}

function refuse(): never {
  throw new Error('refused');
}

function orNull(read: () => unknown): unknown {
  try {
    return read();
  } catch {
    return null;
  }
}

class Show {
  taken = 0;
  book(): number {
    return ++this.taken;
  }
}

describe('a new value', () => {
  it.each<[string, unknown]>([
    ['.value is an instance of URL', new URL('https://shop.example')],
    ['.value is an instance of Show', new Show()],
    ['.value is a function', () => 0],
    ['.value.list[0] is a symbol', { list: [Symbol('id')] }],
    ['.value.total is a getter', Object.defineProperty({}, 'total', { get: () => 1, enumerable: true })],
    [".value.get('a') is an instance of WeakMap", new Map([['a', new WeakMap()]])],
    ['.value is an instance of Error with the field cause', new Error('failed', { cause: 1 })],
  ])('is refused with its path, and its command undone, if state%s', (text, value) => {
    const { state, run } = open({ count: 0, value: null as unknown });
    expect(() => run((data) => Object.assign(data, { count: 1, value }))).toThrow(`state${text}, which`);
    expect(state.data).toEqual({ count: 0, value: null });
  });

  it('is stored as a restart would leave it, and shares nothing with a constant', () => {
    const constant = Object.freeze({ tags: [] as string[] });
    const { state, run } = open({ list: [] as object[] });
    run(({ list }) => list.push(constant, Object.assign(Object.create(null), { a: 1 }), new (class Ping {})()));
    run(({ list }) => Object.assign(list[0] as object, { added: (list[0] as typeof constant).tags.push('new') }));
    expect(state.data.list).toStrictEqual([{ tags: ['new'], added: 1 }, { a: 1 }, {}]);
    expect(constant.tags).toEqual([]);
  });

  it('may have any depth', () => {
    const { state, run } = open({ value: null as unknown });
    run((data) => {
      data.value = JSON.parse(`${'['.repeat(50_000)}${']'.repeat(50_000)}`);
    });
    expect(state.data.value).toHaveLength(1);
  });
});

it.each<[string, (state: { record: object; map: object; error: Error }) => unknown]>([
  ['frozen', ({ record }) => Object.freeze(record)],
  ['prototypes', ({ record }) => Reflect.set(record, '__proto__', { admin: true })],
  ['only ordinary fields', ({ record }) => Object.defineProperty(record, 'total', { get: () => 1 })],
  ['Symbol(id)', ({ record }) => Reflect.set(record, Symbol('id'), 1)],
  ['not extensible', ({ map }) => Object.assign(map, { note: 1 })],
  ['with the field code', ({ error }) => Object.assign(error, { code: 1 })],
])('a change of a stored object that a save would lose is refused: %s', (text, change) => {
  const initial = () => ({ record: {}, map: new Map(), error: new Error('failed') });
  const { state, run } = open(initial());
  expect(() => run(change)).toThrow(text);
  expect(state.data).toStrictEqual(initial());
  expect(Object.keys(state.data.error)).toEqual([]);
});

it('a frozen object that an earlier release has stored can be read', () => {
  const { state, run } = open({ settings: { limits: { daily: 1 } } });
  Object.freeze(state.data.settings);
  expect(run(({ settings }) => settings.limits.daily++)).toBe(1);
});

it('a command cannot change the state after it has returned', () => {
  const { state, run } = open({ count: 0 });
  const later = run((data) => () => data.count++);
  expect(later).toThrow('after its command has returned');
  expect(state.data.count).toBe(0);
});

it('a throw reports whether it has undone anything', () => {
  const { state, run } = open({ count: 0, bytes: Buffer.of(1), at: new Date(0) });
  const undone: boolean[] = [];
  state.onThrow = ({ wasUndone }) => undone.push(wasUndone);
  const changes: ((data: typeof state.data) => unknown)[] = [
    (data) => (data.count = data.bytes.length * data.at.getTime()),
    (data) => data.count++,
    (data) => data.bytes.fill(0),
    (data) => data.at.setTime(1),
  ];
  for (const change of changes) expect(() => run((data) => [change(data), refuse()])).toThrow('refused');
  expect(undone).toEqual([false, true, true, true]);
});

it("Node's functions see the present content of a part of the state", () => {
  const { run } = open({ part: { tags: new Set(['a']), list: [] as object[] }, bytes: Buffer.from('abc') });
  const expected = { tags: new Set(['a', 'b']), list: [{ n: 2 }] };
  const seen = run(({ part, bytes }) => {
    const item = { n: 1 };
    part.list.push(item);
    part.tags.add('b');
    item.n++;
    return {
      copies: [structuredClone(part), deserialize(serialize(part))],
      isEqual: [isDeepStrictEqual(part, expected), isDeepStrictEqual(part.tags, new Set(['a', 'c']))],
      text: inspect(part),
      hash: createHash('md5').update(bytes).digest('hex'),
    };
  });
  expect(seen).toEqual({
    copies: [expected, expected],
    isEqual: [true, false],
    text: expect.stringContaining(inspect(expected)),
    hash: createHash('md5').update('abc').digest('hex'),
  });
});

it('a reference to structuredClone from before the command fails, and returns no empty copy', () => {
  const clone = structuredClone;
  const { run } = open({ record: { a: 1 }, map: new Map([[1, 2]]), set: new Set([1]) });
  for (const part of ['record', 'map', 'set'] as const) expect(() => run((data) => clone(data[part]))).toThrow('clone');
});

it('a command visits only what it touches, also when it deletes or shifts', () => {
  const ids = Array.from({ length: 1000 }, (_, id) => id);
  const { state, run } = open({
    map: new Map(ids.map((id) => [id, { id }])),
    dictionary: Object.fromEntries(ids.map((id) => [`k${id}`, id])),
    queue: ids.map((id) => ({ id })),
  });
  const take = (id: number) =>
    run(({ map, dictionary, queue }) => [map.delete(id), delete dictionary[`k${id}`], queue.push(queue.shift()!)]);
  take(0);
  const listings = [vi.spyOn(state.data.map, 'keys'), vi.spyOn(Object, 'keys'), vi.spyOn(Object, 'hasOwn')];
  onTestFinished(() => void vi.restoreAllMocks());
  for (let id = 1; id <= 100; id++) take(id);
  const [ofMap, ofObjects, visits] = listings.map(({ mock }) => [...mock.calls] as unknown[][]);
  expect(ofMap).toEqual([]);
  expect(ofObjects?.filter(([object]) => object === state.data.dictionary)).toEqual([]);
  expect(visits?.length).toBeLessThan(1000);
});

describe('a large typed array', () => {
  const LENGTH = 1024 * 1024;

  it('is not copied by a command that uses a few items, and a throw undoes their changes', () => {
    const { state, run } = open({ bytes: Buffer.alloc(LENGTH) });
    const change = ({ bytes }: typeof state.data): void => {
      bytes[bytes.length - 1]!++;
      bytes.writeUInt16BE(bytes.readUInt16BE(0) + 0x0102);
      bytes.set([bytes[0]!], 2);
    };
    const from = vi.spyOn(Buffer, 'from');
    onTestFinished(() => from.mockRestore());
    run(change);
    expect(() => run((data) => [change(data), refuse()])).toThrow('refused');
    expect(Math.max(...from.mock.results.map(({ value }) => value.length))).toBeLessThan(100);
    expect([...state.data.bytes.subarray(0, 4), state.data.bytes.at(-1)]).toEqual([1, 2, 1, 0, 1]);
  });

  it.each<[string, (bytes: Uint8Array) => unknown]>([
    ['a hash', (bytes) => createHash('md5').update(bytes).digest('hex')],
    ['a decoder', (bytes) => new TextDecoder().decode(bytes).length],
    ['a borrowed method', (bytes) => Uint8Array.prototype.at.call(bytes, 0)],
    ['a data view', (bytes) => new DataView(bytes.buffer, bytes.byteOffset).getUint8(0)],
    ['code that catches errors', (bytes) => orNull(() => bytes.at(0))],
  ])('works with %s, and its command takes effect once', (_, use) => {
    const { state, run } = open({ bytes: new Uint8Array(LENGTH) });
    const result = run(({ bytes }) => [bytes[0]!++, Math.random(), use(bytes)]);
    expect([state.data.bytes[0], result]).toEqual([1, [0, open({}).run(() => Math.random()), use(state.data.bytes)]]);
  });
});

it('an undo restores more items than a call has arguments', () => {
  const list = Array.from({ length: 300_000 }, (_, at) => at);
  const { state, run } = open({ list });
  expect(() => run((data) => [data.list.splice(1), refuse()])).toThrow('refused');
  expect(isDeepStrictEqual(state.data.list, list)).toBe(true);
});

describe('the time and the random numbers', () => {
  const observe = (_: object, { time, random }: CommandContext) => ({
    times: [time, Date.now(), Date.parse(new Date().toISOString()), Date.parse(Date())],
    numbers: [random(), Math.random(), random()],
  });

  it('are those of the entry, in the context and in the globals', () => {
    const [first, again, other] = [1, 1, 2].map((index) => open({}).run(observe, index));
    expect(first?.times).toEqual(Array(4).fill(Date.UTC(2030, 0, 1, 0, 0, 1)));
    expect(again).toEqual(first);
    expect(new Set([...(first?.numbers ?? []), ...(other?.numbers ?? [])]).size).toBe(6);
  });

  it('never change for an entry, since a replay must repeat them', () => {
    expect(open({}).run(observe).numbers).toMatchInlineSnapshot(`
      [
        0.6276420226256785,
        0.5761112116276957,
        0.7606020589215974,
      ]
    `);
  });

  it('leave other dates as they are', () => {
    const facts = open({ at: new Date(5) }).run(({ at }) => [
      at instanceof Date && at.constructor === Date,
      new Date(at).getTime(),
      new (class Later extends Date {})(7).getTime(),
    ]);
    expect(facts).toEqual([true, 5, 7]);
  });

  it('are the real ones after a throw, even in a function that the command has kept', () => {
    const globals = () => [Date, Date.now, Date.prototype.constructor, Math.random, structuredClone];
    const before = globals();
    const kept: (() => number)[] = [];
    expect(() => open({}).run(() => [kept.push(Date.now), refuse()])).toThrow('refused');
    expect(globals()).toEqual(before);
    expect(Math.abs(kept[0]!() - Date.now())).toBeLessThan(60_000);
  });
});
