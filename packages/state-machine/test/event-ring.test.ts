import { describe, expect, it } from 'vitest';
import type { DeletionRecord } from '../src/records/deletion-record.js';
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

function deletion(revision: number, user = 'app', key = `jobs/${revision}/`): DeletionRecord {
  const ranges = [{ key, rangeEnd: '\0' }];
  return { timeMs: revision, term: 1, member: 'n1', user, count: 10, revision, ranges, isWidened: false };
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
    expect(events.after(0).map(({ timeMs }) => timeMs)).toEqual([1, 2]);
  });

  it('keeps a deletion once, though two leaders propose it', () => {
    const { events } = new LadderTable();
    events.addDeletions([deletion(5), deletion(6)]);
    events.addDeletions([deletion(6), deletion(7)]);
    expect(events.after(0).map(({ timeMs }) => timeMs)).toEqual([5, 6, 7]);
  });

  it("lets an app's deletions displace neither other events, nor those of other users or keys", () => {
    const { events } = new LadderTable();
    for (let n = 1; n <= 500; n++) events.add(event(n));
    const rare = [deletion(1, 'ada'), deletion(2, 'app', 'config/')];
    events.addDeletions(rare);
    for (let n = 3; n < 1000; n++) events.addDeletions([deletion(n)]);
    const kept = events.after(0);
    expect(kept).toHaveLength(600);
    expect(kept.slice(499, 503)).toMatchObject([event(500), ...rare, deletion(902)]);
  });

  it('with deletions, goes on after an opening as it does on a member that kept running', () => {
    const [running, opened] = [new LadderTable(), new LadderTable()];
    const rows = new Map<string, { key: Uint8Array; value: Uint8Array }>();
    const add = ({ events }: LadderTable, n: number): void =>
      n % 3 === 0 ? events.addDeletions([deletion(n, `user${n % 7}`)]) : events.add(event(n));
    for (let n = 1; n <= 1000; n++) {
      add(running, n);
      for (const write of running.takeWrites()) if (write.type === 'put') rows.set(write.key.join(), write);
    }
    expect(rows.size).toBe(600);
    for (const row of [...rows.values()].reverse()) opened.load(row);
    for (const table of [running, opened]) for (let n = 999; n <= 1050; n++) add(table, n);
    expect(opened.events.after(0)).toEqual(running.events.after(0));
    expect(opened.takeWrites()).toEqual(running.takeWrites());
  });
});
