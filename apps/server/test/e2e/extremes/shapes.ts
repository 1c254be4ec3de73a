/**
 * Extreme requests for each method of the table of services. Every method gets shapes that follow from its fields. The
 * methods whose work depends on the data also get shapes that aim at the keys of `data.ts`.
 */
import {
  CompareResult,
  CompareTarget,
  ElectionService,
  type FieldDescriptor,
  KVService,
  LeaseService,
  LockService,
  MAX_NESTING,
  type MessageType,
  type MethodDescriptor,
  methods,
  SortOrder,
  SortTarget,
  WatchService,
} from '@understudy/protocol';
import { CROWDED_LEASE, keyOf, LARGE_VALUE, leaseOf, PREFIXES, SCRATCH } from './data.js';

const MAX_OPS = 128;
/** Elements of two bytes each, which almost fill the longest request. */
const LONGEST_LIST = 750_000;
const LONG_TEXT = 'x'.repeat(LARGE_VALUE.length);

type Fields = Record<string, unknown>;

export interface Draw {
  readonly pick: <Item>(items: readonly Item[]) => Item;
  readonly oldRevision: number;
}

/** The messages of one call. The calls of a burst have the numbers 0, 1, 2 and so on. */
export type Messages = (call: number) => readonly object[];

export interface Shape {
  readonly method: MethodDescriptor;
  readonly name: string;
  readonly draw: (draw: Draw) => Messages;
  /** For writes that walk over many keys. Each that is committed delays all later ones, also after its caller has left. */
  readonly mostCalls?: number;
}

/** Adds the default of each field that is missing, also in nested messages. */
function complete(type: MessageType<object>, fields: object): object {
  const message = type.create(fields) as Fields;
  const done = new Map<object, object>();
  for (const { localName, messageType, repeated } of type.fields) {
    const value = message[localName];
    if (messageType === undefined || value === undefined) continue;
    const completed = (one: object): object => {
      if (!done.has(one)) done.set(one, complete(messageType(), one));
      return done.get(one) as object;
    };
    message[localName] = repeated ? (value as object[]).map(completed) : completed(value as object);
    done.clear();
  }
  return message;
}

function times<Item>(count: number, make: (at: number) => Item): Item[] {
  return Array.from({ length: count }, (_, at) => make(at));
}

/** All calls send the same messages. */
function same(method: MethodDescriptor, name: string, make: (draw: Draw) => object | object[]): Shape {
  const draw = (from: Draw): Messages => {
    const made = [make(from)].flat();
    const completed = new Map([...new Set(made)].map((fields) => [fields, complete(method.input, fields)]));
    const messages = made.map((fields) => completed.get(fields) as object);
    return () => messages;
  };
  return { method, name, draw };
}

/** Each call sends a message of its own. */
function each(method: MethodDescriptor, name: string, make: (call: number, draw: Draw) => object): Shape {
  return { method, name, draw: (draw) => (call) => [complete(method.input, make(call, draw))] };
}

// ---- shapes that follow from the fields ----

/** The value of a field in which everything that has a length is long. */
function longValue({ type, messageType }: FieldDescriptor, depth: number): unknown {
  if (type === 'bytes') return Buffer.from(SCRATCH + LONG_TEXT);
  if (type === 'string') return LONG_TEXT;
  const inner = messageType?.().fields.find((field) => depth > 0 && longValue(field, depth - 1) !== undefined);
  return inner && withField(inner, longValue(inner, depth - 1));
}

function withField({ localName, repeated }: FieldDescriptor, value: unknown): Fields {
  return { [localName]: repeated ? [value] : value };
}

function emptyValue({ type }: FieldDescriptor): unknown {
  const values: Fields = { bytes: new Uint8Array(0), string: '', message: {}, exact64: 0n, bool: false };
  return values[type] ?? 0;
}

/** For each list in a message, a message in which that list is as long as possible. */
function longLists(type: MessageType<object>, depth: number): [name: string, fields: () => Fields][] {
  return type.fields.flatMap((field): [string, () => Fields][] => {
    const { name, localName, repeated, messageType } = field;
    if (repeated) return [[name, () => ({ [localName]: Array(LONGEST_LIST).fill(emptyValue(field)) })]];
    if (messageType === undefined || depth === 0) return [];
    return longLists(messageType(), depth - 1).map(([inner, make]) => [inner, () => withField(field, make())]);
  });
}

function shapesOfFields(method: MethodDescriptor): Shape[] {
  const { input, kind } = method;
  const long = input.fields.filter((field) => longValue(field, 2) !== undefined);
  return [
    same(method, 'empty', () => ({})),
    ...long.map((field) => same(method, `long ${field.name}`, () => withField(field, longValue(field, 2)))),
    ...longLists(input, 2).map(([name, make]) => same(method, `many ${name}`, make)),
    ...(kind === 'bidi' ? [same(method, 'many messages', () => Array(50_000).fill({}))] : []),
  ];
}

// ---- shapes that aim at the data ----

function within(prefix: string): Fields {
  return { key: Buffer.from(prefix), rangeEnd: Buffer.from(`${prefix.slice(0, -1)}0`) };
}

const EVERYTHING = { key: Buffer.from([0]), rangeEnd: Buffer.from([0]) };
const RANGES = [...PREFIXES.map(within), EVERYTHING];

/** The key of one of the large values. */
function largeKey(at: number): Buffer {
  return keyOf('skewed/', 20 * (at % 100));
}

function anyRange({ pick, oldRevision }: Draw): Fields {
  return { ...pick(RANGES), revision: pick([0, oldRevision]), limit: pick([0, 0, 1, 500, 100_000]) };
}

function sortedRange(draw: Draw): Fields {
  const sortTarget = draw.pick([SortTarget.KEY, SortTarget.MOD, SortTarget.VALUE]);
  return { ...anyRange(draw), sortOrder: SortOrder.DESCEND, sortTarget };
}

function rangeShapes(method: MethodDescriptor): Shape[] {
  return [
    same(method, 'a range', anyRange),
    same(method, 'a sorted range', sortedRange),
    same(method, 'keys with a filter', (draw) => ({ ...anyRange(draw), keysOnly: true, minModRevision: 2 })),
    each(method, 'large values', (call) => ({ key: largeKey(call) })),
  ];
}

/** A tree of transactions with nearly as many operations as the limit for each level allows. */
function wideTxn(op: (at: number) => object): Fields {
  const inner = (outer: number) => ({ success: times(MAX_OPS / 2, (at) => op(outer * MAX_OPS + at)) });
  return { success: times(MAX_OPS / 2, (outer) => ({ requestTxn: inner(outer) })) };
}

function deepTxn(op: object, levels = MAX_NESTING / 4): Fields {
  return { success: [op, ...(levels > 1 ? [{ requestTxn: deepTxn(op, levels - 1) }] : [])] };
}

/** A tree with as many leaves as fit into a request. */
function bushyTxn(op: object, levels = 4): Fields {
  const child = levels > 1 ? { requestTxn: bushyTxn(op, levels - 1) } : op;
  return { success: Array(12).fill(child), failure: Array(levels > 1 ? 12 : 0).fill(child) };
}

function withWrite(txn: Fields): Fields {
  return { ...txn, success: [...(txn['success'] as object[]).slice(1), { requestPut: { key: keyOf(SCRATCH, 0) } }] };
}

function txnShapes(name: string, make: (draw: Draw) => Fields, mostCalls = 200): Shape[] {
  const { txn } = KVService.methods;
  return [same(txn, name, make), { ...same(txn, `${name} with a write`, (draw) => withWrite(make(draw))), mostCalls }];
}

function watches(draw: Draw, fields: Fields): object[] {
  const createRequest = { ...draw.pick(RANGES), prevKv: true, fragment: draw.pick([true, false]), ...fields };
  return Array(draw.pick([1, 1, 100])).fill({ createRequest });
}

function queueShapes(method: MethodDescriptor): Shape[] {
  const name = (at: number, bytes = 0): Buffer => keyOf(SCRATCH, at, bytes);
  return [
    each(method, 'one queue', (call) => ({ name: name(0), lease: leaseOf(call) })),
    each(method, 'many queues', (call) => ({ name: name(call), lease: leaseOf(call) })),
    each(method, 'a long name', (call) => ({ name: name(0, 100_000), lease: leaseOf(call) })),
    each(method, 'a name with many keys', (call) => ({ name: Buffer.from('leased'), lease: leaseOf(call) })),
  ];
}

const { range, rangeStream, put, deleteRange, txn } = KVService.methods;
const { leaseGrant, leaseRevoke, leaseTimeToLive, leaseKeepAlive } = LeaseService.methods;
const { campaign, leader, observe } = ElectionService.methods;
const { watch } = WatchService.methods;
const NO_VERSION = { target: CompareTarget.VERSION, result: CompareResult.GREATER, version: 0 };
const NO_VALUE = { target: CompareTarget.VALUE, result: CompareResult.NOT_EQUAL, value: Buffer.from('none') };

export const DATA_SHAPES: readonly Shape[] = [
  ...rangeShapes(range),
  ...rangeShapes(rangeStream),
  each(put, 'small values', (call) => ({ key: keyOf(SCRATCH, call), value: LARGE_VALUE.subarray(0, 100) })),
  same(put, 'large values', () => ({ key: keyOf(SCRATCH, 0), value: LARGE_VALUE })),
  each(put, 'long keys', (call) => ({ key: keyOf(SCRATCH, call, 100_000) })),
  each(put, 'previous values', (call) => ({ key: largeKey(call), ignoreValue: true, prevKv: true })),
  each(put, 'kept values', (call) => ({ key: largeKey(call), ignoreValue: true })),
  same(deleteRange, 'a prefix', ({ pick }) => ({ ...within(pick(PREFIXES)), prevKv: pick([true, false]) })),
  same(deleteRange, 'the most keys', () => within('small/')),
  each(deleteRange, 'large values', (call) => ({ key: largeKey(call), prevKv: true })),
  ...txnShapes('many ranges', (draw) => ({ success: Array(MAX_OPS).fill({ requestRange: anyRange(draw) }) })),
  ...txnShapes('sorted ranges', (draw) => ({ success: Array(8).fill({ requestRange: sortedRange(draw) }) })),
  ...txnShapes('large values', () => ({ success: times(8, (at) => ({ requestRange: { key: largeKey(at) } })) })),
  ...txnShapes('wide', (draw) => wideTxn(() => ({ requestRange: { ...anyRange(draw), limit: 1 } }))),
  ...txnShapes('deep', (draw) => deepTxn({ requestRange: anyRange(draw) })),
  ...txnShapes('bushy', () => bushyTxn({ requestRange: { key: Buffer.from('k') } })),
  ...txnShapes(
    'comparisons',
    ({ pick }) => ({
      compare: Array(pick([1, 16])).fill({ ...pick(RANGES), ...pick([NO_VERSION, NO_VALUE]) }),
      success: [{ requestRange: { key: largeKey(0) } }],
    }),
    2,
  ),
  same(txn, 'wide puts', () => wideTxn((at) => ({ requestPut: { key: keyOf(SCRATCH, at), prevKv: true } }))),
  same(txn, 'kept values', ({ pick }) => ({
    success: times(pick([10, 80]), (at) => ({ requestPut: { key: largeKey(at), ignoreValue: true } })),
  })),
  same(watch, 'history', (draw) => watches(draw, { startRevision: draw.oldRevision })),
  same(watch, 'new events', (draw) => watches(draw, {})),
  same(watch, 'many watches', () => Array(20_000).fill({ createRequest: EVERYTHING })),
  same(watch, 'progress', () => Array(50_000).fill({ progressRequest: {} })),
  same(leaseGrant, 'many leases', () => ({ ttl: 10_000 })),
  same(leaseRevoke, 'many keys', () => ({ id: CROWDED_LEASE })),
  same(leaseTimeToLive, 'many keys', () => ({ id: CROWDED_LEASE, keys: true })),
  same(leaseKeepAlive, 'many leases', () => times(10_000, (at) => ({ id: leaseOf(at) }))),
  ...queueShapes(LockService.methods.lock),
  ...queueShapes(campaign),
  each(campaign, 'large values', (call) => ({ name: keyOf(SCRATCH, 0), lease: leaseOf(call), value: LARGE_VALUE })),
  ...[leader, observe].map((method) =>
    same(method, 'a name with many keys', ({ pick }) => ({ name: Buffer.from(pick(PREFIXES).slice(0, -1)) })),
  ),
];

export const FIELD_SHAPES: readonly Shape[] = methods.flatMap(shapesOfFields);
