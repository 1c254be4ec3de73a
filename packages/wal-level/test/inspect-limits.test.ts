/** Verdicts that turn on one number: a half of the chain, an index, a vote. */
import { expect, test } from 'vitest';
import { LogInspector, type Verdict } from '../src/checks/inspect.js';
import { CHAIN_START, type Chain, RollingChain } from '../src/records/chain.js';
import type { HighWater } from '../src/records/high-water.js';
import { entryKey } from '../src/records/keys.js';
import { type LogState, NEW_LOG_STATE } from '../src/records/log-state.js';
import { ENTRY_HEADER_BYTES, writeEntry } from '../src/records/record.js';
import { entryAt, hardStateOf, SYSTEM_BOOT } from './memory-log.js';

/** The record of entry 1 in term 2. */
function recordWith(chain: RollingChain): Uint8Array {
  const bytes = new Uint8Array(ENTRY_HEADER_BYTES + 20);
  writeEntry(bytes, 0, entryAt(1, 2), chain);
  return bytes;
}

/** Gives a record the link that it is made with, whatever the entry. */
class FixedChain extends RollingChain {
  override extend(): void {}
}

const rolling = new RollingChain(CHAIN_START);
const RECORD = recordWith(rolling);
const LINK = rolling.value();
const STATE: LogState = {
  ...NEW_LOG_STATE,
  counter: 9,
  hardState: hardStateOf(2, 5, 0),
  last: { index: 1, term: 2, chain: LINK },
};
const ACKNOWLEDGED: HighWater = {
  counter: 9,
  lastIndex: 1,
  chain: LINK,
  term: 2,
  vote: 5,
  bootCount: 1,
  systemBootId: SYSTEM_BOOT,
  paranoid: false,
  voteLost: false,
};

function inspect(state: LogState | null, highWater: HighWater, ...records: [Uint8Array, Uint8Array][]): Verdict {
  const inspector = new LogInspector({
    state: state === null ? null : { ok: true, value: state },
    highWater: { kind: 'read', highWater, slot: 0, complete: true },
    systemBootId: SYSTEM_BOOT,
  });
  for (const [key, bytes] of records) inspector.accept(key, bytes);
  return inspector.finish();
}

test('a vote first cast after the acknowledged batch, in the same term, is not damage', () => {
  const verdict = inspect(STATE, { ...ACKNOWLEDGED, counter: 8, vote: 0 }, [entryKey(1), RECORD]);
  expect(verdict).toEqual({ kind: 'clean', state: STATE });
});

test.each<keyof Chain>(['hi', 'lo'])('a record whose chain hash differs only in its %s half is not intact', (half) => {
  const record = recordWith(new FixedChain({ ...LINK, [half]: LINK[half] ^ 1 }));
  expect(inspect(STATE, ACKNOWLEDGED, [entryKey(1), record])).toEqual({
    kind: 'damaged',
    damage: { what: 'broken-chain', where: 'entry', index: 1, detail: 'term 2 after term 0' },
    intact: NEW_LOG_STATE.last,
  });
});

test('a chain hash mismatch between the state record and the last entry is reported as the reason', () => {
  const state = { ...STATE, last: { ...STATE.last, chain: CHAIN_START } };
  expect(inspect(state, ACKNOWLEDGED, [entryKey(1), RECORD])).toMatchObject({
    damage: { what: 'broken-chain', index: 1, detail: 'the state record ends in another chain' },
  });
});

test('a broken batch is not dropped if the acknowledged chain hash is at another index', () => {
  const before = { ...ACKNOWLEDGED, counter: 8, chain: CHAIN_START };
  expect(inspect(STATE, { ...before, lastIndex: 0 }).kind).toBe('torn-tail-dropped');
  expect(inspect(STATE, { ...before, lastIndex: 1 }).kind).toBe('damaged');
});

test('entries without a state record are damage, not a new log, even if an unrelated key follows them', () => {
  const foreign = Uint8Array.of(...entryKey(1), 0);
  const verdict = inspect(null, { ...ACKNOWLEDGED, counter: 0 }, [entryKey(1), RECORD], [foreign, RECORD]);
  expect(verdict).toMatchObject({ damage: { what: 'missing', where: 'state', detail: 'there are entries up to 1' } });
});
