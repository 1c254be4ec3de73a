import { randomUUID } from 'node:crypto';
import { expect, it } from 'vitest';
import { defineState, type MemoryState } from '../src/index.js';
import { type StateHarness, stateCases } from '../src/testing/index.js';
import { bank } from './bank.js';

/** A correct state, whose counter `read` does not show. */
function tickets() {
  const own = {
    byName: {} as Record<string, unknown>,
    issued: 0,
    issue: (data: Uint8Array, value: unknown): void => void Object.assign(own.byName, { [String(data)]: value }),
    load: (bytes: Uint8Array) => JSON.parse(String(bytes)),
  };
  const state: MemoryState = {
    apply: ({ data }) => own.issue(data, ++own.issued),
    serialize: () => Buffer.from(JSON.stringify(own)),
    restore: (bytes) => Object.assign(own, own.load(bytes)),
  };
  return { own, state };
}

type Change = (parts: ReturnType<typeof tickets>) => Partial<MemoryState>;

async function runAll(change: Change): Promise<void> {
  const harness: StateHarness<MemoryState & { read(): unknown }> = {
    open: () => {
      const parts = tickets();
      return { ...parts.state, ...change(parts), read: () => parts.own.byName };
    },
    command: (n) => Buffer.from(`name ${n}`),
    read: (state) => state.read(),
  };
  for (const { run } of stateCases) await run(harness);
}

const stores =
  (value: () => unknown): Change =>
  ({ own }) => ({ apply: ({ data }) => own.issue(data, value()) });

const reversesKeys: Change = ({ own, state }) => ({
  restore(bytes) {
    state.restore(bytes);
    own.byName = Object.fromEntries(Object.entries(own.byName).reverse());
  },
});

it.each<[string, Change]>([
  ['restores its keys in another order', reversesKeys],
  ['reads the clock without using it', stores(() => typeof Date.now())],
  ['parses a date', stores(() => new Date(5).toISOString())],
])('a state that %s passes', (_name, change) => expect(runAll(change)).resolves.toBeUndefined());

it('a state from defineState passes, with the version of the harness', async () => {
  const balances = new Set<number>();
  const read = ({ data }: ReturnType<typeof bank>) => balances.add(data.account.balance) && data;
  for (const { run } of stateCases)
    await run({ open: bank, command: () => bank.encode('deposit', 10), read, version: 3 });
  expect(balances).toContain(7);
});

it.each<[string, string, Change]>([
  ['stores the year', 'reads the clock', stores(() => new Date().getFullYear())],
  ['checks a deadline', 'reads the clock', stores(() => Date.now() > Date.UTC(2100))],
  ['rarely takes another branch', 'random numbers', stores(() => Math.random() < 1e-6)],
  ['makes an id', 'random numbers', stores(randomUUID)],
  ['stores what JSON loses', 'a save and a restart', stores(() => new Set([1]))],
  [
    'does not restore its counter',
    'as command 2 shows',
    ({ own }) => ({ restore: (bytes) => Object.assign(own, { byName: own.load(bytes).byName }) }),
  ],
  [
    'merges a copy into its data',
    'kept a part',
    ({ own }) => ({
      restore: (bytes) => Object.assign(own, own.load(bytes), { byName: { ...own.byName, ...own.load(bytes).byName } }),
    }),
  ],
  [
    'has a digest of the order of keys',
    'not canonical',
    (parts) => ({ ...reversesKeys(parts), digest: parts.state.serialize }),
  ],
  ['has a constant digest', 'ignores command 1', () => ({ digest: () => 'same' })],
])('a state that %s fails', (_name, message, change) => expect(runAll(change)).rejects.toThrow(message));

it.each<[string, (state: { list: unknown[] }) => void]>([
  ['has thrown TypeError', ({ list }) => (list[9] as string).length],
  ['state.list[1] is a function', ({ list }) => list.push(() => 0)],
])('a typed command fails the cases: %s', async (message, faulty) => {
  const open = defineState({
    initial: { list: [] as unknown[] },
    commands: { add: ({ list }) => list.push(0), faulty },
  });
  const command = (n: number) => open.encode(n === 1 ? 'add' : 'faulty', undefined);
  await expect(stateCases.at(-1)?.run({ open, command, read: ({ data }) => data })).rejects.toThrow(message);
});
