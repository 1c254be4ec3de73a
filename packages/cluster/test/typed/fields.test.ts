import { deserialize, serialize } from 'node:v8';
import { describe, expect, it } from 'vitest';
import { defineState } from '../../src/index.js';
import type { DefinedState, Reshape } from '../../src/state/typed/defined-state.js';
import { describePaths } from '../../src/state/typed/shape.js';

function start<Data extends object>(
  initial: Data,
  saved?: Uint8Array,
  migrate?: (state: Data, version: number) => void,
) {
  const state = defineState({ initial, commands: { nothing() {} }, migrate })() as DefinedState<Data>;
  state.followsLog = true;
  if (saved !== undefined) state.restore(saved);
  return state;
}

type Member = Pick<DefinedState, 'fields' | 'shape' | 'reshape' | 'serialize'>;

const entryOf = ({ fields, shape }: Member, after = 0): Reshape => ({
  after,
  shape,
  version: 0,
  added: fields.additions(),
  removed: fields.removals(),
});

function apply(entry: Reshape, members: readonly Member[], index = entry.after + 1): void {
  for (const member of members) member.reshape(structuredClone(entry), index, 0);
}

/** The paths that the warning names, after a start with this change of version. */
function lackingAfter(state: Pick<DefinedState, 'checkUpgrade' | 'lacking'>, from = 0, to = from): string {
  state.checkUpgrade(from, to);
  return describePaths(state.lacking);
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
    next.checkUpgrade(0, 0);
    apply(entryOf(next), [next]);
    expect(next.data.stock).toEqual({ a: 1, filled: 7, added: 2 });
    expect(next.fields.hasAdditions).toBe(false);
  });

  it('a field that the records in a list lack is named, unless a due migration sets it', () => {
    const saved = save(start({ halls: [{ seats: 1 }] }));
    const next = start({ halls: [{ seats: 1, fee: 2 }] }, saved, ({ halls }, version) => {
      if (version === 3) for (const hall of halls) hall.fee = 2;
    });
    expect([1, 2, 3].map((to) => lackingAfter(next, 1, to))).toEqual(['state.halls[*].fee', 'state.halls[*].fee', '']);
  });
});

it('a lacking field is named after a restart too, until the records have it', () => {
  const initial = { halls: [{ seats: 1, fee: 2 }] };
  const next = start(initial, start(initial, start({ halls: [{ seats: 1 }] }).serialize()).serialize());
  expect(lackingAfter(next)).toBe('state.halls[*].fee');
  next.data.halls = [];
  next.serialize();
  expect(next.lacking).toEqual([]);
});

it('a field is named that the records lack after a migration has moved them', () => {
  const next = start({ rooms: [{ seats: 1, fee: 2 }] }, start({ halls: [{ seats: 1 }] }).serialize(), (state) => {
    state.rooms = Reflect.get(state, 'halls');
  });
  expect(lackingAfter(next, 0, 1)).toBe('state.rooms[*].fee');
});

it('a released save that cannot tell a new entry from a deleted one causes a warning', () => {
  const stock = { long: 'x'.repeat(300), sold: 1 };
  const old = start({ stock });
  expect(start({ stock: { ...stock, added: 1 } }, releasedSave(old)).fields.awaited).toEqual([['stock', 'added']]);
  Reflect.deleteProperty(old.data.stock, 'sold');
  expect(lackingAfter(start({ stock }, releasedSave(old)))).toBe('');
  expect(lackingAfter(start({ stock: { ...stock, added: 1 } }, releasedSave(old)))).toContain('state.stock.added');
});

describe('a release that adds over 1 MiB', () => {
  const text = 'x'.repeat(1_100_000);

  it('is refused with a nested field, and only warned of it if a migration is due', () => {
    const next = start({ pages: { text } }, start({ pages: {} }).serialize(), () => undefined);
    expect(() => next.checkUpgrade(1, 1)).toThrow(/lacks state\.pages\.text, .* over 1 MiB/);
    expect(lackingAfter(next, 1, 2)).toBe('state.pages.text');
  });

  it('keeps a top-level field out of the comparison until all members have it, also after a restart', () => {
    const next = start({ text }, start({ text }, start({}).serialize()).serialize());
    expect(next.unloggedFields).toEqual(['text']);
    next.fields.onDeployed();
    expect(start({ text }, next.serialize()).unloggedFields).toEqual([]);
  });
});

it('a value that no entry has confirmed follows the build, and is not compared', () => {
  const canary = start({ fee: 2 }, start({}).serialize());
  const corrected = start({ fee: 3 }, canary.serialize());
  expect([corrected.data, start({}, canary.serialize()).data]).toEqual([{ fee: 3 }, {}]);
  expect(corrected.unloggedFields).toEqual(['fee']);
  expect(corrected.beginDigest(['fee']).addPart()).toBe(start({}).beginDigest(['fee']).addPart());
});

it('a new field that a command has changed is compared, unless the migration uses it', () => {
  const initial = { visits: 0, cents: 0, large: new Array(60_000).fill(0) };
  const migrate = (state: typeof initial): void => void Object.assign(state, { cents: 0 });
  const canary = start(initial, start({}).serialize(), migrate);
  Object.assign(canary.data, { visits: 1, cents: 1 });
  for (const member of [canary, start(initial, canary.serialize(), migrate)]) {
    member.checkUpgrade(0, 1);
    expect(member.unloggedFields.sort()).toEqual(['cents', 'large']);
  }
});

it('each change of the data is reported once, with its path', () => {
  const next = start({ keys: { dev: 1 }, fee: 2 }, start({ keys: {}, old: 5 }).serialize());
  const entry = entryOf(next);
  for (const index of [1, 2]) apply(entry, [next], index);
  const changes = () => next.fields.takeChanges().map(({ kind, path }) => `${kind} ${path.join('.')}`);
  expect([changes(), changes()]).toEqual([['added fee', 'added keys.dev', 'removed old'], []]);
});

it("an entry removes a canary's unused fields, but neither used ones nor initial data", () => {
  const canary = start({ stock: { a: 1, b: 1 }, unused: 0, used: 0 }, start({ stock: { a: 1 } }).serialize());
  apply(entryOf(canary), [canary]);
  canary.data.used++;
  const old = start({ stock: {} }, canary.serialize());
  expect(old.data).toEqual(canary.data);
  apply(entryOf(old, 1), [old]);
  expect([old.data, old.fields.surplus]).toEqual([{ stock: { a: 1 }, used: 1 }, []]);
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
  expect([next.removals(false), next.removals(true)]).toEqual([[], [[['limit'], '10']]]);
});

it('a migrate that returns a new state is refused, and one that returns what it has assigned is not', () => {
  const initial = { order: { cents: 0 } };
  expect(() => start(initial, undefined, (state) => ({ ...state })).checkUpgrade(0, 1)).toThrow('in place');
  expect(() => start(initial, undefined, (state) => (state.order = { cents: 1 })).checkUpgrade(0, 1)).not.toThrow();
});

it('a deleted entry does not return with the rollback of a release that has dropped it', () => {
  const old = start({ stock: { sold: 1 } });
  Reflect.deleteProperty(old.data.stock, 'sold');
  const next = start({ stock: {} }, old.serialize());
  apply({ ...entryOf(next), removed: next.removals(false) }, [next]);
  expect(start({ stock: { sold: 1 } }, next.serialize()).fields.hasAdditions).toBe(false);
});

it('an added entry that a command has deleted stays deleted through a rollback, until the version rises', () => {
  const [former, release] = [{ coupons: {} }, { coupons: { easter: 7 } }];
  const canary = start(release, start(former).serialize());
  apply(entryOf(canary), [canary]);
  Reflect.deleteProperty(canary.data.coupons, 'easter');
  const old = start(former, canary.serialize());
  apply({ ...entryOf(old, 1), removed: old.removals(false) }, [old]);
  expect(old.removals(false)).toEqual([]);
  expect(start(release, old.serialize()).fields.hasAdditions).toBe(false);
  apply({ ...entryOf(old, 2), version: 1 }, [old]);
  expect(start(release, old.serialize()).fields.hasAdditions).toBe(true);
});

describe('a new field in an object of records', () => {
  const apple = { count: 1 };
  const tagged = { count: 1, tags: [] };

  function upgrade(stock: object, created: object) {
    const old = start({ stock: { apple, pear: { ...apple } } });
    Object.assign(old.data.stock, created);
    return start({ stock }, old.serialize());
  }

  it('is named if all initial records have it, and one that a command has created lacks it', () => {
    const next = upgrade({ apple: tagged, pear: tagged }, { kiwi: apple });
    expect(lackingAfter(next)).toBe('state.stock[*].tags');
  });

  it.each([
    ['commands have created no record', { apple: tagged, pear: tagged }, { total: 2 }],
    ['the created records have it', { apple: tagged, pear: tagged }, { kiwi: tagged }],
    ['only some initial records have it', { apple: tagged, pear: apple }, { kiwi: apple }],
    ['only a former initial record lacks it', { apple: tagged }, {}],
  ])('is added if %s', (_, stock, created) => {
    const next = upgrade(stock, created);
    expect(lackingAfter(next)).toBe('');
    apply(entryOf(next), [next]);
    expect(next.data.stock).toMatchObject({ apple: tagged });
  });
});
