import {
  ClusterEvent,
  ClusterState,
  ClusterStatusResponse,
  LadderMember,
  MemberSample,
  StandbyEntry,
  TimelineStep,
} from '@understudy/protocol';
import { describe, expect, it } from 'vitest';
import { eventRuns } from '../src/cluster/event-runs.js';
import { loadPoints } from '../src/cluster/load-points.js';
import { foldedStandbys, machinesAfter, machinesOf } from '../src/cluster/machines.js';

function shown(...fields: Partial<LadderMember>[]) {
  const members = fields.map((each, id) =>
    LadderMember.create({ id, name: 'n', role: 'learner', started: true, answers: true, ...each }),
  );
  return machinesOf(ClusterState.create({ confirmed: true, status: ClusterStatusResponse.create({ members }) }));
}

describe('a machine on the ladder', () => {
  it('shows the progress of its snapshot, and then of its log', () => {
    expect(shown({ snapshotSent: 1024, snapshotSize: 4096, lag: 900 })[0]?.health).toMatchObject({
      text: '1 KiB of 4 KiB',
      progress: 0.25,
    });
    expect(shown({ match: 3000, lag: 1000 })[0]?.health).toMatchObject({
      text: '1,000 entries behind',
      progress: 0.75,
    });
  });

  it('is lost if it answers but cannot write', () => {
    expect(shown({ role: 'voter', fault: 'disk-full' })).toMatchObject([
      { rung: 'lost', role: 'voter', health: { text: 'disk full' } },
    ]);
  });

  it('comes before other standbys if it needs an operator, and is down once it had time to reconnect', () => {
    const standbys = [
      { name: 'a', connected: true },
      { name: 'b', silentMs: 9000 },
      { name: 'y', silentMs: 100 },
      { name: 'z', connected: true, untrusted: 'no secret' },
    ].map((fields) => StandbyEntry.create(fields));
    const machines = machinesOf(ClusterState.create({ confirmed: true, standbys }));
    expect(machines.map(({ name, rung }) => `${name} ${rung}`).join()).toBe('y standby,z standby,a standby,b lost');
  });

  it('is told apart from another of the same name', () => {
    expect(new Set(shown({}, {}).map(({ key }) => key)).size).toBe(2);
  });
});

it('the standbys that stay visible come from every zone', () => {
  const standbys = [...'aaab'].map((zone, at) => StandbyEntry.create({ name: `s${at}`, zone }));
  expect(foldedStandbys(machinesOf(ClusterState.create({ standbys })), 2).map(({ name }) => name)).toEqual([
    's1',
    's2',
  ]);
});

it('a standby that fails in a what-if stays down in the steps that no longer name it', () => {
  const standbys = [...'ab'].map((name) => StandbyEntry.create({ name, registration: name, connected: true }));
  const now = machinesOf(ClusterState.create({ confirmed: true, standbys }));
  expect(machinesAfter(TimelineStep.create(), now, ['b']).map(({ rung }) => rung)).toEqual(['standby', 'lost']);
});

it('equal events share a row only if they follow each other', () => {
  const runs = eventRuns([...'aaaba'].map((text) => ClusterEvent.create({ text })));
  expect(runs.map(({ times }) => times)).toEqual([3, 1, 1]);
});

describe('the load of the cluster', () => {
  it('adds up rates, weighs latencies by their calls, and has no latency without a call', () => {
    const series = [
      { writes: 6, writeUs: 1000, lag: 2 },
      { writes: 2, writeUs: 5000, lag: 7 },
    ].map((sample, id) => ({ id, samples: [MemberSample.create({ timeMs: 2000, spanMs: 2000, ...sample })] }));
    expect(loadPoints(series)).toEqual([
      { timeMs: 2000, writesPerSecond: 4, readsPerSecond: 0, writeMs: 2, readMs: undefined, lag: 7 },
    ]);
  });
});
