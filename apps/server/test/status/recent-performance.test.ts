import { EventEmitter } from 'node:events';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { OpenMember } from '../../src/member/open/open-member.js';
import { OwnTimings } from '../../src/status/state/own-timings.js';
import { ClientLoads } from '../../src/telemetry/client-loads.js';
import { DiskTimings } from '../../src/telemetry/disk-timings.js';
import { PeerTimings } from '../../src/telemetry/peer-timings.js';

it('a running sync counts, and old ones do not', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const disk = new DiskTimings();
  disk.walSynced(400, 1);
  disk.walSynced(2, 1);
  expect(disk.recentSyncMs(700)).toBe(400);
  vi.advanceTimersByTime(6000);
  expect([disk.recentSyncMs(0), disk.recentSyncMs(3000)]).toEqual([400, 3000]);
  vi.advanceTimersByTime(4000);
  expect(disk.recentSyncMs(0)).toBeUndefined();
});

it('a disk is slow after two slow syncs or a very slow one, until a quick one or a long pause', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const disk = new DiskTimings();
  const after = (syncMs: number): number | undefined => {
    disk.walSynced(syncMs, 1);
    return disk.slowSyncMs();
  };
  expect([700, 600, 2, 1500].map(after)).toEqual([undefined, 600, undefined, 1500]);
  vi.advanceTimersByTime(20_000);
  expect([disk.slowSyncMs(), disk.recentSyncMs(0)]).toEqual([1500, 1500]);
  vi.advanceTimersByTime(10_000);
  expect(disk.slowSyncMs()).toBeUndefined();
});

it.each([
  [1, 2000],
  [2, 600_000],
  [0, 0],
])('the round trip of member 1 under leader %i is what its writes wait for', (leader, roundTripUs) => {
  const peerTimings = new PeerTimings();
  peerTimings.roundTrip(2, 1);
  peerTimings.roundTrip(2, 600);
  peerTimings.roundTrip(3, 2);
  const timings = new OwnTimings({
    id: 1,
    node: Object.assign(new EventEmitter(), { leader, isLeader: leader === 1 }),
    state: { confState: { voters: [1, 2, 3] } },
    transport: { peerDetails: () => ({ connected: true }) },
    peerTimings,
    disk: new DiskTimings(),
    log: { appendAgeMs: () => 0 },
  } as unknown as OpenMember);
  expect(timings.read()).toEqual({ syncUs: 0, roundTripUs, loopLagUs: 0 });
});

it('among very many connections, the light ones are forgotten and the heavy ones stay for ten seconds', () => {
  const loads = new ClientLoads();
  loads.record('heavy:1', 'app', 10, 50, 0);
  loads.record('light:1', '', 10, 0.5, 0);
  for (let at = 0; at < 20_000; at++) loads.record(`other:${at}`, '', 10, 1, 0);
  loads.record('heavy:1', '', 10, 50, 6000);
  loads.record('light:1', '', 10, 9, 6000);
  const heavy = { address: 'heavy:1', user: 'app', calls: 2, bytes: 20, busyUs: 100_000, spanMs: 6000 };
  expect(loads.heaviest(6000)).toMatchObject([heavy, { address: 'light:1', calls: 1 }, {}, {}, {}]);
  expect(loads.heaviest(16_000)).toEqual([]);
});
