/** A voter with a slow disk, beside spare machines that are fast or slow, with the default policy. */
import { expect, test, vi } from 'vitest';
import { type Fleet, withFleet } from '../src/machines/fleet.js';
import type { Machine } from '../src/machines/machine.js';
import { begin, follower, MINUTE_MS, names, SECOND_MS } from './fleets.js';

vi.setConfig({ testTimeout: 600_000 });

const STEPS_PER_SYNC = 2;

function slowDown(machines: readonly Machine[], syncMs: number): void {
  for (const { drive } of machines) drive.slowness = syncMs / STEPS_PER_SYNC / drive.stepMs;
}

/** Runs for `forMs` with a write every `everyMs`. Returns each set of voters that the cluster had after a write. */
async function votersWhileWriting(fleet: Fleet, everyMs: number, forMs: number): Promise<string[]> {
  const seen = new Set<string>();
  for (const untilMs = fleet.clock.now + forMs; fleet.clock.now < untilMs;) {
    await fleet.set('maxReaders=8');
    await fleet.run(everyMs);
    seen.add(fleet.voters.join());
  }
  return [...seen];
}

test.each([300, 7000])('a slow voter gives its vote to the fast one of two standbys (a write every %i ms)', (everyMs) =>
  withFleet({ voters: 3 }, async (fleet) => {
    fleet.add(5);
    await begin(fleet, 3);
    const slow = follower(fleet);
    const [first = '', second] = fleet.view.standbys
      .toSorted((a, b) => a.registrationId - b.registrationId)
      .map(({ name }) => name);
    slowDown([fleet.machine(slow), fleet.machine(first)], 1200);
    expect(await votersWhileWriting(fleet, everyMs, 14 * SECOND_MS)).toEqual(['m1,m2,m3']);
    expect((await votersWhileWriting(fleet, everyMs, 2 * MINUTE_MS)).join()).not.toContain(first);
    expect(fleet.voters).toEqual([...names(1, 3).filter((name) => name !== slow), second]);
  }),
);

test.each([0, 1])('a slow voter keeps its vote beside %i equally slow standbys', (standbys) =>
  withFleet({ voters: 3 }, async (fleet) => {
    fleet.add(3 + standbys);
    await begin(fleet, 3);
    await fleet.set('activeSize=3', 'removeDelay=30s');
    slowDown([fleet.machine(follower(fleet)), ...fleet.machines.slice(3)], 1200);
    expect(await votersWhileWriting(fleet, 5000, 2 * MINUTE_MS)).toEqual(['m1,m2,m3']);
    expect(fleet.view.alarms).toEqual([]);
  }),
);

test('nothing moves if all disks are slow', () =>
  withFleet({ voters: 3 }, async (fleet) => {
    fleet.add(4);
    await begin(fleet, 3);
    slowDown(fleet.machines, 1500);
    slowDown([fleet.machine(follower(fleet))], 1900);
    expect(await votersWhileWriting(fleet, 100, 2 * MINUTE_MS)).toEqual(['m1,m2,m3']);
    expect(fleet.standbys).toEqual(['m4']);
  }));
