import { describe, expect, it } from 'vitest';
import type { EventRecord } from '../src/records/event-record.js';
import { LadderTable } from '../src/tables/ladder-table.js';

function event(n: number): EventRecord {
  const empty = { detail: '', user: '' };
  return {
    timeMs: n,
    term: 1,
    kind: 'decision',
    type: 'promote',
    text: `${n}`,
    outcome: 'done',
    member: 'n1',
    ...empty,
  };
}

describe('the ring of events', () => {
  it('keeps the last 500, in as many rows, and opens again as it was', () => {
    const table = new LadderTable();
    const rows = new Map<string, { key: Uint8Array; value: Uint8Array }>();
    for (let n = 1; n <= 1700; n++) {
      table.events.add(event(n));
      // Also more than a whole ring between two flushes.
      if (![3, 600, 1690, 1700].includes(n)) continue;
      for (const write of table.takeWrites()) if (write.type === 'put') rows.set(write.key.join(), write);
    }
    expect(rows.size).toBe(500);
    const opened = new LadderTable();
    for (const row of [...rows.values()].reverse()) opened.load(row);
    const kept = Array.from({ length: 500 }, (_, at) => ({ ...event(1201 + at), sequence: 1201 + at }));
    expect(opened.events.after(0)).toEqual(kept);
    expect(opened.events.after(1698)).toEqual(kept.slice(-2));
    expect(opened.events.after(9000)).toEqual([]);
    opened.events.add(event(1701));
    expect(opened.takeWrites()).toHaveLength(1);
  });

  it('keeps an event once, though it is proposed twice', () => {
    const { events } = new LadderTable();
    for (const n of [1, 2, 1]) events.add(event(n));
    expect(events.after(0).map(({ text }) => text)).toEqual(['1', '2']);
  });
});
