// The rules of 0.2.0 for fields, which its stored states, log entries and backups need.
import { deserialize, serialize } from 'node:v8';
import { describe, expect, it } from 'vitest';
import { defineState } from '../../src/index.js';
import type { DefinedState } from '../../src/state/typed/defined-state.js';
import type { KnownFields, Reshape } from '../../src/state/typed/legacy/known-fields.js';

function start<Data extends object>(
  initial: Data,
  saved?: Uint8Array,
  migrate?: (state: Data, version: number) => void,
) {
  const state = defineState({ initial, commands: { nothing() {} }, migrate })() as DefinedState<Data>;
  if (saved !== undefined) state.restore(saved);
  return state;
}

type Member = Pick<DefinedState, 'legacyFields' | 'shape' | 'reshape' | 'serialize' | 'checkUpgrade'>;

const fieldsOf = ({ legacyFields }: Member) => legacyFields as KnownFields;
const check = (member: Member, from: number, to: number) => member.checkUpgrade({ from, to }, null);

const entryOf = (member: Member, after = 0): Reshape => ({
  after,
  shape: member.shape,
  version: 0,
  added: fieldsOf(member).additions(),
  removed: fieldsOf(member).removals('all'),
});

function apply(entry: Reshape, members: readonly Member[], index = entry.after + 1): void {
  for (const member of members) member.reshape(structuredClone(entry), index, 0);
}

const releasedSave = (state: Member) => serialize(deserialize(state.serialize()).slice(0, 2));

describe.each([
  ['this release', (state: Member) => state.serialize()],
  ['8ff52d69', releasedSave],
])('after a save of %s', (_, save) => {
  it('the first entry gives a field one value, whichever builds the members run', () => {
    const old = start({ prices: { seat: 40 } });
    const builds = [2, 3].map((fee) => start({ prices: { seat: 45, fee }, fee }, save(old)));
    expect(builds[1]?.data).toEqual({ prices: { seat: 40 }, fee: 3 });
    for (const [at, entry] of builds.map((build) => entryOf(build)).entries()) apply(entry, [old, ...builds], at + 1);
    for (const { data } of [old, ...builds]) expect(data).toEqual({ prices: { seat: 40, fee: 2 }, fee: 2 });
  });

  it('a deleted entry stays deleted, and a field that the app has filled keeps its value', () => {
    const old = start({ stock: { a: 1, b: 1 } as object });
    old.data.stock = { a: 1, filled: 7 };
    const next = start({ stock: { a: 1, b: 1, filled: 0, added: 2 } }, save(old));
    check(next, 0, 0);
    apply(entryOf(next), [next]);
    expect(next.data.stock).toEqual({ a: 1, filled: 7, added: 2 });
    expect(fieldsOf(next).hasAdditions).toBe(false);
  });
});

it('a released save gets a new entry only if it can tell it from a deleted one', () => {
  const stock = { long: 'x'.repeat(300), sold: 1 };
  const old = start({ stock });
  const awaited = () => fieldsOf(start({ stock: { ...stock, added: 1 } }, releasedSave(old))).awaited;
  expect(awaited()).toEqual([['stock', 'added']]);
  Reflect.deleteProperty(old.data.stock, 'sold');
  expect(awaited()).toEqual([]);
});

describe('a release that adds over 1 MiB', () => {
  const text = 'x'.repeat(1_100_000);

  it('is refused with a nested field, unless a migration is due', () => {
    const next = start({ pages: { text } }, start({ pages: {} }).serialize(), () => undefined);
    expect(() => check(next, 1, 1)).toThrow('state.pages.text ??=');
    expect(() => check(next, 1, 2)).not.toThrow();
  });

  it('keeps a top-level field out of the comparison, also after a restart', () => {
    expect(fieldsOf(start({ text }, start({ text }, start({}).serialize()).serialize())).unlogged).toEqual(['text']);
  });
});

it('a value that no entry has confirmed follows the build, and is not compared', () => {
  const canary = start({ fee: 2 }, start({}).serialize());
  const corrected = start({ fee: 3 }, canary.serialize());
  expect([corrected.data, start({}, canary.serialize()).data]).toEqual([{ fee: 3 }, {}]);
  expect(fieldsOf(corrected).unlogged).toEqual(['fee']);
  expect(corrected.beginDigest(['fee']).addPart()).toBe(start({}).beginDigest(['fee']).addPart());
});

it('a new field that a command has changed is compared, unless a migration is due', () => {
  const initial = { visits: 0, large: new Array(60_000).fill(0) };
  const canary = start(initial, start({}).serialize(), () => undefined);
  canary.data.visits++;
  for (const member of [canary, start(initial, canary.serialize(), () => undefined)]) {
    expect(fieldsOf(member).unlogged).toEqual(['large']);
    check(member, 0, 1);
    expect(fieldsOf(member).unlogged.sort()).toEqual(['large', 'visits']);
  }
});

it('a step that gives a new field its first value does not find the value of a later version', () => {
  const initial = { fee: 300, limits: { daily: 1, weekly: 7 } };
  const next = start(initial, start({}).serialize(), (state, version) => {
    if (version === 1) state.fee ??= 3;
    else Object.assign(state, { fee: state.fee * 100 }).limits = { ...state.limits, daily: 2 };
  });
  check(next, 0, 2);
  expect(next.data).toEqual(initial);
  apply({ ...entryOf(next), version: 2 }, [next]);
  expect(next.data).toEqual({ fee: 300, limits: { daily: 2, weekly: 7 } });
});

it('a member that has restarted with later code drops its own fields when the paths are recorded', () => {
  const old = start({ kept: 1 });
  const next = start({ kept: 1, fee: 2 }, old.serialize());
  next.adopt(old.paths, undefined);
  expect(next.data).toEqual({ kept: 1 });
});

it("an entry removes a canary's unused fields, but neither used ones nor initial data", () => {
  const canary = start({ stock: { a: 1, b: 1 }, unused: 0, used: 0 }, start({ stock: { a: 1 } }).serialize());
  apply(entryOf(canary), [canary]);
  canary.data.used++;
  const old = start({ stock: {} }, canary.serialize());
  expect(old.data).toEqual(canary.data);
  apply(entryOf(old, 1), [old]);
  expect([old.data, fieldsOf(old).removals('all')]).toEqual([{ stock: { a: 1 }, used: 1 }, []]);
});

it('migrate runs for each version, with the removed fields and before the nested ones', () => {
  const seen: string[] = [];
  const next = start({ prices: { fee: 2 }, top: 1 }, start({ prices: {}, old: 5 }).serialize(), (state, version) => {
    seen.push(`${version} ${JSON.stringify(state)}`);
  });
  apply({ ...entryOf(next), version: 2 }, [next]);
  expect(seen).toEqual([1, 2].map((version) => `${version} {"prices":{},"old":5,"top":1}`));
  expect(next.data).toEqual({ prices: { fee: 2 }, top: 1 });
});

it('a release that has migrate, but has forgotten its version, keeps the fields to migrate', () => {
  const next = start({ quota: 0 }, start({ limit: 10 }).serialize(), () => undefined);
  expect([fieldsOf(next).removals('recent'), fieldsOf(next).removals('all')]).toEqual([[], [[['limit'], '10']]]);
});

it('a migrate that returns a new state is refused, and one that returns what it has assigned is not', () => {
  const initial = { order: { cents: 0 } };
  expect(() =>
    check(
      start(initial, undefined, (state) => ({ ...state })),
      0,
      1,
    ),
  ).toThrow('in place');
  expect(() =>
    check(
      start(initial, undefined, (state) => (state.order = { cents: 1 })),
      0,
      1,
    ),
  ).not.toThrow();
});

it('a deleted entry does not return with the rollback of a release that has dropped it', () => {
  const old = start({ stock: { sold: 1 } });
  Reflect.deleteProperty(old.data.stock, 'sold');
  const next = start({ stock: {} }, old.serialize());
  apply({ ...entryOf(next), removed: fieldsOf(next).removals('unused') }, [next]);
  expect(fieldsOf(start({ stock: { sold: 1 } }, next.serialize())).hasAdditions).toBe(false);
});

it('an added entry that a command has deleted stays deleted through a rollback, until the version rises', () => {
  const [former, release] = [{ coupons: {} }, { coupons: { easter: 7 } }];
  const canary = start(release, start(former).serialize());
  apply(entryOf(canary), [canary]);
  Reflect.deleteProperty(canary.data.coupons, 'easter');
  const old = start(former, canary.serialize());
  apply({ ...entryOf(old, 1), removed: fieldsOf(old).removals('unused') }, [old]);
  expect(fieldsOf(old).removals('unused')).toEqual([]);
  expect(fieldsOf(start(release, old.serialize())).hasAdditions).toBe(false);
  apply({ ...entryOf(old, 2), version: 1 }, [old]);
  expect(fieldsOf(start(release, old.serialize())).hasAdditions).toBe(true);
});
