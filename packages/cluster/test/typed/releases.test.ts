// How the log gives a typed state its first value and its versions, and which releases may take it over.
import { promisify } from 'node:util';
import { serialize } from 'node:v8';
import { EMPTY_CONF_STATE } from '@understudy/raft-core';
import { MemoryDisk } from '@understudy/store/testing';
import { describe, expect, it } from 'vitest';
import { defineState } from '../../src/index.js';
import { newMemberRecord } from '../../src/records/member-record.js';
import { admitForwarded } from '../../src/replica/forwarded-command.js';
import { ClusterStateMachine } from '../../src/state/cluster-state-machine.js';
import {
  decodeIdentified,
  encodeEntry,
  encodeIdentified,
  IDENTIFIED_COMMAND,
  RAISE_VERSION,
} from '../../src/state/entries.js';
import { encodeRelease } from '../../src/state/release-entries.js';
import { unwrapResult } from '../../src/state/typed/command-result.js';
import type { DefinedState } from '../../src/state/typed/defined-state.js';
import { encodeCommand } from '../../src/state/typed/encoding.js';
import type { Fields } from '../../src/state/typed/paths.js';

interface Release {
  readonly initial: Fields;
  readonly version?: number;
  readonly migrate?: (state: Fields, version: number) => void;
}

const commands = {
  set: (state: Fields, fields: Fields) => void Object.assign(state, fields),
  fail(state: Fields) {
    state['failed'] = true;
    throw new Error('refused');
  },
  now: () => Date.now(),
  link(state: Fields, count: number) {
    for (let n = 0; n < count; n++) {
      const last = state['last'] as Fields;
      state['last'] = last['next'] = { n, previous: new Map([['link', [last]]]), tags: new Set([new Date(n)]) };
    }
  },
};

/** The only member of a cluster, which has published this release. */
async function start({ initial, version = 0, migrate }: Release, disk = new MemoryDisk(), clusterVersion = 6) {
  const definition = defineState({ initial, commands, migrate });
  const state = await ClusterStateMachine.open(definition, '/state', disk, { memberId: 1, version });
  const typed = state.typed as DefinedState<Fields>;
  const { shape } = typed;
  let { index } = state.applied;
  const apply = (data: Uint8Array) => state.apply({ index: ++index, term: 1, data, local: true });
  state.members.put(newMemberRecord({ id: 1, peerUrls: [], protocol: { min: 1, max: 7, app: { version, shape } } }));
  state.applyConfChange(null, { index: ++index, term: 1, confState: { ...EMPTY_CONF_STATE, voters: [1] } });
  state.ladder.raiseVersion(clusterVersion);
  return {
    state,
    typed,
    apply,
    adoption: (value?: object) =>
      encodeRelease({ kind: 'adoption', version, shape, paths: typed.paths, initial: value }),
    raise: () => encodeRelease({ kind: 'migration', version, paths: typed.paths, time: 5 }).forEach(apply),
    propose(name: keyof typeof commands, input?: unknown, time = 0) {
      const entry = encodeIdentified({ id: `${index}`, after: index, name, time }, encodeCommand(name, input));
      return unwrapResult((apply(entry) as { value: unknown }).value);
    },
    async restart(release: Release) {
      await promisify(state.flush).call(state);
      return start(release, disk, clusterVersion);
    },
  };
}

async function bootstrap(release: Release) {
  const member = await start(release);
  member.adoption(release.initial).forEach(member.apply);
  return member;
}

it('before cluster version 6, a command keeps its changes at a throw, and reads the clock of its machine', async () => {
  for (const clusterVersion of [5, 6]) {
    const { typed, propose } = await start({ initial: {} }, undefined, clusterVersion);
    expect(() => propose('fail')).toThrow('refused');
    expect([typed.data['failed'], propose('now', undefined, 7) === 7]).toEqual(
      clusterVersion === 5 ? [true, false] : [undefined, true],
    );
  }
});

it('time does not run backwards, also after a restart, unless a clock differs by over a minute', async () => {
  const first = await bootstrap({ initial: {} });
  first.propose('now', undefined, 100_000);
  const { propose } = await first.restart({ initial: {} });
  expect([99_000, 100_001, 9e12, 100_002].map((time) => propose('now', undefined, time))).toEqual([
    100_000, 100_001, 9e12, 100_002,
  ]);
});

it('a command from a standby of 0.2.0 gets a time, and is refused if it is too deep', () => {
  const entryOf = (input: unknown) => {
    const header = Buffer.from(JSON.stringify({ id: 'a', after: 0, name: 'set' }));
    const request = Buffer.concat([Buffer.of(header.length, 0), header, serialize(['set', input])]);
    return Buffer.from(admitForwarded(encodeEntry(IDENTIFIED_COMMAND, request)));
  };
  expect(decodeIdentified(entryOf(1).subarray(0, -1)).header.time).toBeGreaterThan(0);
  for (const levels of [501, 2500])
    expect(() => entryOf(JSON.parse(`${'{"a":'.repeat(levels)}1${'}'.repeat(levels)}`))).toThrow('500 levels');
});

describe("the first leader's initial", () => {
  const large = { text: 'x'.repeat(2_500_000) };

  it('arrives in parts, across a restart and after those of a leader that has failed', async () => {
    const first = await start({ initial: { text: 'own' } });
    const [abandoned, parts] = [first.adoption({ text: large.text.toUpperCase() }), first.adoption(large)];
    for (const part of [abandoned[0], parts[0], abandoned[1], parts[1]]) first.apply(part as Uint8Array);
    const { state, typed, apply } = await first.restart({ initial: { text: 'own' } });
    expect(state.whyTooNew).toContain('waits for');
    apply(parts[2] as Uint8Array);
    expect([typed.data['text'] === large.text, state.whyTooNew]).toEqual([true, null]);
  });

  it('replaces neither an earlier one, nor the effect of a command', async () => {
    const [adopted, used] = [await bootstrap({ initial: { key: 1 } }), await start({ initial: { key: 0 } })];
    used.propose('set', { key: 1 });
    for (const { adoption, apply, typed } of [adopted, used]) {
      adoption({ key: 2 }).forEach(apply);
      expect(typed.data).toEqual({ key: 1 });
    }
  });
});

describe('a release', () => {
  const first = { initial: { prices: { seat: 40 }, fee: 3, session: { user: '' }, rooms: [{ seats: 1 }] }, version: 1 };
  const withFields = (fields: Fields) => ({ ...first.initial, ...fields });

  it.each<[string, Fields]>([
    ['state.key', { key: 'a secret' }],
    ["state.prices['box seat']", { prices: { seat: 40, 'box seat': 'a secret' } }],
    ['state.fee.amount', { fee: { amount: 'a secret' } }],
  ])('with the new path %s is refused with the line to add, and without its value', async (path, fields) => {
    const { restart } = await bootstrap(first);
    const initial = withFields(fields);
    for (const more of [{ version: 1 }, { version: 1, migrate() {} }, { version: 2 }, { version: 2, migrate() {} }]) {
      const { message } = await restart({ initial, ...more }).then(
        () => new Error('started'),
        (error: Error) => error,
      );
      expect(message).toContain(`if (version === 2) { ${path} ??= ...; }`);
      expect([message.includes('a secret'), message.includes('Raise')]).toEqual([false, more.version === 1]);
    }
  });

  it('is refused if migrate creates only a part of a new object, or expects its initial value', async () => {
    const { restart } = await bootstrap(first);
    const release = { initial: withFields({ limits: { daily: 1, weekly: 7 } }), version: 2 };
    await expect(restart({ ...release, migrate: (state) => (state['limits'] ??= { daily: 1 }) })).rejects.toThrow(
      '{ state.limits.weekly ??= ...; }',
    );
    await expect(
      restart({ ...release, migrate: (state) => ((state['limits'] as Fields)['daily'] = 2) }),
    ).rejects.toThrow(/\{ state.limits \?\?= ...; \}.*TypeError/);
  });

  it('is refused if migrate stores a value that is not plain data', async () => {
    const { restart } = await bootstrap(first);
    await expect(restart({ ...first, version: 2, migrate: (state) => (state['fee'] = new WeakSet()) })).rejects.toThrow(
      'state.fee is an instance of WeakSet',
    );
  });

  it('changes no data with other values, fewer paths or other items', async () => {
    const member = await bootstrap(first);
    const { typed, restart } = await member.restart({ initial: { fee: 9, rooms: [{ pinned: true }] }, version: 1 });
    expect(typed.data).toEqual(first.initial);
    expect((await restart(first)).typed.data).toEqual(first.initial);
  });

  it('needs no new path in an object that commands have removed', async () => {
    const { propose, restart } = await bootstrap(first);
    propose('set', { session: null });
    await restart({ initial: withFields({ session: { user: '', role: '' } }), version: 2, migrate() {} });
  });

  it('shows its new top-level field only to queries, until each skipped step has run', async () => {
    const migrate = (state: Fields, version: number): void => {
      if (version === 2) state['tip'] ??= 3;
      else Object.assign(state, { tip: (state['tip'] as number) * 100, fee: Date.now() });
    };
    const member = await bootstrap(first);
    const third = { initial: withFields({ tip: 500 }), version: 3, migrate };
    const { state, typed, apply, raise, restart } = await member.restart(third);
    apply(encodeEntry(RAISE_VERSION, Buffer.from('3')));
    expect([typed.data['tip'], typed.digest(), state.appVersion]).toEqual([500, member.typed.digest(), 0]);
    raise();
    raise();
    expect(typed.data).toEqual(withFields({ tip: 300, fee: 5 }));
    expect((await restart(third)).typed.data).toEqual(typed.data);
  });
});

describe('a long linked list', () => {
  const release = { initial: { last: {} } };

  it('is saved and read again, with its references', async () => {
    const member = await bootstrap(release);
    member.propose('link', 3000);
    let link = (await member.restart(release)).typed.data['last'] as Fields;
    for (let n = 2999; n >= 0; n--) {
      const [previous] = (link['previous'] as Map<string, [Fields]>).get('link') as [Fields];
      if (link['n'] !== n || previous['next'] !== link) expect.fail(`link ${n} has changed`);
      if (n === 7) expect(link['tags']).toEqual(new Set([new Date(7)]));
      link = previous;
    }
  });

  it('is saved in the format of 0.2.0 only if that can be read again', async () => {
    const { typed, restart } = await start(release, undefined, 5);
    for (let depth = 0; depth < 4000; depth += 200) {
      for (let n = 0; n < 200; n++) typed.data['last'] = { previous: typed.data['last'] };
      const { state } = await restart(release);
      if (depth < 1000) expect(state.typed?.digest()).toBe(typed.digest());
    }
  });
});
